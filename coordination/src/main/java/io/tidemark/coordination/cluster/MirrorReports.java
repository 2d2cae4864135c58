package io.tidemark.coordination.cluster;

import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.mirror.MirrorReport;

/** What the leaders of mirrors ask for. A report that is stale, or does not fit the mode, changes nothing. */
final class MirrorReports {
    private MirrorReports() {}

    static void apply(ClusterDraft draft, MirrorReport report) {
        PartitionState partition = draft.partition(report.partition());
        if (partition == null
                || !partition.topicId().equals(report.topicId())
                || partition.leaderEpoch() != report.leaderEpoch()) {
            return;
        }
        MirrorState mirror = partition.mirror();
        if (mirror.mode() == Mode.COPYING) {
            whileCopying(draft, partition, report.request());
        } else if (mirror.mode() == Mode.RESETTING
                && report.request() instanceof MirrorReport.ResetDone done
                && done.partitionEpoch() == partition.partitionEpoch()) {
            MirrorSteps.begin(draft, partition, MirrorSteps.copying(mirror), 0);
        }
    }

    private static void whileCopying(ClusterDraft draft, PartitionState partition, MirrorReport.Request request) {
        MirrorState mirror = partition.mirror();
        if (request instanceof MirrorReport.Stop stop) {
            MirrorSteps.begin(draft, partition, MirrorSteps.stopped(mirror, stop.reason()), 0);
        } else if (request instanceof MirrorReport.RaiseEpoch raise) {
            raise(draft, partition, raise.atLeast());
        } else if (request instanceof MirrorReport.StartAt start && start.offset() > mirror.startOffset()) {
            long added = Math.min(Math.max(0, start.skippedOffsets()), Long.MAX_VALUE - mirror.skippedOffsets());
            MirrorState counted =
                    MirrorSteps.withProgress(mirror, mirror.skippedOffsets() + added, mirror.caughtUpMs());
            MirrorSteps.begin(draft, partition, MirrorSteps.restarted(counted, start.offset()), 0);
        } else if (request instanceof MirrorReport.CaughtUp caughtUp) {
            // A time in the future would hide missed tombstones.
            long wallMs = Math.min(caughtUp.wallMs(), draft.wallMs());
            if (wallMs > mirror.caughtUpMs()) {
                draft.put(partition.withMirror(MirrorSteps.withProgress(mirror, mirror.skippedOffsets(), wallMs)));
            }
        }
    }

    /** The number comes from the source, which must not use up the epochs. It is negative if the source's was the highest int. */
    private static void raise(ClusterDraft draft, PartitionState partition, int atLeast) {
        if (atLeast < 0 || atLeast > ClockFloors.HIGHEST_EPOCH) {
            String reason = "the source's leader epoch is not below " + ClockFloors.HIGHEST_EPOCH;
            MirrorSteps.begin(draft, partition, MirrorSteps.stopped(partition.mirror(), reason), 0);
        } else if (atLeast > partition.leaderEpoch()) {
            int floor = draft.rules().keeps(SafetyRule.RAISED_EPOCHS_FOLLOW_CLOCK)
                    ? ClockFloors.epochFrom(atLeast, draft.wallMs())
                    : Math.max(atLeast, ClockFloors.epoch(draft.wallMs()));
            MirrorSteps.begin(draft, partition, partition.mirror(), floor);
        }
    }
}
