package io.tidemark.sim.check;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.partition.PartitionView.Role;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks on each replica that log start, high watermark and log end are in this order; that the high watermark falls
 * only by a truncation, and that nothing below it is truncated unless a loss is excused (I1, I17); and that batch epochs
 * never fall along the log or exceed the replica's leader epoch (I5, I10).
 */
final class MarksInOrder implements Invariant {
    private final TruncationMode truncation;
    private final Excuses excuses;

    /** By replica and process, how often a mirror has cut below its high watermark while it was being reset. Only looked up. */
    private final Map<Life, Long> orderedCuts = new HashMap<>();

    /** The processes that have restarted a torn log, which counts as one cut. Only looked up. */
    private final Set<Life> restartedTorn = new HashSet<>();

    private record Life(TopicPartition partition, long processNonce) {}

    /**
     * @param truncation truncations are not checked in the mode that is known to lose records
     */
    MarksInOrder(TruncationMode truncation, Excuses excuses) {
        this.truncation = truncation;
        this.excuses = excuses;
    }

    @Override
    public String name() {
        return "MarksInOrder";
    }

    @Override
    public void afterEvent(Look look) {
        for (ReplicaMirror mirror : look.changed()) {
            PartitionView view = mirror.view();
            if (view != null) {
                checkOrder(mirror, view);
                // The high watermark falls first, and the disk may fail before the log is truncated. So skip this check
                // on a follower that may truncate below it.
                if (mirror.leads() || (!mirror.wasDamaged() && !look.mayTruncateCommitted(mirror.partition()))) {
                    checkFall(mirror, view);
                }
                checkEpochs(mirror, view);
                if (view.truncations() > 0
                        && truncation == TruncationMode.LEADER_EPOCH
                        && !look.mayTruncateCommitted(mirror.partition())) {
                    checkCuts(mirror);
                }
            }
        }
    }

    private void checkOrder(ReplicaMirror mirror, PartitionView view) {
        long logEnd = mirror.logEnd();
        if (mirror.startOffset() > view.highWatermark() || view.highWatermark() > logEnd) {
            throw violation(
                    "I17",
                    mirror,
                    "has high watermark " + view.highWatermark() + " outside its log from " + mirror.startOffset()
                            + " to " + logEnd);
        }
    }

    private void checkFall(ReplicaMirror mirror, PartitionView view) {
        PartitionView before = mirror.viewBefore();
        if (before != null
                && !isAtResetOffset(mirror, view)
                && !mirror.hasJustRestarted()
                && view.highWatermark() < before.highWatermark()
                && view.truncations() == before.truncations()) {
            throw violation(
                    "I17",
                    mirror,
                    "lowered its high watermark from " + before.highWatermark() + " to " + view.highWatermark()
                            + " and cut nothing");
        }
    }

    /** A reset lowers the high watermark first, too. If the disk then fails, it stays within the old log. */
    private static boolean isAtResetOffset(ReplicaMirror mirror, PartitionView view) {
        PartitionState state = mirror.state();
        return state != null
                && !mirror.leads()
                && state.mirror().mode() == MirrorState.Mode.RESETTING
                && view.highWatermark() == Math.max(state.mirror().resetOffset(), mirror.startOffset());
    }

    private void checkCuts(ReplicaMirror mirror) {
        Life life = new Life(mirror.partition(), mirror.processNonce());
        PartitionState state = mirror.state();
        if (state != null && state.mirror().mode() == MirrorState.Mode.RESETTING) {
            // The other checks see to it that nothing below the reset's offset is lost.
            orderedCuts.put(life, mirror.cutsBelowHighWatermark());
        }
        long allowed = orderedCuts.getOrDefault(life, 0L) + (restartedTorn.contains(life) ? 1 : 0);
        long further = mirror.cutsBelowHighWatermark() - allowed;
        if (further <= 0 || mirror.wasDamaged()) {
            return;
        }
        if (further == 1 && mirror.wasTornBelowStart() && restartedTorn.add(life)) {
            excuses.use(Excuse.TORN_BELOW_START);
        } else {
            throw violation("I1", mirror, "cut its log below its high watermark after clean elections");
        }
    }

    private void checkEpochs(ReplicaMirror mirror, PartitionView view) {
        List<BatchMark> batches = mirror.batches();
        if (batches.isEmpty()) {
            return;
        }
        int last = batches.getLast().epoch();
        if (view.role() != Role.NONE && last > view.leaderEpoch()) {
            throw violation("I10", mirror, "has a batch of epoch " + last + " in leader epoch " + view.leaderEpoch());
        }
        if (batches.size() > 1 && batches.get(batches.size() - 2).epoch() > last) {
            throw violation("I5", mirror, "has a batch of epoch " + last + " behind one of a greater epoch");
        }
    }

    private Violation violation(String rule, ReplicaMirror mirror, String what) {
        return new Violation(
                name(), rule + ": broker " + mirror.brokerId() + " " + what + " (" + mirror.partition() + ")");
    }
}
