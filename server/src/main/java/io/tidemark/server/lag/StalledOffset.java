package io.tidemark.server.lag;

import io.tidemark.groups.GroupCoordinator.Summary;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/**
 * An offset that has waited long for its transaction to end, and keeps the group from starting on its partition. The offsets topic has no
 * last stable offset, so nothing else shows a transaction that hangs there.
 */
public record StalledOffset(String group, TopicPartition partition, long offset, long ageMs) {
    /** At most {@link LagSample#MAX_ROWS}, oldest first. */
    static List<StalledOffset> oldestOf(SortedMap<String, Summary> groups, long nowMs, Duration minAge) {
        List<StalledOffset> stalled = new ArrayList<>();
        groups.forEach((group, summary) -> summary.pending().forEach((partition, pending) -> {
            long ageMs = nowMs - pending.commitTimeMs();
            if (ageMs >= minAge.toMillis()) {
                stalled.add(new StalledOffset(group, partition, pending.offset(), ageMs));
            }
        }));
        return stalled.stream()
                .sorted(Comparator.comparingLong(StalledOffset::ageMs).reversed())
                .limit(LagSample.MAX_ROWS)
                .toList();
    }
}
