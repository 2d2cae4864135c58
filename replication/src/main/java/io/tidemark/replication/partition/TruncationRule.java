package io.tidemark.replication.partition;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.MirrorState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.OptionalLong;

/**
 * Decides where a follower truncates its log. Pure.
 *
 * <p>{@link TruncationMode#LEADER_EPOCH}: except for {@link #onReturn}, nothing is truncated before the leader responds. The leader names its largest
 * epoch at or below the follower's last one, and that epoch's end offset. The follower truncates to that offset, or to
 * its own end of that epoch if that is lower, and fetches again until both agree (I3, KAFKA-6361).
 *
 * <p>{@link TruncationMode#HIGH_WATERMARK}: a new follower truncates to its last checkpointed high watermark. That lags
 * behind what was committed, so acknowledged records are lost (I1); the mode exists to demonstrate this. The leader's
 * responses are then handled as in the other mode.
 */
final class TruncationRule {
    private final TruncationMode mode;
    private final SafetyRules rules;

    TruncationRule(TruncationMode mode, SafetyRules rules) {
        this.mode = mode;
        this.rules = rules;
    }

    /** With every safety rule. */
    TruncationRule(TruncationMode mode) {
        this(mode, SafetyRules.ALL);
    }

    /** The offset to truncate to on becoming a follower; empty for no truncation. */
    OptionalLong onBecomeFollower(long checkpointedHighWatermark) {
        return mode == TruncationMode.HIGH_WATERMARK
                ? OptionalLong.of(checkpointedHighWatermark)
                : OptionalLong.empty();
    }

    /** The same for a replica that is neither in sync nor eligible, and so may have missed whole terms: see {@link EarlierTails}. */
    OptionalLong onReturn(MirrorState mirror, LogEnd end, long highWatermark) {
        return EarlierTails.mayEndInOne(mirror, end.lastEpoch()) && highWatermark < end.offset()
                ? OptionalLong.of(highWatermark)
                : OptionalLong.empty();
    }

    /**
     * The offset to truncate to after the leader reported a divergence.
     *
     * @param highWatermark this replica's; used only when EPOCH_WALK is waived (I3)
     */
    long onDiverging(EpochEnd leaderEnd, LeaderEpochs own, long highWatermark) {
        boolean walks = rules.keeps(SafetyRule.EPOCH_WALK) || leaderEnd.epoch() == own.latest();
        long cut = onDiverging(leaderEnd, own);
        boolean falls = !walks
                && own.endOf(own.latest())
                        .filter(end -> highWatermark < end.endOffset())
                        .isPresent();
        return falls ? highWatermark : cut;
    }

    /** Where the logs may still agree: the lower of the leader's and this log's end offset for the leader's epoch. */
    long onDiverging(EpochEnd leaderEnd, LeaderEpochs own) {
        long ownEnd = own.endOf(leaderEnd.epoch()).map(EpochEnd::endOffset).orElse(leaderEnd.endOffset());
        return Math.min(leaderEnd.endOffset(), ownEnd);
    }
}
