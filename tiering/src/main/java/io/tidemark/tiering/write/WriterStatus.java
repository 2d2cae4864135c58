package io.tidemark.tiering.write;

import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.partition.Partition;
import io.tidemark.tiering.TierStatus;
import io.tidemark.tiering.TierStatus.State;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a {@link TierWriter} tells an operator: its state, and the remedy if it is stuck. */
final class WriterStatus {
    private final Partition partition;
    private final TierKeys keys;
    private final UploadLag lag;

    WriterStatus(Partition partition, TierKeys keys, UploadLag lag) {
        this.partition = partition;
        this.keys = keys;
        this.lag = lag;
    }

    /** @param isWaiting the replica does not lead before the tier is open */
    TierStatus describe(@Nullable Problem problem, boolean isWaiting, long nowNs) {
        TierRange range = partition.tier().range().orElse(null);
        State usual = range != null ? State.OPEN : isWaiting ? State.WAITING : State.OPENING;
        State state = problem == null || problem.state() == null ? usual : problem.state();
        String reason = problem == null ? "" : problem.reason();
        return range == null
                ? new TierStatus(
                        partition.partition(),
                        state,
                        reason,
                        -1,
                        -1,
                        0,
                        partition.log().sizeBytes(),
                        Duration.ZERO)
                : new TierStatus(
                        partition.partition(),
                        state,
                        reason,
                        partition.tier().logStartOffset(),
                        range.endOffset(),
                        range.sizeBytes(),
                        lag.stableBytes(),
                        lag.age(nowNs));
    }

    /** The log start is read last: a trim raises it before the local start. */
    Optional<Problem> gap() {
        long localStart = partition.log().startOffset();
        return partition
                .tier()
                .range()
                .filter(range ->
                        range.endOffset() < localStart && partition.tier().logStartOffset() < localStart)
                .map(range -> new Problem(
                        State.STUCK,
                        "offsets " + range.endOffset() + ".." + localStart
                                + " are neither in the tier nor in the local log; elect a replica that has them, or else trim the partition to offset "
                                + localStart));
    }

    Optional<Problem> loss(Manifest confirmed, Losses losses) {
        if (losses.isEmpty()) {
            return Optional.empty();
        }
        long offset = losses.trimOffset(confirmed, partition.log().startOffset());
        String remedy = offset > partition.tier().logStartOffset()
                ? "put them back, or else trim the partition to offset " + offset
                : "nothing is lost that the log still needs, and the next manifest ends this";
        return Optional.of(new Problem(State.STUCK, lostObjects(losses) + "; " + remedy));
    }

    String lostObjects(Losses losses) {
        List<Extent> missing = losses.missing();
        return "the bucket has lost objects with offsets from "
                + missing.getFirst().baseOffset() + " to "
                + (missing.getLast().endOffset() - 1) + ", such as "
                + keys.of(missing.getFirst().name());
    }
}
