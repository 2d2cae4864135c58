package io.tidemark.chaos.model;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One line of the history of a consumer group.
 *
 * @param member empty for the harness's own fetches
 * @param offsets by the key of the partition; {@link #NONE} where there is no offset, as in an assignment
 */
public record GroupEvent(
        long timeNanos,
        String group,
        String member,
        EventType type,
        Map<Integer, Long> offsets,
        List<Delivery> records,
        String detail) {
    public static final long NONE = -1;

    /** Copies the collections. */
    public GroupEvent {
        Objects.requireNonNull(type, "unknown type");
        offsets = Map.copyOf(offsets);
        records = List.copyOf(records);
    }

    /** A record that a poll returned. */
    public record Delivery(int key, long offset, long value) {}

    /** A member has one commit under way at most, and the harness one fetch for each group. */
    public enum EventType {
        STARTED,
        CLOSED,
        KILLED,
        /** Stops polling for longer than the rebalance timeout. */
        STALLED,
        /** SIGSTOP for longer than the session timeout. */
        FROZEN,
        ASSIGNED,
        REVOKED,
        LOST,
        DELIVERED,
        COMMIT,
        COMMIT_OK,
        /** The last attempt was refused. The client retries, so an earlier attempt may have been stored. */
        COMMIT_FAILED,
        COMMIT_UNKNOWN,
        FETCH,
        FETCHED,
        /** The result of the fetch after the last member has left. */
        FETCHED_FINAL,
        /** An exception or an exit that no fault explains. */
        ERROR
    }
}
