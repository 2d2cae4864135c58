package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.PartitionState;
import io.tidemark.sim.check.StoredMove;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The mode (A1) and the holds (A2), worked out from ZooKeeper's nodes. An impaired broker is not in them, so that hold is not checked. */
final class HoldCheck {
    private static final int SETTLES_AN_HOUR = 6;

    private final Awareness awareness;
    private final long settleMs;
    private final Spell massOutage;
    private final SortedMap<String, Spell> ofAll = new TreeMap<>();
    private final SortedMap<String, Spell> ofTuning = new TreeMap<>();
    private final SortedMap<Duty, Spell> forbidden = new TreeMap<>();
    private final SortedMap<Integer, Long> processes = new TreeMap<>();
    private final SortedMap<Integer, Long> startedAtMs = new TreeMap<>();
    /** These count towards no hold. */
    private final SortedSet<Integer> rebuilt = new TreeSet<>();

    private long newControllerUntilMs;
    private long drainUntilMs;
    private long cancelUntilMs;

    /** @param settleMs at least, by the world's clock */
    HoldCheck(Awareness awareness, long settleMs) {
        this.awareness = awareness;
        this.settleMs = settleMs;
        this.massOutage = new Spell(awareness, settleMs);
    }

    void onWrite(Stored before, Stored now) {
        rebuilt.addAll(now.beingRebuilt().toList());
        // Two are a quarter of the largest simulated fleet.
        massOutage.is(down(now).filter(id -> !now.isDrained(id)).count() >= 2);
        forAll("a restore", now.waitsForRestore());
        forAll(
                "differing versions",
                now.brokers().values().stream()
                                .map(BrokerRegistration::softwareVersion)
                                .distinct()
                                .count()
                        > 1);
        forTuning("a broker that is down", down(now).findAny().isPresent());
        forTuning("a drained broker", now.holders().anyMatch(now::isDrained));
        forTuning("a broker out of sync", now.states().values().stream().anyMatch(this::lacksReplica));
        forTuning(
                "an operator's reassignment",
                now.openMoves().anyMatch(move -> move.duty().isEmpty()));
        for (Duty duty : Duty.values()) {
            forbidden.computeIfAbsent(duty, unseen -> new Spell(awareness, 0)).is(!runs(now.mode(), duty));
        }
        // The controller counts from its decision, which is before the write.
        long untilMs = awareness.untilMs() + settleMs;
        if (now.controllerEpoch() != before.controllerEpoch()) {
            newControllerUntilMs = before.equals(Stored.NOTHING) ? 0 : awareness.nowMs() + settleMs;
            cancelUntilMs = 0;
        } else if (!now.policy().drained().equals(before.policy().drained())) {
            drainUntilMs = untilMs;
        }
        now.brokers().forEach((id, broker) -> {
            Long last = processes.put(id, broker.processNonce());
            if (!before.equals(Stored.NOTHING) && (last == null || last != broker.processNonce())) {
                startedAtMs.put(id, awareness.nowMs());
            }
        });
        startedAtMs.keySet().retainAll(now.brokers().keySet());
    }

    /** The controller has confirmed an operator's cancel of the autopilot's reassignment. */
    void onCancel() {
        if (awareness.isCurrent()) {
            cancelUntilMs = awareness.untilMs() + SETTLES_AN_HOUR * settleMs;
        }
    }

    /** The move is stored, or changes its partition for the first time. */
    void onBeginning(StoredMove move, Duty duty, Stored before, Stored now) {
        MoveRule.A1.require(
                runs(before.mode(), duty) || runs(now.mode(), duty), () -> move + " begins in the mode " + now.mode());
        hold(duty).or(() -> named("a mass outage", massOutage.binds())).ifPresent(hold -> {
            throw MoveRule.A2.violation(move + " begins in spite of " + hold);
        });
    }

    /** For an open move, while the controller can act. */
    void checkMode(StoredMove move, Duty duty) {
        MoveRule.A1.require(
                move.mark() != '.'
                        || !Objects.requireNonNull(forbidden.get(duty)).isKnownFor(0),
                () -> move + " is not cancelled, although the mode forbids it");
    }

    /** Why a move of that duty may not copy now. */
    Optional<String> hold(Duty duty) {
        long nowMs = awareness.nowMs();
        boolean isUrgent = duty == Duty.REBUILD || duty == Duty.DISK;
        boolean hasStarted =
                startedAtMs.values().stream().anyMatch(atMs -> atMs <= awareness.untilMs() && nowMs < atMs + settleMs);
        return binding(ofAll)
                .or(() -> named("a new controller", nowMs < newControllerUntilMs))
                .or(() -> named("a drain or an undrain", nowMs < drainUntilMs))
                .or(() -> named("an operator's cancel", nowMs < cancelUntilMs))
                .or(() -> named("a mass outage", duty != Duty.REBUILD && massOutage.binds()))
                .or(() -> named("a broker's start", !isUrgent && hasStarted))
                .or(() -> isUrgent ? Optional.empty() : binding(ofTuning));
    }

    private static boolean runs(Mode mode, Duty duty) {
        return mode == Mode.ON || (mode == Mode.REPAIR && duty.isRepair());
    }

    private Stream<Integer> down(Stored now) {
        return now.holders().filter(id -> now.isDown(id) && !rebuilt.contains(id));
    }

    private boolean lacksReplica(PartitionState state) {
        return state.replicas().stream()
                .limit(state.replicationFactor())
                .anyMatch(id -> !state.inIsr(id) && !rebuilt.contains(id));
    }

    private void forAll(String hold, boolean inForce) {
        ofAll.computeIfAbsent(hold, unseen -> new Spell(awareness, settleMs)).is(inForce);
    }

    private void forTuning(String hold, boolean inForce) {
        ofTuning.computeIfAbsent(hold, unseen -> new Spell(awareness, 0)).is(inForce);
    }

    private static Optional<String> binding(SortedMap<String, Spell> holds) {
        return holds.entrySet().stream()
                .filter(hold -> hold.getValue().binds())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Optional<String> named(String hold, boolean inForce) {
        return inForce ? Optional.of(hold) : Optional.empty();
    }
}
