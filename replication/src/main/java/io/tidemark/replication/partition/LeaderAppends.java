package io.tidemark.replication.partition;

import io.tidemark.core.log.AppendResult;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.UnknownProducers;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.partition.LocalReplicaState.Published;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The write side of a leader: checks role, epoch and min-ISR gate against what is published, then appends. Takes no lock; the log refuses
 * the appends of a role that has ended.
 */
final class LeaderAppends {
    private final Log log;
    private final SafetyRules rules;
    private final LogReads reads;
    private final ReplicaTier tier;
    private final int localBrokerId;
    private final Supplier<Published> published;
    private final IntFunction<Advance> onAppended;

    /** @param onAppended moves the high watermark after an append in that leader epoch */
    LeaderAppends(
            Log log,
            LogReads reads,
            ReplicaTier tier,
            int localBrokerId,
            Supplier<Published> published,
            IntFunction<Advance> onAppended,
            SafetyRules rules) {
        this.rules = rules;
        this.log = log;
        this.reads = reads;
        this.tier = tier;
        this.localBrokerId = localBrokerId;
        this.published = published;
        this.onAppended = onAppended;
    }

    /** See {@link Partition#appendAsLeader}. */
    LeaderAppend ordinary(ByteBuffer batches, int clientLeaderEpoch, Acks acks, UnknownProducers unknown) {
        return append(batches, clientLeaderEpoch, acks, epoch -> log.appendAsLeader(batches, epoch, unknown));
    }

    /** See {@link Partition#appendTransactional}. */
    LeaderAppend transactional(
            ByteBuffer batches,
            int clientLeaderEpoch,
            TxnProtocol protocol,
            long number,
            long lostMarkers,
            UnknownProducers ofV1) {
        UnknownProducers unknown = protocol == TxnProtocol.V1 ? ofV1 : UnknownProducers.FROM_SEQUENCE_ZERO;
        LeaderAppend outcome = append(
                batches,
                clientLeaderEpoch,
                Acks.ALL,
                epoch -> log.transactions().append(batches, epoch, unknown, number, lostMarkers));
        if (protocol == TxnProtocol.V1) {
            return outcome;
        }
        // The batch has overtaken the first one of its transaction, and the client must send both again.
        return outcome instanceof LeaderAppend.Refused refused && refused.error() == ErrorCode.UNKNOWN_PRODUCER_ID
                ? refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, refused.message(), published.get())
                : outcome;
    }

    /** @param write appends a marker in that leader epoch */
    LeaderAppend marker(IntFunction<AppendResult> write) {
        Published now = published.get();
        LeaderAppend refusal = refusal(now, Fencing.ANY_EPOCH, Acks.ALL);
        if (refusal != null) {
            return refusal;
        }
        try {
            return outcome(write.apply(now.view().leaderEpoch()), now, -1);
        } catch (LogClosedException e) {
            return closed(e);
        }
    }

    /** See {@link MirrorEvents#append}. */
    LeaderAppend copied(ByteBuffer batches, int leaderEpoch) {
        Published now = published.get();
        PartitionState state = now.state();
        if (!now.view().leadsIn(leaderEpoch) || state == null || state.mirror().mode() != MirrorState.Mode.COPYING) {
            ErrorCode error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            return refused(error, Fencing.message(error, log.partition()), now);
        }
        try {
            return outcome(log.appendAsFollower(batches, leaderEpoch), now, -1);
        } catch (LogClosedException e) {
            return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, e.toString(), now);
        }
    }

    private LeaderAppend append(ByteBuffer batches, int clientLeaderEpoch, Acks acks, IntFunction<AppendResult> write) {
        Published now = published.get();
        LeaderAppend refusal = refusal(now, clientLeaderEpoch, acks);
        if (refusal != null) {
            return refusal;
        }
        if (mayMisjudgeSequences(now)
                && RecordBatch.at(batches, batches.position()).producerId() >= 0) {
            return refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "the leader of " + log.partition() + " is corrupt, and hands over to another replica",
                    now);
        }
        AppendResult result;
        try {
            result = write.apply(now.view().leaderEpoch());
        } catch (LogClosedException e) {
            return closed(e);
        }
        long appendTimeMs = result instanceof AppendResult.Duplicate same
                ? reads.originalAppendTimeMs(batches, same.firstOffset())
                : LogReads.appendTimeMs(batches);
        return outcome(result, now, appendTimeMs);
    }

    /**
     * A load or a truncation rebuilds the producer states from headers that may be wrong or unreadable, so this leader might write a retry twice or refuse the
     * next batch for good. Producers wait for its successor, if it can have one.
     */
    private boolean mayMisjudgeSequences(Published now) {
        PartitionState state = now.state();
        return now.wasElectedCorrupt()
                && state != null
                && state.isr().size() > 1
                && log.damage().isPresent();
    }

    private @Nullable LeaderAppend refusal(Published now, int clientLeaderEpoch, Acks acks) {
        ErrorCode error = Fencing.client(now.view(), now.idleError(), clientLeaderEpoch);
        if (error == ErrorCode.NONE && !now.mode().takesWrites() && rules.keeps(SafetyRule.MIRROR_REFUSES_WRITES)) {
            // Every client retries this code, so a producer that is pointed here early waits for the cut-over (M2).
            return refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    log.partition() + " is a mirror, and takes no writes until it is promoted",
                    now);
        }
        if (error == ErrorCode.NONE
                && acks == Acks.ALL
                && !now.view().gateOpen()
                && rules.keeps(SafetyRule.APPEND_NEEDS_MIN_ISR)) {
            error = ErrorCode.NOT_ENOUGH_REPLICAS;
        }
        return error == ErrorCode.NONE ? null : refused(error, Fencing.message(error, log.partition()), now);
    }

    private LeaderAppend outcome(AppendResult result, Published before, long appendTimeMs) {
        int leaderEpoch = before.view().leaderEpoch();
        if (result instanceof AppendResult.Refused refused) {
            // A fenced append means that the role ended between the check and the write.
            return refused.error() == ErrorCode.FENCED_LEADER_EPOCH
                    ? refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, refused.message(), published.get())
                    : refused(refused.error(), refused.message(), before);
        }
        AppendResult.Appended appended = result instanceof AppendResult.Duplicate same
                ? new AppendResult.Appended(same.firstOffset(), same.lastOffset(), same.end())
                : (AppendResult.Appended) result;
        Advance advance = onAppended.apply(leaderEpoch);
        return new LeaderAppend.Appended(
                appended.firstOffset(),
                appended.lastOffset(),
                leaderEpoch,
                appended.end(),
                tier.logStartOffset(),
                advance,
                appendTimeMs);
    }

    /** A log is closed only after its replica was stopped, and the stop has set the error. */
    private LeaderAppend closed(LogClosedException e) {
        Published now = published.get();
        return refused(now.idleError(), e.toString(), now);
    }

    private LeaderAppend refused(ErrorCode error, String message, Published state) {
        PartitionView view = state.view();
        int otherLeader = view.leader() == localBrokerId ? PartitionState.NO_LEADER : view.leader();
        return new LeaderAppend.Refused(error, message, otherLeader, view.leaderEpoch());
    }
}
