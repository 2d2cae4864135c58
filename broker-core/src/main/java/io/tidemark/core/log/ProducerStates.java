package io.tidemark.core.log;

import io.tidemark.core.log.LogTransactions.Start;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.Sequences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A log's state for the idempotent producers that wrote to it: the epoch and the last {@value ProducerState#WINDOW}
 * batches of each. Guarded by the log's lock.
 *
 * <p>The state is derived from the batches in the log, so leader and followers agree, and a new leader recognises what
 * was written through the old one. At {@value #MAX_PRODUCERS} producers, or at the broker's {@link SharedLimit}, a new
 * producer evicts the longest-idle one.
 *
 * <p>A batch is accepted if
 *
 * <ul>
 *   <li>its producer is unknown and the append's {@link UnknownProducers} rule allows it; otherwise it gets
 *       UNKNOWN_PRODUCER_ID. If any sequence is allowed, the second of two batches in flight could overtake a first
 *       that was refused;
 *   <li>its epoch is above the known one and it starts at sequence 0; otherwise it gets OUT_OF_ORDER_SEQUENCE_NUMBER. A
 *       lower epoch gets INVALID_PRODUCER_EPOCH;
 *   <li>it follows the last batch without a gap, sequences wrapping from 2^31-1 to 0 (KAFKA-7692); otherwise it gets
 *       OUT_OF_ORDER_SEQUENCE_NUMBER.
 * </ul>
 *
 * <p>A batch with the first and last sequence of one of the last five is a duplicate and gets the original's offsets.
 *
 * <p>A producer stays known after all its batches are deleted from the start of the log. After a restart or a deep
 * truncation it is restored from a snapshot of that time; if the snapshot was lost, it is unknown.
 *
 * <p><b>Expiry.</b> A producer that is idle for {@code producer.id.expiration.ms} is forgotten, and is unknown when it
 * returns. Idle time is measured on the monotonic clock, from the first expiry pass after its last batch. Record
 * timestamps are not used, since an active producer may write old ones. The idle time restarts when the log is loaded
 * or its states are rebuilt, so a restart can only delay expiry. Each replica expires producers independently. Replicas
 * may differ for a while, but only about producers with nothing in flight, provided that the expiration is longer than
 * producers retry.
 *
 * <p><b>Transactions.</b> A producer is neither evicted nor expired while its transaction is open or its last marker is
 * not committed. For {@link #MARKER_GUARD} after that it is evicted only as a last resort: a batch that the coordinator
 * verified before the marker may still arrive, and only the marker's number keeps it from opening a transaction that
 * never ends. If it is evicted anyway, it may open no transaction for that time, unless its batch was verified after
 * the eviction.
 */
final class ProducerStates {
    /** The maximum number of producers that one log remembers. */
    static final int MAX_PRODUCERS = 10_000;

    /** Far longer than a verified batch takes to reach the log. */
    static final Duration MARKER_GUARD = Duration.ofMinutes(2);

    private static final int MAX_SPARED = 256;
    private static final long NEVER = Long.MIN_VALUE;

    private final LinkedHashMap<Long, ProducerState> byId = new LinkedHashMap<>();
    private final EvictedProducers evicted = new EvictedProducers();
    private final SharedLimit.Share share;
    private final UnstableTransactions unstable;
    private long firstAbortOffset = Long.MAX_VALUE;
    private long lastTransactionalOffset = -1;

    /** During a rebuild all markers count as committed, which keeps its memory bounded. */
    private long committedBound = Long.MAX_VALUE;

    private long lastExpiryMs = NEVER;

    /**
     * Producers evicted within {@link #MARKER_GUARD} of a marker, and the time of the first expiry pass after the last
     * such eviction. A rebuild keeps both.
     */
    private final EvictedProducers unguarded = new EvictedProducers();

    private long unguardedSinceMs = NEVER;

    /** How many were ever added to {@link #unguarded}. */
    private final AtomicLong lostMarkers = new AtomicLong();

    /** What to do with batches. */
    sealed interface Verdict {
        /** Append them. */
        enum Take implements Verdict {
            ALL
        }

        /** They are in the log already. */
        record Repeated(long firstOffset, long lastOffset) implements Verdict {}

        /** They must not be appended. */
        record Refused(ErrorCode error, String message) implements Verdict {}
    }

    /** Epoch and last sequence of a producer, counting batches of the same append. */
    private record Tail(short epoch, int lastSequence) {}

    /** For a log that shares its limit with no other. */
    ProducerStates() {
        this(LogLimits.forHeap(LogLimits.DEFAULT_HEAP_BYTES));
    }

    ProducerStates(LogLimits limits) {
        this.share = limits.producers().newShare();
        this.unstable = new UnstableTransactions(limits.openTransactions());
    }

    UnstableTransactions unstable() {
        return unstable;
    }

    /**
     * The offset of the first abort marker that the log is known to have held; {@link Long#MAX_VALUE} if there is none.
     */
    long firstAbortOffset() {
        return firstAbortOffset;
    }

    /** Whether the log is known to have held a transactional batch or a marker. */
    boolean hasTransactions() {
        return lastTransactionalOffset >= 0;
    }

    boolean hasAborts() {
        return firstAbortOffset != Long.MAX_VALUE;
    }

    @Nullable
    ProducerState get(long producerId) {
        return byId.get(producerId);
    }

    boolean hasOpenTransaction(long producerId) {
        ProducerState known = byId.get(producerId);
        return known != null && known.hasOpenTransaction();
    }

    /** Whether this unknown producer may have been evicted shortly after a marker. */
    boolean mayHaveLostMarkerOf(long producerId) {
        return unguarded.contains(producerId);
    }

    /** As {@link LogTransactions#lostMarkers}; needs no lock. */
    long lostMarkers() {
        return lostMarkers.get();
    }

    int size() {
        return byId.size();
    }

    /**
     * Validates the batches of one append without changing any state. A mix of duplicates and new batches is refused.
     */
    Verdict check(Iterable<RecordBatch> batches, UnknownProducers unknown) {
        return check(batches, unknown, false);
    }

    /**
     * Like {@link #check}, for the epochs and sequences of transactional batches. An earlier eviction is no reason to
     * refuse them: none happens inside a transaction, and a retry from an earlier transaction has an old number.
     */
    Verdict checkTransactional(Iterable<RecordBatch> batches, UnknownProducers unknown) {
        return check(
                batches, unknown == UnknownProducers.NEW_ONLY ? UnknownProducers.FROM_SEQUENCE_ZERO : unknown, true);
    }

    private Verdict check(Iterable<RecordBatch> batches, UnknownProducers unknown, boolean transactional) {
        Map<Long, Tail> tails = null;
        Verdict.Repeated repeated = null;
        RecordBatch taken = null;
        for (RecordBatch batch : batches) {
            // Only for a batch that follows, since most appends have one.
            tails = taken == null ? null : remember(tails, taken);
            if (batch.isControl() || batch.isTransactional() != transactional) {
                return new Verdict.Refused(
                        ErrorCode.INVALID_RECORD,
                        "this append takes only " + (transactional ? "transactional" : "ordinary") + " data batches");
            }
            Verdict verdict = batch.hasProducerId() ? checkOne(batch, tails, unknown) : Verdict.Take.ALL;
            if (verdict instanceof Verdict.Refused) {
                return verdict;
            }
            if (verdict instanceof Verdict.Repeated again) {
                repeated = repeated == null ? again : new Verdict.Repeated(repeated.firstOffset(), again.lastOffset());
            } else {
                taken = batch;
            }
            if (taken != null && repeated != null) {
                return new Verdict.Refused(
                        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, "an append mixes duplicate batches with new ones");
            }
        }
        return repeated != null ? repeated : Verdict.Take.ALL;
    }

    private static @Nullable Map<Long, Tail> remember(@Nullable Map<Long, Tail> tails, RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return tails;
        }
        Map<Long, Tail> changed = tails == null ? new HashMap<>() : tails;
        changed.put(batch.producerId(), new Tail(batch.producerEpoch(), batch.lastSequence()));
        return changed;
    }

    private Verdict checkOne(RecordBatch batch, @Nullable Map<Long, Tail> tails, UnknownProducers unknown) {
        Tail staged = tails == null ? null : tails.get(batch.producerId());
        if (staged != null) {
            return checkAgainst(batch, staged);
        }
        ProducerState known = byId.get(batch.producerId());
        if (known == null || known.lacksSequenceIn(batch.producerEpoch())) {
            return checkUnknown(batch, unknown);
        }
        ProducerState.Written original = known.find(batch);
        if (original != null) {
            return new Verdict.Repeated(original.firstOffset(), original.lastOffset());
        }
        if (known.hasOpenTransaction() && !batch.isTransactional() && batch.producerEpoch() >= known.epoch()) {
            return refuseWhileOpen(known);
        }
        return checkAgainst(batch, new Tail(known.epoch(), known.lastSequence()));
    }

    static Verdict refuseWhileOpen(ProducerState known) {
        return new Verdict.Refused(
                ErrorCode.INVALID_TXN_STATE,
                "the batch does not belong to the transaction that producer " + known.producerId()
                        + " has open in epoch " + known.epoch() + " since offset "
                        + known.txn().firstOffset());
    }

    private Verdict checkUnknown(RecordBatch batch, UnknownProducers unknown) {
        if (unknown == UnknownProducers.NEW_ONLY && evicted.contains(batch.producerId())) {
            return new Verdict.Refused(
                    ErrorCode.UNKNOWN_PRODUCER_ID,
                    "producer " + batch.producerId()
                            + " was evicted at the broker's limit of producer states; request a new producer id");
        }
        return batch.baseSequence() == 0 || unknown == UnknownProducers.ANY_SEQUENCE
                ? Verdict.Take.ALL
                : new Verdict.Refused(
                        ErrorCode.UNKNOWN_PRODUCER_ID,
                        "producer " + batch.producerId() + " is unknown here and starts at sequence "
                                + batch.baseSequence());
    }

    private static Verdict checkAgainst(RecordBatch batch, Tail tail) {
        if (batch.producerEpoch() < tail.epoch()) {
            return new Verdict.Refused(
                    ErrorCode.INVALID_PRODUCER_EPOCH,
                    "producer " + batch.producerId() + " has epoch " + tail.epoch() + ", not " + batch.producerEpoch());
        }
        int expected = batch.producerEpoch() > tail.epoch() ? 0 : Sequences.next(tail.lastSequence());
        return batch.baseSequence() == expected
                ? Verdict.Take.ALL
                : new Verdict.Refused(
                        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                        "producer " + batch.producerId() + " sent sequence " + batch.baseSequence() + ", expected "
                                + expected);
    }

    /** The log is committed below {@code bound}. */
    void onCommitted(long bound) {
        committedBound = bound;
        unstable.onCommitted(bound);
    }

    /**
     * Records a batch that is in the log at the offsets in its header.
     *
     * @param batch must be complete if it is a control batch
     * @return the transaction that it aborts, if any
     */
    AbortIndex.@Nullable Entry onAppended(RecordBatch batch, long position) {
        if (!batch.hasProducerId()) {
            return null;
        }
        if (batch.isControl()) {
            Optional<TxnMarker> marker = MarkerBatch.in(batch);
            if (marker.isEmpty() && batch.recordCount() == 0) {
                touch(batch).addControl(batch);
            }
            return marker.isPresent() ? onMarker(batch, marker.get()) : null;
        }
        ProducerState state = touch(batch);
        state.add(batch);
        // The cleaner keeps a producer's last batch without its records, perhaps longer than the marker.
        if (batch.isTransactional() && batch.recordCount() > 0 && !state.hasOpenTransaction()) {
            state.txn(state.txn().openAt(batch.baseOffset()));
            unstable.open(new Start(batch.baseOffset(), position));
        }
        return null;
    }

    /** Like {@link #onAppended}, for a marker; only the header of {@code batch} is needed. */
    AbortIndex.@Nullable Entry onMarker(RecordBatch batch, TxnMarker marker) {
        long offset = batch.baseOffset();
        ProducerState state = touch(batch);
        ProducerState.Txn before = state.txn();
        state.addControl(batch);
        state.txn(new ProducerState.Txn(-1, before.lastNumber(), offset, marker.coordinatorEpoch())
                .endedThrough(marker.number()));
        unstable.end(before.firstOffset(), offset);
        if (marker.commit()) {
            return null;
        }
        firstAbortOffset = Math.min(firstAbortOffset, offset);
        AbortedTxn aborted = new AbortedTxn(state.producerId(), before.firstOffset(), offset);
        return before.firstOffset() < 0 ? null : new AbortIndex.Entry(aborted, unstable.firstOpenOffset(offset + 1));
    }

    /**
     * A leader has appended at that offset with a verified number. If that opened a transaction, all earlier ones have ended, even if
     * this log has not seen their markers or has forgotten them.
     */
    void onVerified(long producerId, long firstOffset, long number) {
        ProducerState state = byId.get(producerId);
        if (state != null && state.txn().firstOffset() == firstOffset) {
            state.txn(state.txn().endedThrough(number - 1));
        }
    }

    /**
     * Batches are missing, and an outdated sequence would refuse a producer's next one. Producers without transactions are evicted.
     * The others stay fenced but lose their sequence, and their open transactions end without an outcome.
     */
    void onGap() {
        List<Long> gone = byId.values().stream()
                .filter(state -> !state.hasMarker() && !state.hasOpenTransaction())
                .map(ProducerState::producerId)
                .toList();
        gone.forEach(evicted::add);
        gone.forEach(byId::remove);
        share.set(byId.size());
        byId.values().forEach(ProducerState::onGap);
        unstable.clear();
    }

    /** The state of the batch's producer, which becomes the most recently used. */
    private ProducerState touch(RecordBatch batch) {
        if (batch.isTransactional()) {
            lastTransactionalOffset = batch.lastOffset();
        }
        ProducerState state = byId.remove(batch.producerId());
        if (state == null) {
            state = new ProducerState(batch.producerId(), batch.producerEpoch());
            put(state);
        } else {
            byId.put(state.producerId(), state);
        }
        return state;
    }

    /** Adds the state of a new producer as the most recently used. */
    void put(ProducerState state) {
        if (!share.mayGrowFrom(byId.size())) {
            evictOne();
        }
        byId.put(state.producerId(), state);
        share.set(byId.size());
    }

    private void evictOne() {
        ProducerState victim = nextVictim();
        if (victim == null) {
            return;
        }
        if (isGuarded(victim)) {
            unguarded.add(victim.producerId());
            unguardedSinceMs = NEVER;
            lostMarkers.incrementAndGet();
        }
        byId.remove(victim.producerId());
        evicted.add(victim.producerId());
        share.hit();
    }

    /**
     * The longest-idle producer that is neither pinned nor guarded. If the first {@link #MAX_SPARED} unpinned ones are
     * all guarded, the first of them.
     */
    private @Nullable ProducerState nextVictim() {
        ProducerState firstGuarded = null;
        int spared = 0;
        for (ProducerState state : byId.values()) {
            if (isPinned(state)) {
                continue;
            }
            if (!isGuarded(state)) {
                return state;
            }
            firstGuarded = firstGuarded == null ? state : firstGuarded;
            if (++spared == MAX_SPARED) {
                break;
            }
        }
        return firstGuarded;
    }

    private boolean isPinned(ProducerState state) {
        return state.hasOpenTransaction() || state.txn().markerOffset() >= committedBound;
    }

    private boolean isGuarded(ProducerState state) {
        return state.hasMarker() && !state.wasSilentAt(lastExpiryMs, MARKER_GUARD.toMillis());
    }

    /** Loads a snapshot; call {@link #clear} first. */
    void restore(ProducerSnapshot snapshot) {
        evicted.setTo(snapshot.evicted());
        firstAbortOffset = snapshot.transactions().firstAbortOffset();
        lastTransactionalOffset = snapshot.transactions().lastOffset();
        snapshot.transactions().ended().forEach(unstable::add);
        for (ProducerState state : snapshot.producers()) {
            put(state);
            if (state.hasOpenTransaction()) {
                unstable.open(new Start(state.txn().firstOffset(), UnstableTransactions.NO_POSITION));
            }
        }
    }

    /** A snapshot that shares the live states, so it must be written before they change. */
    ProducerSnapshot snapshot(LogEnd end, int precedingBytes) {
        ProducerSnapshot.Transactions transactions =
                new ProducerSnapshot.Transactions(lastTransactionalOffset, firstAbortOffset, unstable.ended());
        return new ProducerSnapshot(
                end.offset(), end.lastEpoch(), precedingBytes, byId.values(), evicted, transactions);
    }

    /**
     * Forgets batches at or above {@code offset}.
     *
     * @return false if some producer's remaining batches are not known any more, or transactions are affected: rebuild everything from the log
     */
    boolean truncateTo(long offset) {
        if (lastTransactionalOffset >= offset) {
            return false;
        }
        List<Long> gone = new ArrayList<>();
        for (ProducerState state : byId.values()) {
            if (state.truncateTo(offset)) {
                continue;
            }
            if (state.hadMore() || state.hasMarker()) {
                return false;
            }
            gone.add(state.producerId());
        }
        gone.forEach(byId::remove);
        share.set(byId.size());
        return true;
    }

    /**
     * Forgets the producers that have been idle for {@code limit}.
     *
     * @param nowMs monotonic time
     * @return the number of producers forgotten
     */
    int expire(long nowMs, Duration limit) {
        int before = byId.size();
        lastExpiryMs = nowMs;
        byId.values()
                .removeIf(
                        state -> state.hasBeenSilent(nowMs, limit.toMillis()) && !isPinned(state) && !isGuarded(state));
        share.set(byId.size());
        if (unguardedSinceMs == NEVER) {
            unguardedSinceMs = nowMs;
        } else if (nowMs - unguardedSinceMs >= MARKER_GUARD.toMillis()) {
            unguarded.clear();
        }
        if (before > 0 && byId.isEmpty()) {
            // The evicted producers were idle for longer than any of these.
            evicted.clear();
        }
        return before - byId.size();
    }

    /** Forgets the producers that {@code later} has expired or evicted, unless their transaction is open here. */
    void retainKnownTo(ProducerStates later) {
        List<Long> gone = byId.values().stream()
                .filter(state -> !state.hasOpenTransaction() && !later.byId.containsKey(state.producerId()))
                .map(ProducerState::producerId)
                .toList();
        gone.stream().filter(later.evicted::contains).forEach(evicted::add);
        gone.forEach(byId::remove);
        share.set(byId.size());
    }

    /** Readers see no change until {@link UnstableTransactions#publish()}. */
    void clear() {
        unstable.clear();
        firstAbortOffset = Long.MAX_VALUE;
        lastTransactionalOffset = -1;
        committedBound = Long.MAX_VALUE;
        byId.clear();
        evicted.clear();
        share.set(0);
    }

    /** All states, longest-idle first. */
    Collection<ProducerState> all() {
        return byId.values();
    }
}
