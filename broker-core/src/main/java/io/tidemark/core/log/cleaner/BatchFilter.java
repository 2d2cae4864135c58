package io.tidemark.core.log.cleaner;

import io.tidemark.core.log.cleaner.internal.DeletionHold;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.LogRecord;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides what is left of a batch.
 *
 * <p>A record stays if it lies at or behind the end of the map, or if it is the last of its key and has a value, or is a tombstone
 * whose time is not over. That time begins when a pass first keeps the tombstone: the pass then writes the delete horizon into the
 * batch (KAFKA-4529, KAFKA-8522). Below the end of the map a record without a key goes.
 *
 * <p>A batch without any record left stays, empty, if it may end up as its producer's last one: it holds the sequence number that the
 * producer goes on from. For one thread.
 *
 * <p>The records of aborted transactions go. A marker is treated like a tombstone, whose time begins when its transaction
 * {@linkplain CleanedTransactions#end has no records left}, its producer has a later batch, and no replica holds it.
 *
 * <p>A tombstone or marker whose time is over stays while the {@link DeletionHold} says so. It also stays until an earlier pass has covered
 * it, which matters if it was copied with its horizon: the log must have lost the deleted values before it counts as forgotten.
 */
final class BatchFilter {
    private final CleanableLog.Source source;
    private final OffsetMap map;
    private final Bounds bounds;
    private final CleaningStats stats;
    private final CleanedTransactions transactions;
    private final boolean keepsQuietKeys;

    /**
     * Where and when.
     *
     * @param endOffset up to which the map knows every key's last offset
     * @param cleanBelow up to which earlier passes have cleaned the log
     * @param now a horizon is set by the steady clock, so that a wall clock which is behind for a while does not shorten it
     */
    record Bounds(long endOffset, long cleanBelow, LogTime now, DeletionHold hold) {}

    /** What becomes of a batch. */
    enum Fate {
        AS_IS,
        CHANGED,
        DROPPED
    }

    /** Of a tombstone. */
    private enum Life {
        RUNS,
        HELD,
        OVER
    }

    /**
     * What is left.
     *
     * @param bytes of the batch, unless it is dropped
     */
    record Filtered(Fate fate, @Nullable ByteBuffer bytes) {
        private static final Filtered NOTHING = new Filtered(Fate.DROPPED, null);

        static Filtered asIs(RecordBatch batch) {
            return new Filtered(Fate.AS_IS, batch.bytes());
        }
    }

    BatchFilter(CleanableLog.Source source, OffsetMap map, Bounds bounds, CleaningStats stats, SafetyRules rules) {
        this.source = source;
        this.map = map;
        this.bounds = bounds;
        this.stats = stats;
        this.transactions = new CleanedTransactions(source.transactions());
        this.keepsQuietKeys = rules.keeps(SafetyRule.CLEANER_KEEPS_QUIET_KEYS);
    }

    /** What is left of the batch. Batches come in the order of the log. */
    Filtered filter(RecordBatch batch) {
        if (batch.baseOffset() >= bounds.endOffset()) {
            return Filtered.asIs(batch);
        }
        if (batch.isControl()) {
            return filterMarker(batch);
        }
        List<LogRecord> kept = new ArrayList<>();
        boolean hasTombstone = false;
        boolean awaitsHorizon = false;
        for (LogRecord record : transactions.isAborted(batch) ? List.<LogRecord>of() : batch.select(this::isLatest)) {
            boolean isTombstone = record.value() == null && record.offset() < bounds.endOffset();
            Life life = isTombstone ? lifeOfTombstone(batch, record.offset()) : Life.RUNS;
            if (life != Life.OVER) {
                kept.add(record);
                hasTombstone |= isTombstone;
                awaitsHorizon |= isTombstone && life == Life.RUNS;
            }
        }
        stats.records(batch.recordCount(), kept.size());
        if (kept.isEmpty()) {
            return isProducersLast(batch) ? emptied(batch) : Filtered.NOTHING;
        }
        transactions.onKept(batch);
        OptionalLong horizonMs =
                hasTombstone && !defersHorizon(batch) ? OptionalLong.of(horizonMs(batch)) : OptionalLong.empty();
        if (awaitsHorizon) {
            horizonMs.ifPresent(stats::tombstonesUntil);
        }
        boolean isSame = kept.size() == batch.recordCount()
                && (horizonMs.isEmpty() || batch.deleteHorizonMs().isPresent());
        return isSame
                ? Filtered.asIs(batch)
                : new Filtered(Fate.CHANGED, BatchCompactor.retain(batch, kept, horizonMs));
    }

    private Filtered filterMarker(RecordBatch batch) {
        if (transactions.end(batch)
                || isProducersLast(batch)
                || MarkerBatch.in(batch).isEmpty()
                || isMarkerHeld(batch)
                || defersHorizon(batch)) {
            return Filtered.asIs(batch);
        }
        boolean hasHorizon = batch.deleteHorizonMs().isPresent();
        long horizonMs = horizonMs(batch);
        if (isSpent(batch, batch.baseOffset())) {
            if (bounds.hold().holdsMarkers()) {
                stats.forgets(batch.baseOffset());
            }
            return Filtered.NOTHING;
        }
        stats.tombstonesUntil(horizonMs);
        return hasHorizon
                ? Filtered.asIs(batch)
                : new Filtered(
                        Fate.CHANGED,
                        BatchCompactor.retain(batch, batch.select((key, offset) -> true), OptionalLong.of(horizonMs)));
    }

    private boolean isLatest(@Nullable ByteBuffer key, long offset) {
        if (offset >= bounds.endOffset()) {
            return true;
        }
        if (key == null) {
            stats.keyless();
            return false;
        }
        return !map.knowsLater(key, offset) && (keepsQuietKeys || offset >= bounds.cleanBelow());
    }

    private Life lifeOfTombstone(RecordBatch batch, long offset) {
        if (!isSpent(batch, offset)) {
            return Life.RUNS;
        }
        if (!bounds.hold().holdsTombstones()) {
            return Life.OVER;
        }
        if (isHeld(offset, batch.deleteHorizonMs().orElseThrow())) {
            return Life.HELD;
        }
        stats.forgets(offset);
        return Life.OVER;
    }

    private boolean isSpent(RecordBatch batch, long offset) {
        OptionalLong horizonMs = batch.deleteHorizonMs();
        return horizonMs.isPresent() && bounds.now().wallMs() >= horizonMs.getAsLong() && offset < bounds.cleanBelow();
    }

    /** A marker gets no horizon while it is held, so its wait counts from its timestamp, which a broker has set. */
    private boolean isMarkerHeld(RecordBatch marker) {
        return bounds.hold().holdsMarkers()
                && isHeld(marker.baseOffset(), afterRetention(Math.max(0, marker.maxTimestampMs())));
    }

    private boolean isHeld(long offset, long dueMs) {
        boolean isHeld = !bounds.hold().releases(offset, dueMs, bounds.now().wallMs());
        if (isHeld) {
            stats.holds(offset, dueMs);
        }
        return isHeld;
    }

    private boolean isProducersLast(RecordBatch batch) {
        return batch.hasProducerId()
                && batch.lastOffset() >= source.keptFrom().getOrDefault(batch.producerId(), Long.MAX_VALUE);
    }

    private static Filtered emptied(RecordBatch batch) {
        return batch.recordCount() == 0
                ? Filtered.asIs(batch)
                : new Filtered(Fate.CHANGED, BatchCompactor.empty(batch));
    }

    /** No horizon is set without a checked time. The log is then due as soon as there is one, and that pass sets it. */
    private boolean defersHorizon(RecordBatch batch) {
        boolean defers = !bounds.now().isChecked() && batch.deleteHorizonMs().isEmpty();
        if (defers) {
            stats.tombstonesUntil(0);
        }
        return defers;
    }

    private long horizonMs(RecordBatch batch) {
        return batch.deleteHorizonMs()
                .orElseGet(() -> afterRetention(bounds.now().steadyMs()));
    }

    private long afterRetention(long fromMs) {
        long retentionMs =
                source.snapshot().config().compaction().deleteRetention().toMillis();
        return retentionMs > Long.MAX_VALUE - fromMs ? Long.MAX_VALUE : fromMs + retentionMs;
    }
}
