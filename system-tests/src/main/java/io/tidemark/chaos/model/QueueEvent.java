package io.tidemark.chaos.model;

import io.tidemark.chaos.model.GroupPlan.MemberKind;
import java.util.List;
import java.util.Objects;

/**
 * One line of the history of the queue's records. What happens to its members is a {@link GroupEvent}.
 *
 * @param member empty for the harness's own read
 */
public record QueueEvent(long timeNanos, String member, MemberKind client, QueueEventType type, List<Job> records) {
    /** The value of a dead letter whose record had been removed. */
    public static final long REMOVED = -1;

    /** Copies the list. */
    public QueueEvent {
        Objects.requireNonNull(client, "unknown client");
        Objects.requireNonNull(type, "unknown type");
        records = List.copyOf(records);
    }

    /**
     * A delivery or a dead letter.
     *
     * @param key of the record's partition
     * @param count the delivery count
     */
    public record Job(int key, long offset, long value, int count) {}

    /** An acknowledgement is recorded before it is sent. */
    public enum QueueEventType {
        DELIVERED,
        ACCEPT,
        RELEASE,
        REJECT,
        /** A commit has confirmed these accepts and rejects. */
        CONFIRMED,
        /** The whole dead-letter topic, read after the queue has finished every record. */
        DEAD_LETTERS
    }
}
