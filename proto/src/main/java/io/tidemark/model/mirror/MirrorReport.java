package io.tidemark.model.mirror;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;

/**
 * What the leader of a mirror asks of the controller. It is repeated until the partition's state shows it, and has no effect in another
 * leader epoch.
 */
public record MirrorReport(TopicId topicId, TopicPartition partition, int leaderEpoch, Request request) {
    /** Each but {@link CaughtUp} begins a leader epoch. */
    public sealed interface Request {}

    /** The source's log does not continue the mirror's. */
    public record Stop(String reason) implements Request {}

    /** The source's leader epoch has reached the mirror's. */
    public record RaiseEpoch(int atLeast) implements Request {}

    /**
     * The source's log starts above the mirror's end.
     *
     * @param skippedOffsets 0 if nothing was copied yet
     */
    public record StartAt(long offset, long skippedOffsets) implements Request {}

    /** Every replica of the state with that partition epoch has truncated, durably. */
    public record ResetDone(int partitionEpoch) implements Request {}

    /** A later value for the state's {@code caughtUpMs}. */
    public record CaughtUp(long wallMs) implements Request {}
}
