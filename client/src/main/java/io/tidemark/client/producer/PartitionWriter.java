package io.tidemark.client.producer;

import io.tidemark.client.net.Wire.ProducerIdentity;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Sequences;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one partition's batches in order across retries. Pure.
 *
 * <p>Normally the partition sends batches up to the in-flight limit. When a batch must be retried, the partition
 * <em>drains</em>: it sends nothing until every batch in flight has a response. It then resends the remaining batches
 * in their original order and with their original sequence numbers, so that the leader detects duplicates (five in
 * flight, KAFKA-7692).
 *
 * <pre>
 *   response (with idempotence)              the batch               the partition
 *   success, or a duplicate                  done                    unchanged
 *   retriable, or unknown outcome            retried                 drains
 *   OUT_OF_ORDER_SEQUENCE_NUMBER or          retried if an earlier batch is unresolved: it is certainly not written;
 *   UNKNOWN_PRODUCER_ID                      otherwise as in the next two cases
 *   UNKNOWN_PRODUCER_ID, no attempt unknown:
 *     at sequence 0, the first time          retried as unwritten    drains
 *     otherwise                              retried                 drains, then takes a new identity
 *   any other sequence or epoch error        fails                   drains, then takes a new identity
 *   any other failure, no attempt unknown:
 *     may concern some of several records    split and retried       drains
 *     otherwise                              fails                   drains, then later batches close the sequence gap
 *   any other failure after an unknown one   fails, outcome unknown  drains, then takes a new identity
 *   delivery timeout after an attempt        fails                   drains, then takes a new identity
 * </pre>
 *
 * <p>A batch that times out has an unknown outcome, unless every attempt was rejected.
 *
 * <p>Only the batches after a gap are renumbered. Earlier ones keep their sequence numbers, since they may have been
 * written with them. A batch that may have been written leaves no gap, because a batch that reused its numbers would be
 * dropped as a duplicate.
 *
 * <p>A leader rejects a whole batch for one bad record, and the other records may belong to other callers. So a rejected
 * batch is split in half repeatedly, until each record is written or rejected alone. That takes at most twice as many
 * batches as it had records, all within its delivery timeout. The halves inherit its place and sequence numbers, and
 * later batches follow them.
 *
 * <p>Before the partition takes a new identity (producer id and epoch), every batch that may have been written under the
 * old one fails with an unknown outcome, because resending it could write it twice. Batches that are certainly not
 * written are resent under the new identity.
 *
 * <p>A re-created topic also needs a new identity. Restarting at sequence 0 under the old one would be unsafe: a lagging
 * broker's metadata may send the writer back to a topic that has seen those numbers, and would drop the batches.
 */
final class PartitionWriter {
    private static final Comparator<PendingBatch> BY_PLACE = Comparator.comparingLong(PendingBatch::place);
    private static final long NO_PLACE = -1;

    private final int maxInFlight;
    private final List<PendingBatch> inFlight = new ArrayList<>();
    private final Deque<PendingBatch> again = new ArrayDeque<>();

    private String topicId = "";
    private @Nullable ProducerIdentity identity;
    private @Nullable ProducerIdentity givenUp;
    private int nextSequence;
    private boolean draining;
    private boolean renewIdentity;
    private long gapPlace = NO_PLACE;
    private int gapSequence;
    private long nextPlace;
    private int failures;
    private long notBeforeNs;
    private boolean backingOff;
    private int refusedLeaderEpoch = -1;

    PartitionWriter(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /** What a response means for its batch. */
    enum Verdict {
        DONE,
        /** Retry after a backoff. */
        AGAIN,
        /** Rejected because an earlier batch is missing: retry once that one is resolved. */
        BEHIND,
        /** Split in two, and retry at once. */
        SPLIT,
        FAILED
    }

    /** The topic that sequences and leader epochs belong to; empty before the first batch. */
    String topicId() {
        return topicId;
    }

    /** Writes to that topic from now on. Returns whether it replaces another one: then the partition drains. */
    boolean writeTo(String id) {
        boolean replaced = !topicId.isEmpty() && !topicId.equals(id);
        topicId = id;
        if (replaced) {
            draining = true;
            renewIdentity = true;
            backingOff = false;
            failures = 0;
        }
        return replaced;
    }

    /** Whether a batch may be sent now. */
    boolean maySend(long nowNs) {
        return !draining && inFlight.size() < maxInFlight && (!backingOff || nowNs - notBeforeNs >= 0);
    }

    /** Whether no batch is in flight or waiting for a retry. */
    boolean isIdle() {
        return inFlight.isEmpty() && again.isEmpty();
    }

    List<PendingBatch> inFlight() {
        return List.copyOf(inFlight);
    }

    /** Removes and returns the next batch to retry, or null. */
    @Nullable
    PendingBatch takeAgain() {
        return again.pollFirst();
    }

    /** Whether the partition has abandoned {@code current}, and needs a new producer identity. */
    boolean needsOtherThan(ProducerIdentity current) {
        return identity == null && current.equals(givenUp);
    }

    /** Makes a new writer avoid an identity under which the partition may have used sequence numbers. */
    void avoid(@Nullable ProducerIdentity used) {
        givenUp = used;
    }

    /** Assigns sequence numbers to a batch that has none, or has those of an abandoned identity. */
    void assign(PendingBatch batch, ProducerIdentity current) {
        ProducerIdentity mine = identity;
        if (mine == null) {
            mine = current;
            identity = current;
            nextSequence = 0;
        }
        if (mine.equals(batch.identity())) {
            return;
        }
        batch.stamp(mine, nextSequence);
        nextSequence = Sequences.plus(nextSequence, batch.recordCount());
    }

    /** Marks the batch as in flight. */
    void sent(PendingBatch batch) {
        if (!batch.wasPlaced()) {
            batch.takePlace(nextPlace);
            nextPlace += batch.recordCount();
        }
        inFlight.add(batch);
    }

    /** Handles the response to a batch in flight. */
    Verdict answered(PendingBatch batch, ErrorCode error, Policy policy) {
        inFlight.remove(batch);
        if (error == ErrorCode.NONE) {
            failures = 0;
            backingOff = false;
            return Verdict.DONE;
        }
        Verdict verdict = policy == Policy.IDEMPOTENT ? idempotent(batch, error) : plain(batch, error);
        if (verdict == Verdict.SPLIT) {
            insertAgain(batch.halves());
        } else if (verdict != Verdict.FAILED) {
            insertAgain(List.of(batch));
        }
        if (!draining && verdict == Verdict.AGAIN) {
            failures++;
        }
        draining = true;
        return verdict;
    }

    /** Which failures are retried. */
    enum Policy {
        /** The broker discards duplicates, so a batch with an unknown outcome is retried too. */
        IDEMPOTENT,
        /** A batch is retried only if it was certainly not written. */
        PLAIN
    }

    private Verdict idempotent(PendingBatch batch, ErrorCode error) {
        boolean sequenceError =
                error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || error == ErrorCode.UNKNOWN_PRODUCER_ID;
        if (sequenceError && (hasEarlierUnresolved(batch) || isBehindGap(batch))) {
            return Verdict.BEHIND;
        }
        if (error == ErrorCode.UNKNOWN_PRODUCER_ID && !batch.isDoubtful()) {
            if (batch.baseSequence() == 0 && !batch.isTransactional() && !batch.claimsNeverWritten()) {
                // The leader knows evicted ids only as ranges, and a new id may lie in them too.
                batch.claimNeverWritten();
            } else {
                // The leader has forgotten this producer, or the topic was re-created.
                renewIdentity = true;
            }
            return Verdict.AGAIN;
        }
        if (sequenceError || error == ErrorCode.INVALID_PRODUCER_EPOCH) {
            renewIdentity = true;
            return Verdict.FAILED;
        }
        if (error.isRetriable()) {
            if (error.outcome() == ErrorCode.Outcome.UNKNOWN) {
                batch.doubt();
            }
            return Verdict.AGAIN;
        }
        if (batch.isDoubtful()) {
            renewIdentity = true;
        } else if (maySplit(batch, error)) {
            return Verdict.SPLIT;
        } else if (gapPlace == NO_PLACE || batch.place() < gapPlace) {
            gapPlace = batch.place();
            gapSequence = batch.baseSequence();
        }
        return Verdict.FAILED;
    }

    private boolean isBehindGap(PendingBatch batch) {
        return gapPlace != NO_PLACE && gapPlace < batch.place();
    }

    private static Verdict plain(PendingBatch batch, ErrorCode error) {
        if (error.outcome() == ErrorCode.Outcome.FAILED_RETRY) {
            return Verdict.AGAIN;
        }
        return maySplit(batch, error) ? Verdict.SPLIT : Verdict.FAILED;
    }

    /** Whether the batch was certainly not written, and the error may concern only some of its records. */
    private static boolean maySplit(PendingBatch batch, ErrorCode error) {
        boolean ofAllRecords = switch (error) {
            case INVALID_REQUEST, INVALID_TOPIC, INVALID_REQUIRED_ACKS -> true;
            case INVALID_TXN_STATE, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, FORMAT_TOO_OLD -> true;
            default -> error.isDenial();
        };
        boolean certain = error.outcome() == ErrorCode.Outcome.FAILED && !batch.isDoubtful();
        return batch.recordCount() > 1 && certain && !ofAllRecords;
    }

    private boolean hasEarlierUnresolved(PendingBatch batch) {
        return inFlight.stream().anyMatch(other -> other.place() < batch.place())
                || again.stream().anyMatch(other -> other.place() < batch.place());
    }

    private void insertAgain(List<PendingBatch> batches) {
        List<PendingBatch> all = new ArrayList<>(again);
        all.addAll(batches);
        all.sort(BY_PLACE);
        again.clear();
        again.addAll(all);
    }

    /** The number of consecutive retries. Batches that fail together, as when a stream breaks, count once. */
    int failures() {
        return failures;
    }

    /**
     * Backs off until {@code timeNs}, or until there is a newer leader epoch.
     *
     * @param leaderEpoch the epoch in which the rejected batch was sent
     */
    void backOffUntil(long timeNs, int leaderEpoch) {
        backingOff = true;
        notBeforeNs = timeNs;
        refusedLeaderEpoch = leaderEpoch;
    }

    /** Reports the current leader epoch, which ends a backoff that an earlier leader caused. */
    void ledIn(int leaderEpoch) {
        backingOff &= leaderEpoch <= refusedLeaderEpoch;
    }

    /** Whether batches are waiting for a backoff to end. */
    boolean isHeldBack(long nowNs) {
        return backingOff && nowNs - notBeforeNs < 0 && !again.isEmpty();
    }

    /**
     * Ends the draining when no batch is in flight.
     *
     * @return batches that fail with an unknown outcome, because the partition takes a new identity
     */
    List<PendingBatch> settle() {
        if (!draining || !inFlight.isEmpty()) {
            return List.of();
        }
        draining = false;
        if (renewIdentity) {
            renewIdentity = false;
            gapPlace = NO_PLACE;
            if (identity != null) {
                givenUp = identity;
            }
            identity = null;
            List<PendingBatch> doubtful = new ArrayList<>(again);
            doubtful.removeIf(batch -> !batch.isDoubtful());
            again.removeAll(doubtful);
            return List.copyOf(doubtful);
        }
        ProducerIdentity mine = identity;
        if (gapPlace != NO_PLACE && mine != null) {
            closeGap(mine);
        }
        return List.of();
    }

    private void closeGap(ProducerIdentity mine) {
        nextSequence = gapSequence;
        for (PendingBatch batch : again) {
            if (isBehindGap(batch)) {
                batch.stamp(mine, nextSequence);
                nextSequence = Sequences.plus(nextSequence, batch.recordCount());
            }
        }
        gapPlace = NO_PLACE;
    }

    /** Removes and returns the batches, in flight or waiting for a retry, whose delivery timeout has expired. */
    List<PendingBatch> takeExpired(long createdBeforeNs) {
        List<PendingBatch> expired = new ArrayList<>();
        expired.addAll(inFlight);
        expired.addAll(again);
        expired.removeIf(batch -> batch.createdNs() - createdBeforeNs >= 0);
        expired.sort(BY_PLACE);
        inFlight.removeAll(expired);
        again.removeAll(expired);
        if (!expired.isEmpty()) {
            draining = true;
            renewIdentity = true;
        }
        return expired;
    }

    /** Removes and returns all batches that are in flight or waiting for a retry. */
    List<PendingBatch> takeAll() {
        List<PendingBatch> all = new ArrayList<>(inFlight);
        all.addAll(again);
        all.sort(BY_PLACE);
        inFlight.clear();
        again.clear();
        return all;
    }
}
