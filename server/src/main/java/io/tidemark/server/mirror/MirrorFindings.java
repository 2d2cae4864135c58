package io.tidemark.server.mirror;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.model.Finding;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.model.mirror.MirrorStatus.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What is wrong with mirrors and links: one finding of a kind for each topic or link. Pure. */
final class MirrorFindings {
    /** Longer than an election, or a restart of one broker of the source. */
    static final Duration STALLED = Duration.ofMinutes(2);

    /** Longer than a new leader needs for its first response from a source that is up. */
    static final Duration FIRST_RESPONSE = Duration.ofSeconds(3);

    /** All that {@link #of} returns. */
    static final List<Finding.Kind> KINDS = List.of(
            Finding.Kind.MIRROR_STOPPED,
            Finding.Kind.MIRROR_SKIPPED,
            Finding.Kind.MIRROR_STALLED,
            Finding.Kind.MIRROR_PROBLEM,
            Finding.Kind.MIRROR_SOURCE_IN_USE);

    private MirrorFindings() {}

    /** A finding about a link names no topic or group, since whoever reads it may not describe them. */
    static List<Finding> of(List<MirrorStatus> statuses, List<LinkProblems.Problem> problems) {
        List<Finding> found = new ArrayList<>();
        found.addAll(ofTopics(
                Finding.Kind.MIRROR_STOPPED,
                statuses,
                each -> each.state() == State.STOPPED,
                first -> "is stopped: " + first.reason()));
        found.addAll(ofTopics(
                Finding.Kind.MIRROR_SKIPPED,
                statuses,
                each -> each.skippedOffsets() > 0,
                first -> "lacks " + first.skippedOffsets()
                        + " offsets that the source deleted before they were copied"));
        found.addAll(ofTopics(
                Finding.Kind.MIRROR_STALLED,
                statuses,
                MirrorFindings::isStalled,
                first -> (isBehind(first)
                                ? "is over " + STALLED.toMinutes() + " minutes behind"
                                : "has copied nothing under its new leader")
                        + ", and waits: " + first.reason()));
        found.addAll(ofLinks(
                Finding.Kind.MIRROR_PROBLEM,
                problems,
                each -> !isAboutUse(each),
                "cannot copy some topics, settings, ACLs or offsets"));
        found.addAll(ofLinks(
                Finding.Kind.MIRROR_SOURCE_IN_USE,
                problems,
                MirrorFindings::isAboutUse,
                "has promoted topics or moved groups that clients still change at the source"));
        return found;
    }

    /** A new leader counts the age from its election, which must not end the finding while the source stays unreachable. */
    private static boolean isStalled(MirrorStatus status) {
        boolean lacksResponse = status.sourceEndOffset() < 0 && status.age().compareTo(FIRST_RESPONSE) > 0;
        return status.state() == State.WAITING
                ? isBehind(status) || lacksResponse
                : status.state() == State.RESETTING && isBehind(status);
    }

    private static boolean isBehind(MirrorStatus status) {
        return status.age().compareTo(STALLED) > 0;
    }

    private static boolean isAboutUse(LinkProblems.Problem problem) {
        return problem.kind() == LinkProblems.Kind.PROMOTED_TOPIC || problem.kind() == LinkProblems.Kind.MOVED_GROUP;
    }

    private static List<Finding> ofTopics(
            Finding.Kind kind,
            List<MirrorStatus> statuses,
            Predicate<MirrorStatus> isFound,
            Function<MirrorStatus, String> what) {
        List<Finding> found = new ArrayList<>();
        statuses.stream()
                .filter(isFound)
                .collect(Collectors.groupingBy(each -> each.partition().topic(), TreeMap::new, Collectors.toList()))
                .forEach((topic, all) -> {
                    MirrorStatus first = all.getFirst();
                    String others = all.size() == 1 ? "" : " (one of " + all.size() + " on this broker)";
                    found.add(new Finding(
                            kind,
                            topic,
                            "the mirror " + topic + "/" + first.partition().partition() + others + " "
                                    + what.apply(first) + advice(first.link())));
                });
        return found;
    }

    private static List<Finding> ofLinks(
            Finding.Kind kind,
            List<LinkProblems.Problem> problems,
            Predicate<LinkProblems.Problem> isFound,
            String what) {
        return problems.stream()
                .filter(isFound)
                .map(LinkProblems.Problem::link)
                .distinct()
                .map(link -> new Finding(kind, link, "link " + link + " " + what + advice(link)))
                .toList();
    }

    private static String advice(String link) {
        return "; see tidemark mirror status " + link;
    }
}
