package io.tidemark.server.api;

import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks for one offset of a partition.
 *
 * @param topicId null to go by name alone
 * @param leaderEpoch that the client knows, or -1
 * @param timestampMs read only with {@link Position#TIMESTAMP}
 * @param isolation with READ_COMMITTED the last stable offset takes the place of the high watermark
 */
public record OffsetQuery(
        TopicPartition partition,
        @Nullable TopicId topicId,
        int leaderEpoch,
        Position position,
        long timestampMs,
        Isolation isolation) {
    /** Which offset is wanted. */
    public enum Position {
        EARLIEST,
        LATEST,
        /** The first committed record at or after a time. */
        TIMESTAMP,
        /** The first of the committed records with the largest timestamp. */
        MAX_TIMESTAMP,
        /** The first offset on the leader's disk. */
        LOCAL_START,
        /** The last offset in the tier; -1 if there is none. */
        LAST_TIERED,
        /** The next offset to upload; -1 if the partition is not tiered. */
        TIER_END;

        /** Whether it takes reading records to find it. */
        public boolean isSearch() {
            return this == TIMESTAMP || this == MAX_TIMESTAMP;
        }
    }

    /** With READ_UNCOMMITTED. */
    public OffsetQuery(
            TopicPartition partition, @Nullable TopicId topicId, int leaderEpoch, Position position, long timestampMs) {
        this(partition, topicId, leaderEpoch, position, timestampMs, Isolation.READ_UNCOMMITTED);
    }

    /** Which value is out of range, if one is. */
    public Optional<String> problem() {
        if (leaderEpoch < -1) {
            return Optional.of("current_leader_epoch must not be below -1");
        }
        return position == Position.TIMESTAMP && timestampMs < 0
                ? Optional.of("timestamp_ms is milliseconds since 1970, not " + timestampMs)
                : Optional.empty();
    }
}
