package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One partition of a fetch session: what the client asked last, and what it was told last. */
final class SessionPartition {
    private static final long NOT_SENT = Long.MIN_VALUE;

    final WireName key;

    /** Whole, so that every read checks the leader epoch (KAFKA-9338). */
    FetchMessages.Partition asked;

    /** Partitions are read in the order of this. */
    long rank;

    private long highWatermark = NOT_SENT;
    private long lastStableOffset;
    private long logStartOffset;

    /**
     * A partition as the client names it, by the topic's name or by its id. So the partitions of a deleted topic and of its successor
     * are distinct, and each gets its own result (KAFKA-13111). Comparable, because a client can choose names whose hash codes collide.
     */
    record WireName(String topic, UUID topicId, int index) implements Comparable<WireName> {
        @Override
        public int compareTo(WireName other) {
            int order = topic.compareTo(other.topic);
            order = order != 0 ? order : topicId.compareTo(other.topicId);
            return order != 0 ? order : Integer.compare(index, other.index);
        }

        // Written out, because the generated methods use method handles, which are slow unless fully inlined.

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof WireName that && compareTo(that) == 0;
        }

        @Override
        public int hashCode() {
            return 31 * (31 * topic.hashCode() + topicId.hashCode()) + index;
        }
    }

    SessionPartition(WireName key, FetchMessages.Partition asked, long rank) {
        this.key = key;
        this.asked = asked;
        this.rank = rank;
    }

    /** Remembers the result as sent, and returns whether it tells the client anything. */
    boolean update(PartitionResult result) {
        boolean failed = result.errorCode() != KafkaError.NONE;
        boolean isNews = failed
                || result.hasRecords()
                || result.divergingEpoch() != null
                || result.preferredReadReplica() >= 0
                || result.highWatermark() != highWatermark
                || result.lastStableOffset() != lastStableOffset
                || result.logStartOffset() != logStartOffset;
        highWatermark = failed ? NOT_SENT : result.highWatermark();
        lastStableOffset = result.lastStableOffset();
        logStartOffset = result.logStartOffset();
        return isNews;
    }
}
