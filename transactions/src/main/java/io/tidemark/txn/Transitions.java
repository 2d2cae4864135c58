package io.tidemark.txn;

import static io.tidemark.model.ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.model.ErrorCode.INVALID_PRODUCER_EPOCH;
import static io.tidemark.model.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.model.ErrorCode.INVALID_TXN_STATE;
import static io.tidemark.model.ErrorCode.POLICY_VIOLATION;
import static io.tidemark.model.ErrorCode.PRODUCER_FENCED;

import io.tidemark.groups.MemoryLevel;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TxnProtocol;
import io.tidemark.model.TxnState;
import io.tidemark.txn.StoredTxn.Cause;
import io.tidemark.txn.StoredTxn.Outcome;
import io.tidemark.txn.TxnRequest.Add;
import io.tidemark.txn.TxnRequest.End;
import io.tidemark.txn.TxnRequest.Init;
import io.tidemark.txn.TxnRequest.Verify;
import io.tidemark.txn.TxnResponse.Added;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.txn.TxnResponse.Granted;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The protocol between a producer and its coordinator: what one request does to the state of its transactional id.
 *
 * @param freeHeapBytes may be negative
 * @param isOfLongSeries whether the id is new, and the shard has many idle ones like it
 * @param isInherited whether the id has the producer id with which the shard loaded it
 * @param newProducerId a fresh producer id that the request may use
 */
record Transitions(
        TxnShard.Environment environment,
        long wallMs,
        long freeHeapBytes,
        boolean isOfLongSeries,
        boolean isInherited,
        OptionalLong newProducerId) {
    /** The most partitions that a transaction may have and still use the memory reserved for existing ids. */
    static final int SMALL_TRANSACTION = 1_000;

    private static final Step WAIT = new Step(null, null);

    /**
     * @param next null if the state stays
     * @param response null if the request must be tried again: when the prepared transaction is complete, or else with a new producer id
     */
    record Step(@Nullable StoredTxn next, @Nullable TxnResponse response) {
        boolean lacksMemory() {
            return response instanceof Failed failed && failed.error() == COORDINATOR_LOAD_IN_PROGRESS;
        }
    }

    Step apply(TxnRequest request, @Nullable StoredTxn txn) {
        if (request instanceof Init init) {
            return txn == null ? create(init) : init(init, txn);
        } else if (txn == null) {
            return fail(
                    INVALID_PRODUCER_ID_MAPPING,
                    "the transactional id has expired or was evicted, or was never initialized");
        } else if (request instanceof Add add) {
            return add(add, txn);
        }
        return request instanceof Verify verify ? verify(verify, txn) : end((End) request, txn);
    }

    private Step create(Init request) {
        if (reaches(isOfLongSeries ? MemoryLevel.VERY_HIGH : MemoryLevel.RESERVE, 0)) {
            return lackOfMemory("a new transactional id");
        }
        ProducerIdAndEpoch next = fresh((short) 0);
        if (next == null) {
            return WAIT;
        }
        ProducerIdAndEpoch expired = request.current();
        List<Outcome> history =
                expired == null ? List.of() : List.of(new Outcome(expired, Cause.REINITIALIZED, false, next));
        return new Step(
                new StoredTxn(
                        next, TxnState.EMPTY, 0, request.timeoutMs(), wallMs, Collections.emptySortedSet(), history),
                new Granted(next));
    }

    private Step init(Init request, StoredTxn txn) {
        ProducerIdAndEpoch sender = request.current();
        if (sender != null && !txn.isHeldBy(sender)) {
            Outcome outcome = txn.latestOutcome(sender);
            if (outcome != null && outcome.cause() == Cause.REINITIALIZED) {
                return respond(new Granted(outcome.successor()));
            } else if (outcome == null || outcome.cause() == Cause.FENCED || txn.state() == TxnState.ONGOING) {
                return fenced();
            }
        }
        if (txn.state() == TxnState.ONGOING) {
            return new Step(txn.aborted(sender == null ? Cause.FENCED : Cause.INTERRUPTED), null);
        }
        ProducerIdAndEpoch next = isInherited && !txn.isExhausted() ? renewed(txn) : successor(txn);
        return txn.isPrepared() || next == null
                ? WAIT
                : new Step(txn.initialized(next, sender, request.timeoutMs(), wallMs), new Granted(next));
    }

    private Step add(Add request, StoredTxn txn) {
        if (!txn.isHeldBy(request.producer())) {
            return replaced(request.producer(), txn, request.protocol() == TxnProtocol.V2);
        } else if (txn.isPrepared()) {
            return WAIT;
        } else if (txn.state() == TxnState.ONGOING && txn.partitions().containsAll(request.partitions())) {
            return respond(new Added(txn.number()));
        } else if (!request.partitions().stream().allMatch(environment.exists())) {
            return fail(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the coordinator does not know one of the partitions");
        }
        StoredTxn next = txn.adding(request.partitions(), wallMs);
        if (next.partitions().size() > TxnSettings.MAX_PARTITIONS) {
            return fail(
                    POLICY_VIOLATION, "a transaction may have at most " + TxnSettings.MAX_PARTITIONS + " partitions");
        } else if (next.maxRecordBytes() > environment.maxRecordBytes()) {
            return fail(
                    POLICY_VIOLATION,
                    "the transaction's list of partitions exceeds max.message.bytes of the transaction topic");
        } else if (reaches(
                next.partitions().size() > SMALL_TRANSACTION ? MemoryLevel.RESERVE : MemoryLevel.FULL,
                StoredTxn.heapBytes(next.partitions()) - StoredTxn.heapBytes(txn.partitions()))) {
            return lackOfMemory("the transaction's partitions");
        }
        return new Step(next, new Added(next.number()));
    }

    private static Step verify(Verify request, StoredTxn txn) {
        if (!txn.isHeldBy(request.producer())) {
            return replaced(request.producer(), txn, true);
        }
        return txn.state() == TxnState.ONGOING && txn.partitions().containsAll(request.partitions())
                ? respond(new Added(txn.number()))
                : fail(INVALID_TXN_STATE, "the partition is not part of an ongoing transaction");
    }

    private Step end(End request, StoredTxn txn) {
        ProducerIdAndEpoch sender = request.producer();
        if (txn.state() == TxnState.ONGOING
                && (txn.isHeldBy(sender) || !environment.rules().keeps(SafetyRule.END_CHECKS_EPOCH))) {
            return prepare(request, txn.producer(), txn);
        }
        Outcome latest = txn.latestOutcome(sender);
        boolean isInterrupted = latest != null && latest.cause() == Cause.INTERRUPTED;
        if (request.protocol() == TxnProtocol.V1 || !(txn.isHeldBy(sender) || isInterrupted)) {
            return repeatedEnd(request, txn);
        } else if (request.commit()) {
            return isInterrupted
                    ? respond(Failed.TIMED_OUT_COMMIT)
                    : fail(INVALID_TXN_STATE, "the producer has no open transaction");
        }
        // One of the producer's writes may still be in flight, so the new epoch fences it.
        return txn.isPrepared() ? WAIT : prepare(request, sender, txn);
    }

    private Step prepare(End request, ProducerIdAndEpoch ending, StoredTxn txn) {
        ProducerIdAndEpoch next = request.protocol() == TxnProtocol.V2 ? successor(txn) : ending;
        return next == null
                ? WAIT
                : new Step(
                        txn.prepared(next, new Outcome(ending, Cause.ENDED, request.commit(), next)),
                        new Granted(next));
    }

    /** Handles an End that has no transaction to decide. A commit fails only if no copy of it can have succeeded. */
    private static Step repeatedEnd(End request, StoredTxn txn) {
        ProducerIdAndEpoch sender = request.producer();
        Outcome outcome = txn.outcomeOf(sender);
        boolean hasEnded = outcome != null && outcome.cause() == Cause.ENDED;
        if (outcome != null && outcome.committed() == request.commit() && (request.commit() || hasEnded)) {
            return respond(new Granted(request.protocol() == TxnProtocol.V2 ? outcome.successor() : sender));
        } else if (hasEnded) {
            return fail(
                    INVALID_TXN_STATE,
                    request.commit() ? "the transaction was aborted" : "the transaction was committed");
        } else if (txn.isHeldBy(sender)) {
            return fail(INVALID_TXN_STATE, "the producer has no open transaction");
        } else if (outcome == null && request.commit() && isEarlier(sender, txn)) {
            return respond(Failed.FORGOTTEN_COMMIT);
        }
        return replaced(sender, txn, false);
    }

    private static boolean isEarlier(ProducerIdAndEpoch sender, StoredTxn txn) {
        return sender.epoch() < txn.producer().epoch()
                || (sender.id() != txn.producer().id() && txn.hasUsed(sender.id()));
    }

    /**
     * The error for a producer that no longer holds the id.
     *
     * @param isWrite whether a leader is asking on behalf of a batch. That may give INVALID_PRODUCER_EPOCH, the only
     *     one of these errors from which the producer can recover
     */
    private static Step replaced(ProducerIdAndEpoch sender, StoredTxn txn, boolean isWrite) {
        Outcome latest = txn.latestOutcome(sender);
        if (latest != null && latest.cause() != Cause.FENCED) {
            return fail(
                    isWrite ? INVALID_PRODUCER_EPOCH : PRODUCER_FENCED,
                    latest.cause() == Cause.INTERRUPTED
                            ? "the transaction timed out, and was aborted"
                            : "the producer has been given a newer epoch");
        }
        return txn.hasUsed(sender.id())
                ? fenced()
                : fail(INVALID_PRODUCER_ID_MAPPING, "the transactional id has another producer id");
    }

    /** The id's next producer id and epoch; null if that needs a new producer id and there is none. */
    private @Nullable ProducerIdAndEpoch successor(StoredTxn txn) {
        return txn.isExhausted() ? fresh((short) 0) : txn.raised();
    }

    /**
     * The next epoch, under a new producer id. The loaded log may have lost its last records in a power loss or an unclean election,
     * so partitions may know later epochs of the old id. They would refuse the new producer's batches, or drop them as duplicates.
     */
    private @Nullable ProducerIdAndEpoch renewed(StoredTxn txn) {
        return fresh(txn.raised().epoch());
    }

    private @Nullable ProducerIdAndEpoch fresh(short epoch) {
        return newProducerId.isEmpty() ? null : new ProducerIdAndEpoch(newProducerId.getAsLong(), epoch);
    }

    private boolean reaches(MemoryLevel level, long growth) {
        return level.isReached(freeHeapBytes - growth, environment.settings().maxHeapBytes());
    }

    /** There is room once transactions end or ids have been idle for long enough. Clients retry this code at the same coordinator. */
    private static Step lackOfMemory(String what) {
        return fail(
                COORDINATOR_LOAD_IN_PROGRESS,
                "the coordinator has no room for " + what + " now (transaction.memory.max.bytes)");
    }

    private static Step fenced() {
        return fail(
                PRODUCER_FENCED,
                "another producer has taken over the transactional id, or an operator aborted the transaction");
    }

    private static Step fail(ErrorCode error, String message) {
        return respond(new Failed(error, message));
    }

    private static Step respond(TxnResponse response) {
        return new Step(null, response);
    }
}
