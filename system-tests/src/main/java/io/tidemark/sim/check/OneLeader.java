package io.tidemark.sim.check;

import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** A leader epoch has one leader, and that is one process: a later one never leads in it (I9, I10). */
final class OneLeader implements Invariant {
    private final SortedMap<TopicPartition, SortedMap<Integer, Leader>> byEpoch = new TreeMap<>();

    /** That a partition which is or was a mirror has been led in. */
    private int highestMirrorEpoch = -1;

    /** The clock's floor at the last restore that found a mirror's epochs above it. */
    private long uncoveredFrom = Long.MAX_VALUE;

    private int restores;
    private final IntPredicate wasWiped;
    private final Excuses excuses;

    private record Leader(int brokerId, long processNonce, int restores) {}

    /** @param wasWiped whether that broker has lost its disk, and its ceiling with it */
    OneLeader(IntPredicate wasWiped, Excuses excuses) {
        this.wasWiped = wasWiped;
        this.excuses = excuses;
    }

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

    /** ZooKeeper was restored. Epochs that a mirror's source has driven above the clock's floor are covered by the ceilings alone. */
    void restored(long clockFloor) {
        restores++;
        if (highestMirrorEpoch >= clockFloor) {
            uncoveredFrom = clockFloor;
        }
    }

    /** Whether any epoch is covered neither by the clock nor by its leader's ceiling. */
    boolean mayRepeatEpochs() {
        return uncoveredFrom != Long.MAX_VALUE
                && byEpoch.values().stream()
                        .flatMap(leaders -> leaders.entrySet().stream())
                        .anyMatch(led -> mayRepeat(led.getKey(), led.getValue()));
    }

    private boolean mayRepeat(int epoch, Leader first) {
        return epoch >= uncoveredFrom && first.restores() < restores && wasWiped.test(first.brokerId());
    }

    private void check(ReplicaMirror mirror, int epoch) {
        PartitionState state = mirror.state();
        if (state != null && state.mirror().mode() != MirrorState.Mode.NONE) {
            highestMirrorEpoch = Math.max(highestMirrorEpoch, epoch);
        }
        Leader now = new Leader(mirror.brokerId(), mirror.processNonce(), restores);
        Leader first = byEpoch.computeIfAbsent(mirror.partition(), unseen -> new TreeMap<>())
                .put(epoch, now);
        if (first == null
                || (first.brokerId() == now.brokerId() && first.processNonce() == now.processNonce())
                || excuses.useIf(Excuse.REPEATED_EPOCHS, mayRepeat(epoch, first))) {
            return;
        }
        String what = first.brokerId() == now.brokerId()
                ? "I10: a later process of broker " + now.brokerId() + " leads"
                : "I9: brokers " + first.brokerId() + " and " + now.brokerId() + " both lead";
        throw new Violation(name(), what + " " + mirror.partition() + " in epoch " + epoch);
    }
}
