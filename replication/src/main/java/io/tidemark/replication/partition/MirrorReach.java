package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.LocalReplicaState.Published;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The positions that a mirror's leader has yet to copy. A consumer that brings one from the source must wait for it: told of an offset out of
 * range or a truncation, it would skip or repeat records (M7). Thread-safe.
 */
final class MirrorReach {
    private final Log log;
    private final ReplicaTier tier;
    private final SafetyRules rules;
    private volatile SourceEnd source = new SourceEnd(-1, -1, Long.MAX_VALUE);

    /** What the link has learned in that leader epoch: where the source has ended one of its epochs. */
    private record SourceEnd(int leaderEpoch, int epoch, long offset) {}

    MirrorReach(Log log, ReplicaTier tier, SafetyRules rules) {
        this.log = log;
        this.tier = tier;
        this.rules = rules;
    }

    void onSourceEpochEnd(int leaderEpoch, int epoch, long offset) {
        source = new SourceEnd(leaderEpoch, epoch, offset);
    }

    /**
     * Whether the position may lie in what the log will get. The source's end is no bound here, since the consumer may have seen a later one.
     * The largest offset stands for a negative one.
     */
    boolean awaits(Published now, ConsumerFetch.Entry entry) {
        LogEnd end = log.end();
        return entry.fetchOffset() > end.offset()
                && entry.fetchOffset() < Long.MAX_VALUE
                && (entry.lastFetchedEpoch() < 0 || entry.lastFetchedEpoch() >= end.lastEpoch())
                && mayGrowTo(now, entry.fetchOffset());
    }

    /** No append reaches its position, so the fetch waits for its whole time. */
    ConsumerRead nothingYet(PartitionView view) {
        return new ConsumerRead.Data(
                ByteBuffer.allocate(0),
                view.highWatermark(),
                tier.logStartOffset(),
                Long.MAX_VALUE,
                view.leaderEpoch(),
                false,
                view.lastStableOffsetFrom(log.startOffset()),
                List.of(),
                0);
    }

    /**
     * An epoch that the log has not ended has no end until the source has named one: a consumer may have read more of it there, or from a
     * later leader here, and a copied epoch does not fence this one. That includes the leader's own epoch, which the source can reach at any time.
     */
    OffsetLookup extend(Published now, int epoch, OffsetLookup inLog) {
        LogEnd end = log.end();
        int leaderEpoch = now.view().leaderEpoch();
        if (epoch < Math.max(0, end.lastEpoch())
                || (epoch == leaderEpoch && !rules.keeps(SafetyRule.OWN_EPOCH_STAYS_OPEN))
                || !mayGrowTo(now, end.offset() + 1)
                || !rules.keeps(SafetyRule.COPIED_EPOCH_STAYS_OPEN)) {
            return inLog;
        }
        SourceEnd known = source;
        boolean hasEnded =
                known.leaderEpoch() == leaderEpoch && known.epoch() == epoch && known.offset() >= end.offset();
        return new OffsetLookup.Found(hasEnded ? known.offset() : Long.MAX_VALUE, leaderEpoch, -1, epoch);
    }

    /** A position that an operator has removed must not wait: its consumer would skip the records that are copied in front of it. */
    private boolean mayGrowTo(Published now, long position) {
        PartitionState state = now.state();
        return state != null
                && state.mirror().isMirror()
                && state.mirror().mode() != MirrorState.Mode.RESETTING
                && (position > state.mirror().removedBelow() || !rules.keeps(SafetyRule.REMOVED_POSITION_FAILS))
                && now.view().servesConsumers()
                && rules.keeps(SafetyRule.POSITION_AWAITS_COPY);
    }
}
