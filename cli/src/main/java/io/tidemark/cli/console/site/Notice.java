package io.tidemark.cli.console.site;

import io.tidemark.cli.console.sample.Pace;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells above a page that what it shows is old or incomplete.
 *
 * @param age a sentence; apart from the rest, because it changes every second and a screen reader must not repeat it
 */
record Notice(Status status, String age, String detail) {
    /** A client retries until its timeout, so the time without a response tells of a lost connection sooner than a failure does. */
    static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(4);

    private static final Duration OVERDUE_AFTER = Pace.MAX_PAUSE.multipliedBy(2);

    static boolean isUnreachable(Sample<?> live, long nowMs) {
        return live.failure() != null || nowMs - live.atMs() > UNREACHABLE_AFTER.toMillis();
    }

    /** While the cluster is unreachable, one notice stands for all failures. */
    static List<Notice> of(Sample<?> live, List<Sample<?>> basis, long nowMs) {
        List<Notice> notices = new ArrayList<>();
        boolean isUnreachable = isUnreachable(live, nowMs);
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
        for (Sample<?> sample : basis) {
            if (sample.isRefused()) {
                notices.add(
                        new Notice(Status.neutral("You lack the right to see " + sample.what()), "", message(sample)));
            } else if (!isUnreachable) {
                about(sample, nowMs).ifPresent(notices::add);
            }
        }
        return notices.stream().distinct().toList();
    }

    private static Optional<Notice> about(Sample<?> sample, long nowMs) {
        String age = age("This page shows what was read", sample, nowMs);
        if (sample.failure() != null) {
            return Optional.of(new Notice(Status.warning("Cannot read " + sample.what()), age, detail(sample)));
        }
        boolean isAwaited = sample.value() == null || nowMs - sample.atMs() > OVERDUE_AFTER.toMillis();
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
        return message(sample) + (failure == null || failure.next().isEmpty() ? "" : " Next: " + failure.next());
    }
}
