package io.tidemark.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All that is stored of a transactional id: the value of its one record.
 *
 * @param producer the newest epoch; no producer is granted {@link Short#MAX_VALUE}, so that an abort can always raise it
 * @param number of the open transaction, or else of the last one; 0 if the producer id has had none
 * @param sinceMs since 1970: the start of the open transaction, or else the last change
 * @param partitions of the open transaction
 * @param history oldest first; it decides the responses to repeated requests and to replaced producers
 */
public record StoredTxn(
        ProducerIdAndEpoch producer,
        TxnState state,
        long number,
        int timeoutMs,
        long sinceMs,
        SortedSet<TopicPartition> partitions,
        List<Outcome> history) {
    /** An upper bound of a batch with one record that has no partitions. */
    public static final int BASE_RECORD_BYTES = 4608;

    static final int MAX_HISTORY = 16;

    /** Why an epoch was replaced or, in version 1, why it has no open transaction. */
    public enum Cause {
        /** The producer ended a transaction. */
        ENDED,
        /** The producer asked for a new epoch (KIP-360). */
        REINITIALIZED,
        /** The coordinator aborted the transaction, after its timeout or for the producer's own Init. The producer may recover. */
        INTERRUPTED,
        /** Another producer took over, or an operator aborted the transaction. */
        FENCED
    }

    /**
     * What last happened to an epoch.
     *
     * @param committed whether its last transaction did
     * @param successor what its producer was granted; else the same epoch
     */
    public record Outcome(ProducerIdAndEpoch producer, Cause cause, boolean committed, ProducerIdAndEpoch successor) {}

    /** @throws IllegalArgumentException if a decided transaction has no outcome */
    public StoredTxn {
        if (state.isOpen() && state != TxnState.ONGOING && history.isEmpty()) {
            throw new IllegalArgumentException("a decided transaction has no outcome");
        }
        partitions = Collections.unmodifiableSortedSet(partitions);
        history = List.copyOf(history);
    }

    /** An estimate, with the id and its map entries and timers. */
    public long heapBytes(String id) {
        return 512 + 2L * id.length() + 80L * history.size() + heapBytes(partitions);
    }

    /** With the second set of entries that tracks the markers. */
    static long heapBytes(SortedSet<TopicPartition> partitions) {
        return partitions.stream()
                .mapToLong(each -> 160 + each.topic().length())
                .sum();
    }

    /** An upper bound of a batch with this record or any later one of its transaction, under the longest id. */
    public long maxRecordBytes() {
        return BASE_RECORD_BYTES
                + partitions.stream()
                        .mapToLong(each -> 16 + each.topic().length())
                        .sum();
    }

    /** Whether the transaction is decided, and not yet complete. */
    boolean isPrepared() {
        return state.isOpen() && state != TxnState.ONGOING;
    }

    /** Whether the last change was an abort that fenced the producer. */
    boolean isFenced() {
        return (state == TxnState.PREPARE_ABORT || state == TxnState.COMPLETE_ABORT)
                && !history.isEmpty()
                && history.getLast().cause() == Cause.FENCED;
    }

    boolean isHeldBy(ProducerIdAndEpoch sender) {
        return producer.equals(sender) && sender.epoch() < Short.MAX_VALUE;
    }

    /** Whether that is the producer id, or was within the history. */
    boolean hasUsed(long producerId) {
        return producer.id() == producerId
                || history.stream().anyMatch(each -> each.producer().id() == producerId);
    }

    /** Whether the next grant needs a new producer id. */
    boolean isExhausted() {
        return producer.epoch() >= Short.MAX_VALUE - 1;
    }

    ProducerIdAndEpoch raised() {
        return new ProducerIdAndEpoch(producer.id(), (short) (producer.epoch() + 1));
    }

    /** The markers of a transaction whose end exhausted the epochs belong to the old producer id (KAFKA-18660). */
    ProducerIdAndEpoch markerProducer() {
        long id = history.getLast().producer().id();
        return id == producer.id() ? producer : new ProducerIdAndEpoch(id, Short.MAX_VALUE);
    }

    @Nullable
    Outcome outcomeOf(ProducerIdAndEpoch sender) {
        return history.stream()
                .filter(each -> each.producer().equals(sender))
                .reduce((older, newer) -> newer)
                .orElse(null);
    }

    /** The sender's outcome, unless another has followed it. */
    @Nullable
    Outcome latestOutcome(ProducerIdAndEpoch sender) {
        Outcome last = history.isEmpty() ? null : history.getLast();
        return last != null && last.producer().equals(sender) ? last : null;
    }

    /** Adds partitions, to a new transaction if none is ongoing. */
    StoredTxn adding(SortedSet<TopicPartition> more, long wallMs) {
        SortedSet<TopicPartition> all = new TreeSet<>(partitions);
        all.addAll(more);
        if (state == TxnState.ONGOING) {
            return new StoredTxn(producer, state, number, timeoutMs, sinceMs, all, history);
        }
        // In version 1 the epoch stays, and its next End is about the new transaction.
        List<Outcome> earlier = latestOutcome(producer) == null ? history : history.subList(0, history.size() - 1);
        return new StoredTxn(producer, TxnState.ONGOING, number + 1, timeoutMs, wallMs, all, earlier);
    }

    /** Decides the ongoing transaction, or else an empty one. */
    StoredTxn prepared(ProducerIdAndEpoch next, Outcome outcome) {
        return new StoredTxn(
                next,
                outcome.committed() ? TxnState.PREPARE_COMMIT : TxnState.PREPARE_ABORT,
                state == TxnState.ONGOING ? number : number + 1,
                timeoutMs,
                sinceMs,
                partitions,
                historyWith(outcome));
    }

    /** Aborts the ongoing transaction without its producer. Needs no new producer id, even in the last epoch (KAFKA-19367). */
    StoredTxn aborted(Cause cause) {
        return prepared(raised(), new Outcome(producer, cause, false, producer));
    }

    StoredTxn completed(long wallMs) {
        return new StoredTxn(
                producer,
                state == TxnState.PREPARE_COMMIT ? TxnState.COMPLETE_COMMIT : TxnState.COMPLETE_ABORT,
                markerProducer().equals(producer) ? number : 0,
                timeoutMs,
                wallMs,
                Collections.emptySortedSet(),
                history);
    }

    /** @param recovering the producer that asked for the new epoch; null if a new one did */
    StoredTxn initialized(
            ProducerIdAndEpoch next, @Nullable ProducerIdAndEpoch recovering, int newTimeoutMs, long wallMs) {
        Outcome before = latestOutcome(recovering == null ? producer : recovering);
        boolean committed = before != null && before.committed();
        return new StoredTxn(
                next,
                TxnState.EMPTY,
                next.id() == producer.id() ? number : 0,
                newTimeoutMs,
                wallMs,
                Collections.emptySortedSet(),
                historyWith(
                        recovering == null
                                ? new Outcome(producer, Cause.FENCED, committed, producer)
                                : new Outcome(recovering, Cause.REINITIALIZED, committed, next)));
    }

    StoredTxn withoutOldestOutcome() {
        return new StoredTxn(
                producer, state, number, timeoutMs, sinceMs, partitions, history.subList(1, history.size()));
    }

    /** A producer that ends a transaction has had the response to its previous End, so a run of ends takes one entry. */
    private List<Outcome> historyWith(Outcome next) {
        List<Outcome> all = new ArrayList<>(history);
        Outcome last = all.isEmpty() ? null : all.getLast();
        if (last != null
                && (last.producer().equals(next.producer())
                        || (last.cause() == Cause.ENDED
                                && next.cause() == Cause.ENDED
                                && last.producer().id() == next.producer().id()))) {
            all.removeLast();
        }
        all.add(next);
        return all.subList(Math.max(0, all.size() - MAX_HISTORY), all.size());
    }
}
