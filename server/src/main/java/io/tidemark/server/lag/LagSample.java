package io.tidemark.server.lag;

import io.tidemark.groups.GroupCoordinator.Summary;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.ShareTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The lag of the groups that one broker coordinates, at one time.
 *
 * @param atMs wall time; -1 before the first sample
 * @param groups how many there are
 * @param rows the worst, in order: by age, then by records, then by unknown partitions
 * @param omitted rows beyond {@link #MAX_ROWS}
 */
public record LagSample(long atMs, int groups, List<Row> rows, int omitted, List<StalledOffset> stalled) {
    public static final LagSample NONE = new LagSample(-1, 0, List.of(), 0, List.of());

    /** Bounds the series of each metric. */
    public static final int MAX_ROWS = 1_000;

    private static final Comparator<Row> WORST_FIRST = Comparator.comparingLong((Row row) -> Math.max(0, row.ageMs()))
            .thenComparingLong(row -> Math.max(0, row.records()))
            .thenComparingInt(Row::unknownPartitions)
            .reversed();

    /**
     * A group's lag in one topic. With unknown partitions the figures are lower bounds, and {@link Lag#UNKNOWN} instead of 0.
     *
     * @param topic null for a group without offsets
     * @param records summed over the partitions
     * @param ageMs the maximum over the partitions
     * @param unknownPartitions those whose age is unknown, with or without their records
     * @param queue of each partition; null unless the group is a queue
     */
    public record Row(
            String group,
            GroupState state,
            int members,
            @Nullable String topic,
            long records,
            long ageMs,
            int unknownPartitions,
            @Nullable List<ShareTotals> queue) {}

    /**
     * @param interval between samples. Younger pending offsets are left out, or series would come and go with every sample
     * @param queues for each queue, the partitions in which it has started
     * @param lags of every position of the groups
     */
    public static LagSample of(
            long atMs,
            Duration interval,
            SortedMap<String, Summary> groups,
            Map<String, List<QueueProgress>> queues,
            Map<Position, Lag> lags) {
        List<Row> rows = new ArrayList<>();
        groups.forEach((group, summary) -> {
            Map<String, List<Lag>> byTopic = new TreeMap<>();
            for (Position position : Position.of(summary.offsets())) {
                byTopic.computeIfAbsent(position.partition().topic(), topic -> new ArrayList<>())
                        .add(lags.get(position));
            }
            Map<String, List<ShareTotals>> totals = new TreeMap<>();
            for (QueueProgress progress : queues.getOrDefault(group, List.of())) {
                String topic = progress.partition().topic();
                byTopic.computeIfAbsent(topic, key -> new ArrayList<>())
                        .add(QueueLag.of(progress, lags).lag());
                totals.computeIfAbsent(topic, key -> new ArrayList<>()).add(progress.totals());
            }
            if (byTopic.isEmpty()) {
                rows.add(new Row(group, summary.state(), summary.members(), null, Lag.UNKNOWN, Lag.UNKNOWN, 0, null));
            }
            byTopic.forEach((topic, partitions) -> rows.add(row(group, summary, topic, partitions, totals.get(topic))));
        });
        rows.sort(WORST_FIRST);
        int kept = Math.min(rows.size(), MAX_ROWS);
        return new LagSample(
                atMs,
                groups.size(),
                List.copyOf(rows.subList(0, kept)),
                rows.size() - kept,
                StalledOffset.oldestOf(groups, atMs, interval));
    }

    private static Row row(
            String group, Summary summary, String topic, List<Lag> partitions, @Nullable List<ShareTotals> queue) {
        long records = 0;
        long ageMs = 0;
        int unknown = 0;
        boolean hasAllRecords = true;
        for (Lag lag : partitions) {
            records += Math.max(0, lag.records());
            ageMs = Math.max(ageMs, lag.ageMs());
            unknown += lag.ageMs() == Lag.UNKNOWN ? 1 : 0;
            hasAllRecords &= lag.records() != Lag.UNKNOWN;
        }
        return new Row(
                group,
                summary.state(),
                summary.members(),
                topic,
                records > 0 || hasAllRecords ? records : Lag.UNKNOWN,
                ageMs > 0 || unknown == 0 ? ageMs : Lag.UNKNOWN,
                unknown,
                queue);
    }
}
