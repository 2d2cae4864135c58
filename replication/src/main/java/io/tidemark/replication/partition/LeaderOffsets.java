package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.internal.tier.TierRange;
import java.util.Optional;

/** The offsets that a leader with this view gives to consumers. Reads no file. */
record LeaderOffsets(Log log, ReplicaTier tier, PartitionView view, LeaderMode mode) {
    /** @param epochStartOffset where the leader's epoch begins */
    OffsetLookup lookup(OffsetLookup.Which which, long epochStartOffset) {
        boolean isEndKnown = view.highWatermark() >= epochStartOffset;
        return switch (which) {
            case LATEST -> isEndKnown ? end(view.highWatermark(), epochStartOffset) : notAvailable();
            case LAST_STABLE ->
                isEndKnown ? end(view.lastStableOffsetFrom(log.startOffset()), epochStartOffset) : notAvailable();
            case LOCAL_START -> at(log.startOffset());
            case EARLIEST -> tier.knowsWholeLog() ? at(tier.logStartOffset()) : notAvailable();
            case LAST_TIERED ->
                ofTier(tier.range().filter(TierRange::hasRecords).map(range -> range.endOffset() - 1));
            case TIER_END -> ofTier(tier.range().map(range -> Math.max(range.endOffset(), tier.logStartOffset())));
        };
    }

    OffsetLookup endOfEpoch(int epoch) {
        if (tier.hidesEndOf(epoch)) {
            return notAvailable();
        }
        int current = view.leaderEpoch();
        return tier.epochs()
                .endOf(epoch)
                .filter(end -> epoch <= current)
                .map(end -> new OffsetLookup.Found(end.endOffset(), current, -1, end.epoch()))
                .orElseGet(() -> mode.hasCopies() && epoch >= 0 && epoch <= current
                        // Its log has no epoch while it is empty. Told of no end, a consumer would reset its position.
                        ? new OffsetLookup.Found(log.end().offset(), current, -1, epoch)
                        : new OffsetLookup.Found(-1, current));
    }

    private OffsetLookup ofTier(Optional<Long> offset) {
        return tier.isUnopened()
                ? notAvailable()
                : offset.map(this::at).orElseGet(() -> new OffsetLookup.Found(-1, view.leaderEpoch()));
    }

    private OffsetLookup at(long offset) {
        return new OffsetLookup.Found(
                offset, view.leaderEpoch(), -1, tier.epochs().epochAt(offset));
    }

    /** A copied batch is of a lower epoch than its leader's, so a client that began in the leader's would see its epoch fall. */
    private OffsetLookup end(long offset, long epochStartOffset) {
        boolean mayFall = mode.mayPrecedeLowerEpoch(offset, epochStartOffset);
        return new OffsetLookup.Found(
                offset, view.leaderEpoch(), -1, mayFall ? tier.epochs().epochAt(offset - 1) : view.leaderEpoch());
    }

    private OffsetLookup notAvailable() {
        return new OffsetLookup.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, PartitionState.NO_LEADER, view.leaderEpoch());
    }
}
