package io.tidemark.tiering.write;

import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TierState;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.tiering.format.Manifest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the controller record what later leaders must know without the bucket: that the tier has had parts, and a log start that no manifest
 * takes. Such a start deletes local records only when it comes back in the partition's state (R5).
 */
final class Recorder {
    private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);

    /** A manifest has so many ticks to take a start. While the store works, ZooKeeper therefore sees none. */
    private static final int MANIFEST_TICKS = 8;

    private final Writers writers;
    private final Partition partition;
    private final TierTerm term;
    private TierState applied = TierState.NONE;
    private boolean hasFoundParts;
    private long overdueStart;
    private long confirmedStart;
    private long settledNs;

    Recorder(Writers writers, Partition partition, TierTerm term, long nowNs) {
        this.writers = writers;
        this.partition = partition;
        this.term = term;
        this.settledNs = nowNs;
    }

    /** The log start that the partition's state has. */
    long startOffset() {
        return applied.startOffset();
    }

    /** Whether every later leader will know that there were parts, or the controller is too old to record it. */
    boolean mayRelyOnParts(long nowNs) {
        return applied.hasHadParts()
                || writers.hasOldController(nowNs)
                || !writers.environment.rules().keeps(SafetyRule.PARTS_ARE_RECORDED_FIRST);
    }

    /** The tier has parts, though the replica has not opened it yet. */
    void onPartsFound() {
        hasFoundParts = true;
    }

    /**
     * @param tier null until it is open
     * @param retentionStart as {@link RetentionCheck#startOffset}
     */
    void tick(@Nullable Manifest tier, long retentionStart, long nowNs) {
        partition
                .state()
                .filter(state -> state.leaderEpoch() == term.leaderEpoch())
                .map(PartitionState::tier)
                .ifPresent(this::apply);
        if (tier != null) {
            closeGap(tier);
        }
        // Read before the view, whose open gate then covers it. With a closed one, an eligible replica may end below it
        // (R4).
        long wanted = Math.max(partition.tier().nextStartOffset(), retentionStart);
        PartitionView view = partition.view();
        boolean isGateOpen = view.leadsIn(term.leaderEpoch()) && view.gateOpen();
        long start = Math.min(wanted, isGateOpen ? Long.MAX_VALUE : tier == null ? 0 : tier.endOffset());
        confirmedStart = tier == null ? 0 : tier.startOffset();
        // Below the local start there is no disk to free, and no gap to explain.
        if (start <= Math.max(confirmedStart, applied.startOffset())
                || start < partition.log().startOffset()
                || start > view.highWatermark()) {
            settledNs = nowNs;
        }
        overdueStart = nowNs - settledNs >= writers.ticksNs(MANIFEST_TICKS) ? start : 0;
        if (overdueStart > 0 && !writers.environment.rules().keeps(SafetyRule.START_IS_RECORDED_FIRST)) {
            apply(applied.withReported(overdueStart, false));
        }
    }

    /** Empty if the partition's state has all. */
    Optional<TierReport> report() {
        boolean hasHadParts = hasFoundParts
                || partition.tier().hasHadParts()
                || partition.tier().range().filter(range -> range.hasRecords()).isPresent();
        return overdueStart > 0 || (hasHadParts && !applied.hasHadParts())
                ? Optional.of(new TierReport(
                        partition.topicId(),
                        partition.partition(),
                        term.leaderEpoch(),
                        Math.max(overdueStart, confirmedStart),
                        hasHadParts))
                : Optional.empty();
    }

    /**
     * Starts the log above a gap behind the tier end, if this replica has deleted those records and not evicted them. Parts of an earlier
     * generation are history that an operator has brought back, and go only with a trim.
     */
    private void closeGap(Manifest tier) {
        long localStart = partition.log().startOffset();
        if (localStart > Math.max(tier.endOffset(), partition.tier().logStartOffset())
                && localStart <= partition.log().deletions().deletedBound().offset()
                && tier.extents().stream().allMatch(each -> each.name().writer().generation() == term.generation())) {
            LOG.info(
                    "{} starts at offset {}: its tier ends at {}, and this replica has deleted the records in between",
                    partition.partition(),
                    localStart,
                    tier.endOffset());
            partition.tierEvents().onDeletedBelow(term, localStart);
            writers.environment.replicas().signals().startMoved(partition.partition());
        }
    }

    private void apply(TierState state) {
        long logStart = partition.tier().logStartOffset();
        long localStart = partition.log().startOffset();
        if (state.equals(applied) && localStart >= state.startOffset()) {
            return;
        }
        applied = state;
        partition.tierEvents().onRecorded(term, state);
        if (partition.log().startOffset() > localStart || partition.tier().logStartOffset() > logStart) {
            writers.environment.replicas().signals().startMoved(partition.partition());
        }
    }
}
