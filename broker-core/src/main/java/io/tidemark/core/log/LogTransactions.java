package io.tidemark.core.log;

import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The transactions in a {@link Log}. They are a function of its batches, so all replicas agree. Thread-safe; fails as the log does. */
public interface LogTransactions {
    /** Where a transaction begins; the position is that of {@link Log#positionOf}. */
    record Start(long offset, long position) {}

    /**
     * As {@link Log#appendAsLeader}, for transactional batches of one producer. Unless it has a transaction open in the batches' epoch, they
     * open one: that is refused with CONCURRENT_TRANSACTIONS without a number, and with INVALID_TXN_STATE if the number is not above
     * that of the producer's last marker or an earlier epoch still has a transaction open. At the limit of open transactions it is THROTTLED.
     *
     * @param number of the transaction, from its coordinator; or {@link TxnMarker#NO_NUMBER}
     */
    AppendResult append(ByteBuffer batches, int leaderEpoch, UnknownProducers unknown, long number);

    /**
     * The same for a caller that knows when it asked for the number. A producer that may have been evicted soon after a marker is THROTTLED,
     * since its number may be that of the ended transaction; but not if the coordinator gave the number after that eviction.
     *
     * @param lostMarkers what {@link #lostMarkers} was before the coordinator was asked
     */
    default AppendResult append(
            ByteBuffer batches, int leaderEpoch, UnknownProducers unknown, long number, long lostMarkers) {
        return append(batches, leaderEpoch, unknown, number);
    }

    /** How often this log has evicted a producer soon after a marker, since it was opened. Takes no lock. */
    default long lostMarkers() {
        return 0;
    }

    /**
     * Appends a marker, whether or not the transaction has records here. One whose number is not above that of the producer's last marker,
     * or whose epoch is below the producer's, is a {@link AppendResult.Duplicate} at the log's last offset.
     */
    AppendResult appendMarker(TxnMarker marker, long wallMs, int leaderEpoch);

    /** Appends an abort marker for the open transaction that begins at the offset; INVALID_TXN_STATE if none does. */
    AppendResult abortOpenAt(long firstOffset, long wallMs, int leaderEpoch);

    /** Whether the producer has a transaction open in that epoch, so that its next batch needs no number. */
    boolean isOpen(ProducerIdAndEpoch producer);

    /**
     * The start of the oldest transaction that has no marker below the high watermark; it may lie below the log start offset. Takes no lock
     * and reads no file. The owner calls it with each high watermark that it publishes.
     *
     * <p>A marker that has once been below {@link Log#committedBound()} may count as committed even if the high watermark is lower after a
     * restart. With hundreds of markers above the high watermark, the result may be the start of an earlier transaction.
     */
    Optional<Start> firstUnstable(long highWatermark);

    /**
     * The aborted transactions that begin below {@code toOffset} and have their marker at or above {@code fromOffset}, by first offset.
     * Complete if {@code toOffset} is not above the last stable offset, and the log start offset has not passed {@code fromOffset}: a
     * caller that has read batches checks that <em>after</em> this call, because retention may have deleted their markers meanwhile.
     */
    List<AbortedTxn> aborted(long fromOffset, long toOffset);

    /**
     * Equal in two calls only if no segment was added, replaced or deleted in between. Compaction removes an aborted transaction with its
     * marker, so the result of {@link #aborted} matches batches only if this was the same before they were read and after the lookup.
     */
    Object segmentsVersion();

    /** From now on the log asks for a flush after each batch that passes the test, which runs under its lock. */
    default void flushAfter(Predicate<RecordBatch> needsFlush) {}

    /** Whether such a batch is not on disk yet. Takes no lock; it covers every {@link Log#end()} that was read before the call. */
    default boolean awaitsFlush() {
        return false;
    }

    /** How many transactions have no marker. */
    default int openCount() {
        return 0;
    }

    /** All producers that the log knows. */
    List<ActiveProducer> producers();

    /** Every assigned replica, in sync or not, has the log below this offset; the cleaner keeps the markers from there on. 0 until it is set. */
    long replicatedBound();

    /** Sets {@link #replicatedBound()}; a volatile write. */
    void replicatedBound(long offset);
}
