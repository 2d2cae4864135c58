package io.tidemark.core.log;

import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.RecordBatch;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One producer's epoch, last batches and transactions in a log. Guarded by the log's lock. */
final class ProducerState {
    /** Batches that are remembered: as many as a producer may have in flight. */
    static final int WINDOW = 5;

    private static final long NOT_SILENT = Long.MIN_VALUE;

    private final long producerId;
    private final Deque<Written> window = new ArrayDeque<>(WINDOW + 1);
    private short epoch;
    private boolean hadMore;
    private long silentSinceMs = NOT_SILENT;
    private long lastTimestampMs = -1;
    private Txn txn = Txn.NONE;

    /**
     * A producer's transactions in the log. Offsets and the epoch are -1 where there is none.
     *
     * @param firstOffset of the open transaction
     * @param lastNumber the transactions up to this one have ended
     * @param markerOffset of the last marker
     * @param coordinatorEpoch of the last marker
     */
    record Txn(long firstOffset, long lastNumber, long markerOffset, int coordinatorEpoch) {
        static final Txn NONE = new Txn(-1, TxnMarker.NO_NUMBER, -1, -1);

        Txn openAt(long offset) {
            return new Txn(offset, lastNumber, markerOffset, coordinatorEpoch);
        }

        Txn endedThrough(long number) {
            return new Txn(firstOffset, Math.max(lastNumber, number), markerOffset, coordinatorEpoch);
        }
    }

    /** A batch in the log, by its sequence numbers and its offsets. */
    record Written(int firstSequence, int lastSequence, long firstOffset, long lastOffset) {}

    ProducerState(long producerId, short epoch) {
        this.producerId = producerId;
        this.epoch = epoch;
    }

    /** As it was stored. */
    ProducerState(long producerId, short epoch, boolean hadMore, Collection<Written> window) {
        this(producerId, epoch);
        this.hadMore = hadMore;
        this.window.addAll(window);
    }

    long producerId() {
        return producerId;
    }

    short epoch() {
        return epoch;
    }

    Txn txn() {
        return txn;
    }

    void txn(Txn changed) {
        txn = changed;
    }

    boolean hasOpenTransaction() {
        return txn.firstOffset() >= 0;
    }

    boolean hasMarker() {
        return txn.markerOffset() >= 0;
    }

    /** Of the last batch or marker; -1 if unknown. */
    long lastTimestampMs() {
        return lastTimestampMs;
    }

    void lastTimestampMs(long stored) {
        lastTimestampMs = stored;
    }

    ActiveProducer describe() {
        return new ActiveProducer(
                new ProducerIdAndEpoch(producerId, epoch),
                lastSequence(),
                lastTimestampMs,
                txn.coordinatorEpoch(),
                txn.firstOffset());
    }

    /**
     * Whether the log cannot tell the next sequence of that epoch: it knows the producer only from markers of the epoch, which have no
     * sequence, or the epoch may have been used in a {@linkplain #onGap gap}.
     */
    boolean lacksSequenceIn(short batchEpoch) {
        return !hadMore && window.isEmpty() && (batchEpoch == epoch || (batchEpoch > epoch && lastTimestampMs < 0));
    }

    /** The producer's last batches and markers may be missing. Until the next one, its epoch is only a lower bound. */
    void onGap() {
        window.clear();
        hadMore = false;
        lastTimestampMs = -1;
        txn = txn.openAt(-1);
    }

    /** Sequence of the last record; -1 if nothing is remembered. */
    int lastSequence() {
        Written last = window.peekLast();
        return last == null ? -1 : last.lastSequence();
    }

    /**
     * Offset of the last record of the last remembered batch that ends below {@code bound}; empty if none does. Without batches in the
     * present epoch, the last marker counts as one.
     */
    OptionalLong lastOffsetBelow(long bound) {
        if (window.isEmpty() && hasMarker() && txn.markerOffset() < bound) {
            return OptionalLong.of(txn.markerOffset());
        }
        return window.stream()
                .mapToLong(Written::lastOffset)
                .filter(offset -> offset < bound)
                .max();
    }

    /** Whether the log had more batches of this producer before those in the window. */
    boolean hadMore() {
        return hadMore;
    }

    Collection<Written> window() {
        return window;
    }

    /** The remembered batch of the same epoch and sequences. */
    @Nullable
    Written find(RecordBatch batch) {
        if (batch.producerEpoch() != epoch) {
            return null;
        }
        Iterator<Written> latestFirst = window.descendingIterator();
        while (latestFirst.hasNext()) {
            Written written = latestFirst.next();
            if (written.firstSequence() == batch.baseSequence() && written.lastSequence() == batch.lastSequence()) {
                return written;
            }
        }
        return null;
    }

    /**
     * Whether nothing was added for {@code limitMs}, as far as calls of this method can tell: silence begins with the first call
     * after a batch, or after the state was loaded.
     */
    boolean hasBeenSilent(long nowMs, long limitMs) {
        if (silentSinceMs == NOT_SILENT) {
            silentSinceMs = nowMs;
            return false;
        }
        return wasSilentAt(nowMs, limitMs);
    }

    /** What {@link #hasBeenSilent} returned at that time, unless something was added since. */
    boolean wasSilentAt(long nowMs, long limitMs) {
        return silentSinceMs != NOT_SILENT && nowMs - silentSinceMs >= limitMs;
    }

    /** A higher epoch fences the earlier ones, and sequences begin at 0 again; in the same epoch they go on. */
    void addControl(RecordBatch batch) {
        if (batch.producerEpoch() > epoch) {
            hadMore = !lacksSequenceIn(batch.producerEpoch());
            epoch = batch.producerEpoch();
            window.clear();
        }
        silentSinceMs = NOT_SILENT;
        lastTimestampMs = batch.maxTimestampMs();
    }

    void add(RecordBatch batch) {
        silentSinceMs = NOT_SILENT;
        lastTimestampMs = batch.maxTimestampMs();
        if (batch.producerEpoch() != epoch || goesBack(batch)) {
            epoch = batch.producerEpoch();
            hadMore |= !window.isEmpty();
            window.clear();
        }
        window.addLast(new Written(batch.baseSequence(), batch.lastSequence(), batch.baseOffset(), batch.lastOffset()));
        if (window.size() > WINDOW) {
            window.removeFirst();
            hadMore = true;
        }
    }

    /**
     * Whether the batch uses sequences again: the leader had forgotten the producer, and this replica has not. The old batches must be
     * forgotten here too, or the producer's next ones would count as their duplicates. Sequences wrap, so "back" means the shorter way.
     */
    private boolean goesBack(RecordBatch batch) {
        int skipped = (batch.baseSequence() - lastSequence() - 1) & Integer.MAX_VALUE;
        return skipped > Integer.MAX_VALUE / 2;
    }

    /** Forgets batches at or above {@code offset}; false if that took the last one. */
    boolean truncateTo(long offset) {
        Written last = window.peekLast();
        if (last == null) {
            return true;
        }
        while (last != null && last.lastOffset() >= offset) {
            window.removeLast();
            last = window.peekLast();
        }
        return last != null;
    }
}
