package io.tidemark.client.net.internal;

import io.tidemark.model.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The values of QueueService; {@code queues.proto} has their meanings. */
public final class QueueWire {
    /** Leaves the delay of a release to the queue's settings. */
    public static final int QUEUE_DELAY = -1;

    private QueueWire() {}

    /** A partition by topic id, so that no acknowledgement reaches a later topic of the same name. */
    public record Partition(String topicId, int number) implements Comparable<Partition> {
        @Override
        public int compareTo(Partition other) {
            int byTopic = topicId.compareTo(other.topicId);
            return byTopic != 0 ? byTopic : Integer.compare(number, other.number);
        }
    }

    /** Who sends a request. */
    public record Member(String queue, String id) {}

    /** @param partitions null means unchanged */
    public record Assignment(
            int epoch, Duration interval, @Nullable SortedSet<Partition> partitions) {}

    /** What a member can say of a record. */
    public enum AckType {
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW,
        RETURN,
        GAP
    }

    /**
     * Of the offsets from {@code first} to {@code last} inclusive.
     *
     * @param batchEpoch the leader epoch of their batches; negative if it is not known
     */
    public record Ack(Partition partition, long first, long last, AckType type, int delayMs, int batchEpoch) {}

    /** The part of a call that asks for records. */
    public record Fetch(
            List<Partition> added, List<Partition> forgotten, int maxRecords, int maxBytes, int maxWaitMs) {}

    /** @param opener set in the first call of a stream only */
    public record Call(
            @Nullable Member opener,
            List<Ack> acks,
            @Nullable Fetch fetch,
            boolean closes) {}

    /** A response without an error of its own. */
    public record Result(int lockMs, int throttleMs, List<Part> parts) {}

    /** @param message explains the fetch's error */
    public record Part(
            Partition partition,
            ErrorCode fetchError,
            String message,
            ErrorCode ackError,
            ByteBuffer batches,
            List<Range> acquired) {}

    /** Acquired offsets, from {@code first} to {@code last} inclusive. */
    public record Range(long first, long last, int deliveries) {}
}
