package io.tidemark.sim;

import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.ReplicaMirror;
import java.util.Locale;
import java.util.Objects;

/** What a run's trace, digest and counts say about a replica when it changes. */
final class ReplicaNotes {
    private final SimWorld world;
    private int highestEpoch = -1;
    private int leaders;

    ReplicaNotes(SimWorld world) {
        this.world = world;
    }

    void changed(ReplicaMirror mirror) {
        PartitionView view = Objects.requireNonNull(mirror.view());
        if (view.leaderEpoch() > highestEpoch
                && view.role() == PartitionView.Role.LEADER
                && mirror.partition().equals(SimCluster.PARTITION)) {
            highestEpoch = view.leaderEpoch();
            leaders++;
        }
        world.mark(mirror.brokerId());
        world.mark(view.leaderEpoch());
        world.mark(view.highWatermark());
        world.mark(mirror.logEnd());
        if (mirror.logEnd() == 0 && !mirror.partition().topic().equals(SimCluster.PARTITION.topic())) {
            return;
        }
        world.note(() -> "broker " + mirror.brokerId() + " is "
                + view.role().name().toLowerCase(Locale.ROOT) + " in epoch " + view.leaderEpoch() + ", log "
                + content(mirror) + ", high watermark " + view.highWatermark());
    }

    /** Leader epochs of the first partition in which somebody led, after the first one. */
    int leaderChanges() {
        return Math.max(0, leaders - 1);
    }

    private static String content(ReplicaMirror mirror) {
        PartitionState state = mirror.state();
        if (state != null && state.mirror().mode() != MirrorState.Mode.NONE) {
            return mirror.partition() + " (" + state.mirror().mode() + ") from " + mirror.startOffset() + " to "
                    + mirror.logEnd();
        }
        if (!mirror.partition().topic().equals(SimCluster.PARTITION.topic())) {
            return mirror.partition() + " up to " + mirror.logEnd();
        }
        StringBuilder text = new StringBuilder("[");
        for (BatchMark batch : mirror.batches()) {
            for (RecordMark record : batch.records()) {
                if (record.offset() >= mirror.startOffset()) {
                    text.append(text.length() > 1 ? " " : "")
                            .append(record.value() == null ? "" : record.value())
                            .append('/')
                            .append(batch.epoch());
                }
            }
        }
        return text.append(']').toString();
    }
}
