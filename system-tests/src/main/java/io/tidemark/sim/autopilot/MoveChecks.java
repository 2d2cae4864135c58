package io.tidemark.sim.autopilot;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.StoredMove;
import io.tidemark.sim.client.Racks;
import io.tidemark.sim.plan.AutopilotPlan;
import io.tidemark.sim.plan.SimPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Follows ZooKeeper's writes, and has each step of the autopilot's moves judged (A1 to A6, I21). Never asks the autopilot. */
final class MoveChecks implements ZkTree.Changes, Reassigner.Listener {
    private static final int LOOK_AGAIN_MS = 20;
    /** Clocks drift by up to 5 %. */
    private static final double SHORTER = 0.9;

    private static final double LONGER = 1.1;
    /** Half of a rest, which is stored in wall time: the other half is for clocks that jump by seconds. */
    private static final int REST_SETTLES = 72;

    private final SimCluster cluster;
    private final SimPlan plan;
    private final Racks racks;
    private final Set<AutopilotCoverage> seen;
    private final long goneMs;
    private final Awareness awareness;
    private final HoldCheck holds;
    private final DownTimes downTimes;
    private final DiskCheck disks;
    private final TuningCheck tuning;
    private final SortedSet<String> written = new TreeSet<>();
    private final SortedMap<TopicPartition, Spell> copiesUnderHold = new TreeMap<>();
    private final SortedSet<Integer> rebuilding = new TreeSet<>();
    private final SortedMap<TopicPartition, List<PartitionMove>> planned = new TreeMap<>();
    private Stored stored = Stored.NOTHING;
    private long nextLookMs;

    MoveChecks(SimCluster cluster, SimPlan plan, Racks racks, Set<AutopilotCoverage> seen) {
        AutopilotPlan settings = plan.autopilot()
                .orElseThrow(() -> new IllegalArgumentException("a fleet needs the statement autopilot"));
        this.cluster = cluster;
        this.plan = plan;
        this.racks = racks;
        this.seen = seen;
        goneMs = (long) (SHORTER * settings.goneMs());
        awareness = new Awareness(cluster);
        holds = new HoldCheck(awareness, (long) (SHORTER * settings.settleMs()));
        downTimes = new DownTimes(cluster, awareness, (long) (LONGER * settings.settleMs()));
        disks = new DiskCheck(cluster, awareness, plan.fleet().orElseThrow().diskBytes(), 2L * settings.settleMs());
        tuning = new TuningCheck(plan, awareness, (long) REST_SETTLES * settings.settleMs());
    }

    Stored stored() {
        return stored;
    }

    Awareness awareness() {
        return awareness;
    }

    DueRepairs dueRepairs() {
        return new DueRepairs(
                cluster, stored, disks, racks, plan.fleet().orElseThrow().pinned(), rebuilding);
    }

    /** All that the autopilot has ever stored for the partition. */
    List<PartitionMove> movesOf(TopicPartition partition) {
        return planned.getOrDefault(partition, List.of());
    }

    @Override
    public void node(String path) {
        written.add(path);
    }

    @Override
    public void children(String path) {}

    /** What the backup holds is no step. */
    @Override
    public void restored() {
        stored = Stored.NOTHING.after(cluster.zooKeeper().tree().contents().keySet(), cluster);
        holds.onWrite(Stored.NOTHING, stored);
        tuning.onRestore();
    }

    void afterEvent() {
        if (written.isEmpty() && awareness.nowMs() < nextLookMs) {
            return;
        }
        nextLookMs = awareness.nowMs() + LOOK_AGAIN_MS;
        Stored before = stored;
        awareness.advance(before);
        if (!written.isEmpty()) {
            stored = before.after(written, cluster);
            written.clear();
            onWrite(before);
        }
        downTimes.advance(stored);
        disks.sample(stored);
        copiesUnderHold
                .keySet()
                .removeIf(partition -> stored.openMove(partition).isEmpty());
        stored.openMoves().forEach(move -> move.duty().ifPresent(duty -> checkOpen(move, duty)));
    }

    private void onWrite(Stored before) {
        holds.onWrite(before, stored);
        rebuilding.removeIf(id ->
                !stored.isDown(id) || stored.isDrained(id) || stored.controllerEpoch() != before.controllerEpoch());
        stored.beingRebuilt().filter(stored::isDown).forEach(id -> rebuilding.add(id));
        stored.reassignments().forEach((id, moves) -> {
            List<StoredMove> old = before.reassignments().getOrDefault(id, List.of());
            if (old.isEmpty()) {
                moves.getFirst().duty().ifPresent(duty -> onStored(moves, duty, before));
            }
            moves.stream().filter(move -> move.isDone() && !old.contains(move)).forEach(this::onDone);
        });
        // One event can have several writes of a partition, as when the controller reaches ZooKeeper again.
        SortedSet<TopicPartition> ended = new TreeSet<>();
        cluster.checks().forEachWrite((old, state) -> {
            if (!old.replicas().equals(state.replicas())
                    && !RestoreFence.isFenced(old)
                    && !RestoreFence.isFenced(state)) {
                onStep(old, state, before, ended);
            }
        });
    }

    private void onDone(StoredMove move) {
        tuning.onDone(move);
        move.duty().map(AutopilotCoverage::of).ifPresent(seen::add);
    }

    private void onStored(List<StoredMove> moves, Duty duty, Stored before) {
        for (StoredMove move : moves) {
            cluster.world().note(() -> "stored: " + move);
            planned.computeIfAbsent(move.partition(), first -> new ArrayList<>())
                    .add(move.move());
            holds.onBeginning(move, duty, before, stored);
            List<Integer> from = move.move().from();
            List<Integer> to = move.move().to();
            MoveRule.A4.require(to.size() == from.size(), () -> move + " changes the number of replicas");
            MoveRule.A4.require(
                    racksOf(to.stream()) >= racksOf(from.stream().filter(downTimes::isUp)),
                    () -> move + " leaves fewer racks");
            if (duty == Duty.REBUILD) {
                move.move().removing().forEach(id -> checkGone(move, id, before));
            } else {
                boolean isPinned = plan.fleet().orElseThrow().pinned()
                        && move.partition().topic().equals(CargoWriter.TOPIC);
                MoveRule.A5.require(!isPinned, () -> move + " is of a pinned topic");
            }
        }
        // The plan may rest on room that was freed since the last sample.
        disks.sample(stored);
        disks.onStored(moves, duty);
        if (!duty.isRepair()) {
            tuning.onStored(moves, duty, before);
        }
    }

    private void checkGone(StoredMove move, int id, Stored before) {
        MoveRule.A3.require(
                !downTimes.isUp(id) && !before.isDrained(id),
                () -> move + " rebuilds broker " + id + ", which is up or drained");
        MoveRule.A3.require(
                downTimes.atMostMs(id) >= goneMs,
                () -> move + " rebuilds broker " + id + ", which was down for at most " + downTimes.atMostMs(id)
                        + " ms");
    }

    private long racksOf(Stream<Integer> brokers) {
        return brokers.map(racks::of).distinct().count();
    }

    /**
     * The partition has another list of replicas.
     *
     * @param ended the partitions whose move in {@code before} an earlier write has ended
     */
    private void onStep(PartitionState old, PartitionState state, Stored before, Set<TopicPartition> ended) {
        cluster.world().note(() -> state.partition() + " is on " + state.replicas() + ", in sync " + state.isrIds());
        if (!old.movement().isUnderWay()) {
            stored.openMove(state.partition())
                    .ifPresent(move -> move.duty().ifPresent(duty -> holds.onBeginning(move, duty, before, stored)));
        } else if (ended.add(state.partition())) {
            before.openMove(state.partition()).ifPresent(move -> onEnd(move, old, state));
        }
    }

    private void onEnd(StoredMove move, PartitionState old, PartitionState state) {
        boolean isReverted = state.replicas().equals(move.move().from());
        boolean isEarly = !isReverted && !old.isrIds().containsAll(state.replicas());
        if (move.duty().isEmpty()) {
            MoveRule.I21.require(!isEarly, () -> move + " is an operator's, and ends before its target is in sync");
            return;
        }
        List<Integer> staying = old.isrIds().stream().filter(state::isReplica).toList();
        List<Integer> ofOrigin =
                old.isrIds().stream().filter(move.move().from()::contains).toList();
        String end = move + " ends on " + state.replicas() + " while " + old.isrIds() + " are in sync";
        MoveRule.I21.require(
                !move.isRepair() || staying.size() >= Math.min(old.isr().size(), old.replicationFactor()), () -> end);
        MoveRule.A4.require(
                state.replicationFactor() == old.replicationFactor() && staying.size() >= ofOrigin.size(), () -> end);
        MoveRule.A4.require(
                racksOf(staying.stream()) >= racksOf(ofOrigin.stream().filter(downTimes::isUp)),
                () -> end + ", which leaves fewer racks");
        if (isReverted || isEarly) {
            seen.add(isEarly ? AutopilotCoverage.ENDED_EARLY : AutopilotCoverage.REVERTED);
        }
    }

    private void checkOpen(StoredMove move, Duty duty) {
        PartitionState state = stored.states().get(move.partition());
        if (state == null) {
            return;
        }
        Optional<String> hold = holds.hold(duty);
        boolean isHeld = hold.isPresent()
                && state.hasLeader()
                && state.replicas().stream().anyMatch(state::isCatchingUp);
        Spell copies = copiesUnderHold.computeIfAbsent(move.partition(), unseen -> new Spell(awareness, 0));
        copies.is(isHeld && state.movement().bytesPerSecond() != Movement.PAUSED);
        if (isHeld) {
            seen.add(AutopilotCoverage.HELD);
        }
        MoveRule.A2.require(!copies.isKnownFor(0), () -> move + " copies in spite of " + hold.orElseThrow());
        if (!state.replicas().equals(move.move().to())) {
            holds.checkMode(move, duty);
        }
    }

    @Override
    public Consumer<Answer> onStart(ReassignmentSpec spec) {
        List<StoredMove> rivals = rivals(spec);
        if (rivals.isEmpty() || !rivals.stream().allMatch(this::canYield) || !awareness.isCurrent()) {
            return response -> {};
        }
        seen.add(AutopilotCoverage.YIELDED);
        return response -> {
            if (response instanceof Answer.Refused refused && refused.error() == ErrorCode.REASSIGNMENT_IN_PROGRESS) {
                MoveRule.A5.require(
                        !rivals(spec).equals(rivals) || !rivals.stream().allMatch(this::canYield),
                        () -> "an operator is refused for " + rivals + ": " + refused);
            }
        };
    }

    private List<StoredMove> rivals(ReassignmentSpec spec) {
        return spec.moves().stream()
                .flatMap(move -> stored.openMove(move.partition()).stream())
                .toList();
    }

    /** I21 may keep a move from ending while records depend on its new replicas, and a restore keeps any from it. */
    private boolean canYield(StoredMove move) {
        PartitionState state = stored.states().get(move.partition());
        return move.duty().isPresent()
                && state != null
                && !RestoreFence.isFenced(state)
                && Stream.concat(state.isr().stream(), state.eligible().stream())
                        .noneMatch(member -> state.movement().adding().contains(member.brokerId()));
    }

    @Override
    public Consumer<Answer> onAlter(String id, ReassignmentAction action) {
        boolean overrules = action instanceof ReassignmentAction.Cancel
                && awareness.isCurrent()
                && stored.moves()
                        .anyMatch(move ->
                                move.reassignment().equals(id) && move.duty().isPresent() && move.mark() == '.');
        return response -> {
            if (overrules && response instanceof Answer.Reassignments) {
                holds.onCancel();
            }
        };
    }
}
