package io.tidemark.sim.check;

import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import java.util.SortedMap;
import java.util.TreeMap;

/** A leader epoch has one leader, and that is one process: a later one never leads in it (I9, I10). */
final class OneLeader implements Invariant {
    private final SortedMap<TopicPartition, SortedMap<Integer, Leader>> byEpoch = new TreeMap<>();

    /** That a partition which is or was a mirror has been led in. */
    private int highestMirrorEpoch = -1;

    private boolean mayRepeatEpochs;

    private record Leader(int brokerId, long processNonce) {}

    @Override
    public String name() {
        return "OneLeader";
    }

    @Override
    public void afterEvent(Look look) {
        for (ReplicaMirror mirror : look.changed()) {
            PartitionView view = mirror.view();
            if (view != null && mirror.leads()) {
                check(mirror, view.leaderEpoch());
            }
        }
    }

    /**
     * ZooKeeper was restored. If a source has driven a mirror's epoch above the clock's floor, the epochs from there on that no broker had
     * stored may be used again (docs/recovery.md).
     */
    void restored(long clockFloor) {
        if (highestMirrorEpoch >= clockFloor) {
            mayRepeatEpochs = true;
            byEpoch.values().forEach(leaders -> leaders.keySet().removeIf(epoch -> epoch >= clockFloor));
        }
    }

    /** Whether a restore has found such a mirror. */
    boolean mayRepeatEpochs() {
        return mayRepeatEpochs;
    }

    private void check(ReplicaMirror mirror, int epoch) {
        PartitionState state = mirror.state();
        if (state != null && state.mirror().mode() != MirrorState.Mode.NONE) {
            highestMirrorEpoch = Math.max(highestMirrorEpoch, epoch);
        }
        Leader now = new Leader(mirror.brokerId(), mirror.processNonce());
        Leader first = byEpoch.computeIfAbsent(mirror.partition(), unseen -> new TreeMap<>())
                .putIfAbsent(epoch, now);
        if (first == null || first.equals(now)) {
            return;
        }
        String what = first.brokerId() == now.brokerId()
                ? "I10: a later process of broker " + now.brokerId() + " leads"
                : "I9: brokers " + first.brokerId() + " and " + now.brokerId() + " both lead";
        throw new Violation(name(), what + " " + mirror.partition() + " in epoch " + epoch);
    }
}
