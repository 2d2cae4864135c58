package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.AppendResult.Appended;
import io.tidemark.core.log.AppendResult.Duplicate;
import io.tidemark.core.log.AppendResult.Refused;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.RollPolicy;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.BatchValidation;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches at the end of a log and publishes the new end, last, in one step. Guarded by the log's lock; an I/O error is
 * for the caller to fence the log with.
 */
final class LogAppender {
    private final LogState state;
    private final LogRoller roller;
    private final SegmentAges ages;
    private final RollBrake brake;
    private final FlushTrigger flushes;
    private final TransactionCheck transactions;
    private final SafetyRules rules;

    LogAppender(LogState state, LogRoller roller, SegmentAges ages, FlushTrigger flushes, SafetyRules rules) {
        this.flushes = flushes;
        this.state = state;
        this.roller = roller;
        this.ages = ages;
        this.brake = new RollBrake(state);
        this.transactions = new TransactionCheck(state.producers, rules);
        this.rules = rules;
    }

    /** Assigns offsets and epoch, and appends. */
    AppendResult asLeader(ByteBuffer batches, int leaderEpoch, UnknownProducers unknown) throws IOException {
        RecordBatches view = RecordBatches.of(batches);
        Refused malformed = refuseUnlessWhole(view, batches);
        if (malformed != null) {
            return malformed;
        }
        ProducerStates.Verdict verdict = state.producers.check(view, unknown);
        if (verdict instanceof ProducerStates.Verdict.Repeated && !rules.keeps(SafetyRule.RETRY_IS_RECOGNIZED)) {
            verdict = ProducerStates.Verdict.Take.ALL;
        }
        return fromProducer(verdict, batches, view, leaderEpoch);
    }

    /** As {@link LogTransactions#append}. */
    AppendResult inTransaction(
            ByteBuffer batches, int leaderEpoch, UnknownProducers unknown, long number, long lostMarkers)
            throws IOException {
        RecordBatches view = RecordBatches.of(batches);
        Refused malformed = refuseUnlessWhole(view, batches);
        if (malformed != null) {
            return malformed;
        }
        AppendResult result =
                fromProducer(transactions.batches(view, unknown, number, lostMarkers), batches, view, leaderEpoch);
        if (result instanceof Appended appended) {
            state.producers.onVerified(view.iterator().next().producerId(), appended.firstOffset(), number);
        }
        return result;
    }

    /** As {@link LogTransactions#appendMarker}; the batch holds the marker. */
    AppendResult marker(TxnMarker marker, ByteBuffer batch, int leaderEpoch) throws IOException {
        LogEnd end = state.view().end();
        return transactions.isDuplicate(marker)
                ? new Duplicate(end.offset() - 1, end.offset() - 1, end)
                : unchecked(batch, leaderEpoch);
    }

    /** Appends a batch that the log has built itself. */
    AppendResult unchecked(ByteBuffer batch, int leaderEpoch) throws IOException {
        return apply(ProducerStates.Verdict.Take.ALL, batch, RecordBatches.of(batch), leaderEpoch);
    }

    /**
     * The log has {@code read.only} before its leader takes the epoch that the setting begins, so that role adds no record, however
     * long a write has waited (M3). A retry is still recognized: the new epoch may have cut off the response to a batch that is stored.
     */
    private AppendResult fromProducer(
            ProducerStates.Verdict verdict, ByteBuffer batches, RecordBatches view, int leaderEpoch)
            throws IOException {
        boolean isFenced = state.config().messages().readOnly()
                && rules.keeps(SafetyRule.FENCE_HOLDS_AT_APPEND)
                && !(verdict instanceof ProducerStates.Verdict.Repeated)
                && Placeholder.in(view.iterator().next()).isEmpty();
        return isFenced
                ? new Refused(ErrorCode.POLICY_VIOLATION, "the topic takes no writes: it has read.only=true")
                : apply(verdict, batches, view, leaderEpoch);
    }

    private AppendResult apply(ProducerStates.Verdict verdict, ByteBuffer batches, RecordBatches view, int leaderEpoch)
            throws IOException {
        if (verdict instanceof ProducerStates.Verdict.Refused refused) {
            return new Refused(refused.error(), refused.message());
        }
        LogEnd end = state.view().end();
        if (leaderEpoch < end.lastEpoch()) {
            // Recovery takes a batch whose epoch falls for damage.
            return new Refused(ErrorCode.FENCED_LEADER_EPOCH, "epoch " + leaderEpoch + " is below that of " + end);
        }
        if (verdict instanceof ProducerStates.Verdict.Repeated repeated) {
            return new Duplicate(repeated.firstOffset(), repeated.lastOffset(), end);
        }
        long nextOffset = end.offset();
        for (RecordBatch batch : view) {
            batch.assign(nextOffset, leaderEpoch);
            nextOffset = batch.nextOffset();
        }
        write(batches, view);
        return new Appended(end.offset(), nextOffset - 1, state.view().end());
    }

    /** Appends with the offsets and epochs of the leader. */
    AppendResult asFollower(ByteBuffer batches, int leaderEpoch) throws IOException {
        RecordBatches view = RecordBatches.of(batches);
        Refused malformed = refuseUnlessWhole(view, batches);
        if (malformed != null) {
            return malformed;
        }
        LogView before = state.view();
        RecordBatch first = view.iterator().next();
        long endOffset = before.end().offset();
        Optional<Placeholder> begun = Placeholder.in(first).filter(found -> found.straddles(endOffset));
        if (begun.isPresent()) {
            // The leader has cleaned records away of which this log has the first ones.
            return asFollower(withFirst(begun.get().from(endOffset), batches), leaderEpoch);
        }
        long minOffset = mayStartBelowEnd(first, before) ? first.baseOffset() : endOffset;
        int maxEpoch = rules.keeps(SafetyRule.BATCH_NOT_ABOVE_FETCH) ? leaderEpoch : Integer.MAX_VALUE;
        BatchValidation validation = BatchValidator.validateReplicated(batches, minOffset, maxEpoch);
        if (!validation.isValid()) {
            return new Refused(validation.error(), validation.message());
        }
        int epoch = before.end().lastEpoch();
        for (RecordBatch batch : view) {
            if (batch.partitionLeaderEpoch() < epoch) {
                return new Refused(
                        ErrorCode.INVALID_RECORD, "the leader epoch decreases from " + epoch + " to " + batch);
            }
            epoch = batch.partitionLeaderEpoch();
        }
        if (first.baseOffset() < endOffset) {
            roller.restartBelow(first.baseOffset());
        }
        vouchForGaps(view, endOffset);
        long firstOffset = first.baseOffset();
        write(batches, view);
        LogEnd end = state.view().end();
        return new Appended(firstOffset, end.offset() - 1, end);
    }

    /** A copy in which {@code first} takes the place of the first batch, a placeholder too. */
    private static ByteBuffer withFirst(Placeholder first, ByteBuffer batches) {
        ByteBuffer copy = ByteBuffer.allocate(batches.remaining()).put(batches.duplicate());
        return copy.rewind().put(first.bytes()).rewind();
    }

    private void vouchForGaps(RecordBatches batches, long endOffset) throws IOException {
        long next = endOffset;
        long gapEnd = 0;
        for (RecordBatch batch : batches) {
            gapEnd = batch.baseOffset() > next ? batch.baseOffset() : gapEnd;
            next = batch.nextOffset();
        }
        if (gapEnd > state.gaps.offset()) {
            state.gaps.raiseTo(gapEnd);
        }
    }

    /**
     * An empty log whose start lies inside the leader's batch takes the batch whole (KAFKA-6975); what is below the start is
     * never read.
     */
    private static boolean mayStartBelowEnd(RecordBatch first, LogView view) {
        return view.isEmpty()
                && first.baseOffset() < view.startOffset()
                && first.lastOffset() >= view.startOffset()
                && first.baseOffset() >= 0;
    }

    private static @Nullable Refused refuseUnlessWhole(RecordBatches view, ByteBuffer batches) {
        try {
            if (batches.hasRemaining() && view.wholeBytes() == batches.remaining()) {
                return null;
            }
            return new Refused(ErrorCode.CORRUPT_MESSAGE, "the bytes are not one or more whole batches");
        } catch (InvalidBatchException e) {
            return new Refused(ErrorCode.CORRUPT_MESSAGE, String.valueOf(e.getMessage()));
        }
    }

    /** Writes runs of batches that fit one segment with one append each; rolls between them. */
    private void write(ByteBuffer batches, RecordBatches view) throws IOException {
        LogView before = state.view();
        LogConfig config = state.config();
        Segments segments = before.segments();
        LeaderEpochHistory epochs = before.epochs();
        RecentBatches recent = before.recent();
        long nextOffset = before.end().offset();
        int lastEpoch = before.end().lastEpoch();
        int runStart = batches.position();
        int at = runStart;
        long firstTimestampMs = ages.firstTimestampMs(segments.active());
        for (RecordBatch batch : view) {
            if (mustRoll(pending(segments.active(), at - runStart, firstTimestampMs, config), batch, config)) {
                writeRun(segments.active(), batches.slice(runStart, at - runStart), config);
                runStart = at;
                segments = roller.roll(segments, batch.baseOffset(), endOf(segments.active(), nextOffset, lastEpoch));
                firstTimestampMs = -1;
            }
            firstTimestampMs = firstTimestampMs < 0 ? batch.ageTimestampMs() : firstTimestampMs;
            brake.onBatch();
            flushes.onWriting(batch);
            recent = recent.with(batch, segments.active().sizeBytes() + at - runStart);
            epochs = epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
            nextOffset = batch.nextOffset();
            lastEpoch = batch.partitionLeaderEpoch();
            at += batch.sizeBytes();
        }
        writeRun(segments.active(), batches.slice(runStart, at - runStart), config);
        LogEnd end = endOf(segments.active(), nextOffset, lastEpoch);
        state.producers.unstable().publish();
        state.publishEnd(new LogView(segments, end, before.startOffset(), epochs, recent));
    }

    private void writeRun(Segment active, ByteBuffer run, LogConfig config) throws IOException {
        if (!run.hasRemaining()) {
            return;
        }
        long position = active.startPosition() + active.sizeBytes();
        active.append(run, config);
        state.producers.onCommitted(state.committedBound());
        List<AbortIndex.Entry> aborted = null;
        for (RecordBatch batch : RecordBatches.of(run)) {
            AbortIndex.Entry entry = state.producers.onAppended(batch, position);
            if (entry != null) {
                aborted = aborted == null ? new ArrayList<>() : aborted;
                aborted.add(entry);
            }
            position += batch.sizeBytes();
        }
        if (aborted != null) {
            active.aborts().append(aborted);
        }
    }

    /** The active segment with what is about to be written to it. */
    private RollPolicy.Active pending(Segment active, int pendingBytes, long firstTimestampMs, LogConfig config) {
        return new RollPolicy.Active(
                active.base(),
                active.sizeBytes() + pendingBytes,
                new RollPolicy.Entries(active.indexEntries(), active.timeIndexEntries()),
                new RollPolicy.Age(firstTimestampMs, ages.limitMs(active, config)));
    }

    private boolean mustRoll(RollPolicy.Active active, RecordBatch batch, LogConfig config) {
        RollPolicy.Next next = new RollPolicy.Next(batch.lastOffset(), batch.sizeBytes(), batch.maxTimestampMs());
        return state.limits.mustRoll(active, next, config, brake);
    }

    private static LogEnd endOf(Segment active, long offset, int epoch) {
        return new LogEnd(offset, active.startPosition() + active.sizeBytes(), epoch);
    }
}
