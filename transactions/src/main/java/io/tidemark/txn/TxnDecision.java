package io.tidemark.txn;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What the caller must do after an event, which concerns at most one id. The shard has already applied the record: if its write fails, drop
 * the shard and load it again. Replies and actions wait until the id's last record is committed.
 *
 * @param nextDeadlineMs the monotonic time of the next {@link TxnEvent.Tick}; it may have passed, and replaces any earlier one
 */
public record TxnDecision(
        String transactionalId,
        @Nullable TxnRecord record,
        List<Reply> replies,
        List<Action> actions,
        OptionalLong nextDeadlineMs) {
    /** The new state of an id; a null value deletes it. */
    public record TxnRecord(
            String transactionalId, @Nullable StoredTxn value) {}

    /** @param provesLeadership whether it must wait for a write that begins after now, since a deposed coordinator's would be wrong */
    public record Reply(long token, TxnResponse response, boolean provesLeadership) {}

    /** An effect outside the shard. */
    public sealed interface Action {}

    /** One attempt, which ends with {@link TxnEvent.MarkerWritten}. */
    public record WriteMarker(TxnMarker marker, SortedSet<TopicPartition> partitions, boolean isRetry)
            implements Action {}

    /** Ends with {@link TxnEvent.ProducerIdAllocated}. */
    public record AllocateProducerId() implements Action {}

    /** A transaction was decided; for metrics. */
    public record CountEnd(Result result) implements Action {}

    /** How a transaction ended. */
    public enum Result {
        COMMITTED,
        /** By its producer's End. */
        ABORTED,
        TIMED_OUT,
        /** Aborted for an Init or by an operator. */
        FENCED
    }
}
