package io.tidemark.cli.console.site;

import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Explanation;
import io.tidemark.cli.support.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells above a page that what it shows is old or incomplete.
 *
 * @param age a sentence; apart from the rest, because it changes every second and a screen reader must not repeat it
 */
record Notice(Status status, String age, String detail) {
    private static final int MAX_NAMED_BROKERS = 10;

    /** Such as "Broker 2 is down." or "Brokers 2, 3 are down. Broker 4 does not respond."; empty without an outage. */
    static String headline(Collection<Outage> outages) {
        List<String> sentences = new ArrayList<>();
        outages.stream()
                .collect(Collectors.partitioningBy(Outage::isRegistered))
                .forEach((isRegistered, same) -> {
                    String ids = same.stream()
                            .limit(MAX_NAMED_BROKERS)
                            .map(outage -> Integer.toString(outage.brokerId()))
                            .collect(Collectors.joining(", "));
                    if (same.size() == 1) {
                        sentences.add("Broker " + ids + " " + same.getFirst().state() + ".");
                    } else if (!same.isEmpty()) {
                        int more = same.size() - MAX_NAMED_BROKERS;
                        sentences.add("Brokers " + ids + (more > 0 ? " and " + more + " more" : "")
                                + (isRegistered ? " do not respond." : " are down."));
                    }
                });
        return String.join(" ", sentences);
    }

    /** While the cluster is unreachable, one notice stands for all failures. */
    static List<Notice> of(Sample<?> live, List<Sample<?>> basis, long nowMs) {
        List<Notice> notices = new ArrayList<>();
        boolean isUnreachable = ClusterWatch.isUnreachable(live, nowMs);
        if (isUnreachable) {
            Sample<?> oldest = live;
            for (Sample<?> sample : basis) {
                oldest = sample.value() != null && sample.atMs() < oldest.atMs() ? sample : oldest;
            }
            notices.add(new Notice(
                    Status.bad("The cluster is unreachable"),
                    age("This page shows what was known", oldest, nowMs),
                    "The console keeps trying. " + detail(live)));
        }
        refusal(basis.stream().filter(Sample::isRefused).toList()).ifPresent(notices::add);
        if (!isUnreachable) {
            basis.stream()
                    .filter(sample -> !sample.isRefused())
                    .forEach(sample -> about(sample, nowMs).ifPresent(notices::add));
        }
        return notices.stream().distinct().toList();
    }

    /** One for all, because a user with few rights sees it all the time. */
    private static Optional<Notice> refusal(List<Sample<?>> refused) {
        String what = refused.stream().map(Sample::what).distinct().collect(Collectors.joining(", or "));
        return refused.stream()
                .findFirst()
                .map(first -> new Notice(Status.neutral("You lack the right to see " + what), "", message(first)));
    }

    private static Optional<Notice> about(Sample<?> sample, long nowMs) {
        String age = age("This page shows what was read", sample, nowMs);
        if (sample.isUnsupported()) {
            return Optional.of(
                    new Notice(Status.neutral("The brokers' version does not report " + sample.what()), age, ""));
        } else if (sample.failure() != null) {
            return Optional.of(new Notice(Status.warning("Cannot read " + sample.what()), age, detail(sample)));
        }
        boolean isAwaited = sample.value() == null || sample.isOverdue(nowMs);
        return isAwaited ? Optional.of(new Notice(Status.busy("Reading " + sample.what()), age, "")) : Optional.empty();
    }

    private static String age(String start, Sample<?> sample, long nowMs) {
        return sample.value() == null
                ? ""
                : start + " " + Units.seconds(Math.max(0, nowMs - sample.atMs()) / 1000) + " ago.";
    }

    private static String message(Sample<?> sample) {
        CommandFailure failure = sample.failure();
        return failure == null ? "" : "Cause: " + failure.getMessage() + ".";
    }

    private static String detail(Sample<?> sample) {
        CommandFailure failure = sample.failure();
        String next = failure == null ? "" : Explanation.afterRepeatedRead(failure);
        return message(sample) + (next.isEmpty() ? "" : " Next: " + next);
    }
}
