package io.tidemark.cli.mirror;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when mirrors have committed all that their sources had when a wait began. A lag of 0 would not do: under load it may never be
 * seen, and it stays while a source is unreachable. Pure; not thread-safe.
 */
final class CatchUp {
    /** A status is renewed four times a second. */
    private static final Duration STATUS_AGE = Duration.ofSeconds(1);

    /** An end of the source that was read after the wait began. */
    private final Map<TopicPartition, Long> goals = new HashMap<>();

    /**
     * Returns the mirrors that have not caught up.
     *
     * @param waited before the brokers were asked
     */
    List<PartitionRow> behind(LinkSurvey survey, Duration waited) {
        return survey.links().stream()
                .flatMap(LinkSurvey.Link::partitions)
                .filter(row -> row.agreed().isMirror() && !hasCaughtUp(row, waited))
                .toList();
    }

    private boolean hasCaughtUp(PartitionRow row, Duration waited) {
        if (row.state() != PartitionRow.State.COPYING) {
            return false;
        }
        MirrorStatus status = row.status().orElseThrow();
        // A new leader's age is low however far behind it is, so the age alone proves only that the end is fresh.
        if (status.sourceEndOffset() >= 0 && status.age().plus(STATUS_AGE).compareTo(waited) <= 0) {
            goals.putIfAbsent(row.name(), status.sourceEndOffset());
        }
        Long goal = goals.get(row.name());
        return goal != null && status.highWatermark() >= goal;
    }
}
