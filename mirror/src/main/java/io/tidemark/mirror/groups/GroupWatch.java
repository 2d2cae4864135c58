package io.tidemark.mirror.groups;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.GroupCopy;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Notices that a group which has moved here is still used at the source. Pure; times are monotonic. */
final class GroupWatch {
    private final long reportNs;
    private final SortedMap<String, Seen> groups = new TreeMap<>();

    /** @param reportUntilNs a change is reported until then */
    private record Seen(SortedMap<TopicPartition, Long> offsets, long atNs, long reportUntilNs) {}

    /** @param reportFor how long a single commit at the source stays a problem */
    GroupWatch(Duration reportFor) {
        this.reportNs = reportFor.toNanos();
    }

    /** The group has moved with these offsets. */
    void onMoved(String group, CopyPlan plan, long nowNs) {
        groups.put(group, new Seen(numbers(plan), nowNs, nowNs));
    }

    /**
     * The problem with a group that has moved, if there is one. An offset that expires is no change.
     *
     * @param askedNs when the offsets were asked for
     */
    Optional<String> check(String group, CopyPlan plan, boolean hasMembers, long askedNs) {
        Seen seen = groups.get(group);
        if (plan.source().gap().isEmpty() && (seen == null || askedNs - seen.atNs() > 0)) {
            SortedMap<TopicPartition, Long> now = numbers(plan);
            if (seen != null) {
                // A queue's start that the source cannot read for a while has not changed.
                seen.offsets().forEach((partition, offset) -> now.replace(partition, GroupCopy.UNKNOWN_START, offset));
            }
            long untilNs = seen == null ? askedNs : isChanged(seen, now) ? askedNs + reportNs : seen.reportUntilNs();
            seen = new Seen(now, askedNs, untilNs);
            groups.put(group, seen);
        }
        if (hasMembers) {
            return Optional.of("it has moved here, and has members at the source too; records are read twice");
        }
        return seen != null && seen.reportUntilNs() - seen.atNs() > 0
                ? Optional.of("it has moved here, and has since committed offsets at the source, which are not copied")
                : Optional.empty();
    }

    /** Forgets the other groups, unless they were seen since then. */
    void retain(Set<String> names, long sinceNs) {
        groups.entrySet()
                .removeIf(each ->
                        !names.contains(each.getKey()) && each.getValue().atNs() - sinceNs < 0);
    }

    private static boolean isChanged(Seen seen, SortedMap<TopicPartition, Long> now) {
        return !seen.offsets().entrySet().containsAll(now.entrySet());
    }

    /** Without the other topics, whose offsets a link in the opposite direction may write. */
    private static SortedMap<TopicPartition, Long> numbers(CopyPlan plan) {
        SortedMap<TopicPartition, Long> numbers = new TreeMap<>();
        plan.source().offsets().forEach((partition, committed) -> {
            if (!plan.otherTopics().contains(partition.topic())) {
                numbers.put(partition, committed.offset());
            }
        });
        return numbers;
    }
}
