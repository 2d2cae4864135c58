package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives a plan a fleet, and the autopilot a reason to move replicas in it. Most faults cause a hold, so the reason comes first, and the
 * plan's own faults are put off until about when the copying begins.
 */
final class AutopilotMix {
    private static final int GONE_MS = 1_000;
    private static final int SETTLE_MS = 500;
    private static final int SILENCE_MS = 300;
    private static final int DISK_BYTES = 200_000;
    private static final int LARGE_DISK_BYTES = 100_000_000;
    private static final int TUNED_ONE_IN = 10;
    /** Traffic is judged after a scaled day of readings. */
    private static final int DAY_MS = 144 * SETTLE_MS;

    private final SimPlan plan;
    private final SeededRandomness chance;
    private final int spares;
    private final int founders;
    private final Draw draw;
    private final List<TimedFault> added = new ArrayList<>();

    private AutopilotMix(SimPlan plan, SeededRandomness chance) {
        this.plan = plan;
        this.chance = chance;
        int brokers = 4 + chance.nextInt(2);
        this.spares = chance.nextInt(2);
        this.founders = brokers - spares;
        this.draw = new Draw(chance, plan.shape().withBrokers(brokers));
    }

    /** A plan that sets the autopilot already is about silent or slow brokers, and stays as it is. */
    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness chance) {
        if (mix.autopilotOneIn() == 0 || plan.autopilot().isPresent() || !chance.oneIn(mix.autopilotOneIn())) {
            return plan;
        }
        AutopilotMix drawn = new AutopilotMix(plan, chance);
        return FleetPlan.isPlain(plan) && chance.oneIn(TUNED_ONE_IN) ? drawn.tuned() : drawn.troubled(mix);
    }

    /** Steady, lopsided traffic and no client. In one plan of three the faults strike when tuning begins. */
    private SimPlan tuned() {
        List<FleetPlan.Cargo> cargo = chance.oneIn(2)
                ? ring()
                : Stream.generate(() -> new FleetPlan.Cargo(lopsided(), 0, draw.between(800, 2_400)))
                        .limit(draw.between(3, 5))
                        .toList();
        boolean hasFaults = chance.oneIn(3);
        List<TimedFault> faults = hasFaults
                ? plan.faults().stream()
                        .filter(timed -> !(timed.fault() instanceof OperatorRequest.Deletions))
                        .map(timed -> later(timed, DAY_MS))
                        .toList()
                : briefDrain();
        long lengthMs = DAY_MS + (hasFaults ? plan.lengthMs() : DAY_MS / 6);
        return new SimPlan(plan.seed(), draw.shape().withUnresponsiveMs(0), plan.rules(), faults, List.of(), lengthMs)
                .withAutopilot(Optional.of(new AutopilotPlan(Mode.ON, GONE_MS, SETTLE_MS, 6_000, 0, 0)))
                .withFleet(Optional.of(new FleetPlan(0, LARGE_DISK_BYTES, false, cargo)));
    }

    /** Replicas and leaders are even, but broker 1 has both busy partitions, so only a copy helps. */
    private List<FleetPlan.Cargo> ring() {
        int brokers = draw.shape().brokers();
        return IntStream.rangeClosed(1, brokers)
                .mapToObj(id -> List.of(id, id % brokers + 1))
                .map(replicas -> new FleetPlan.Cargo(replicas, 0, replicas.contains(1) ? draw.between(600, 800) : 0))
                .toList();
    }

    /** Leaderships leave a broker and return, just before tuning begins. */
    private List<TimedFault> briefDrain() {
        int id = draw.between(1, founders);
        int atMs = DAY_MS - draw.between(SETTLE_MS, 4 * SETTLE_MS);
        return List.of(
                new TimedFault(atMs, new MoveRequest.AlterBroker(BrokerAction.DRAIN, id)),
                new TimedFault(atMs + 100L, new MoveRequest.AlterBroker(BrokerAction.UNDRAIN, id)),
                new TimedFault(atMs + 150L, MoveRequest.Plain.ELECT_PREFERRED));
    }

    private SimPlan troubled(Mix mix) {
        int copiesAtMs = addReason();
        if (spares > 0) {
            add(draw.between(0, copiesAtMs / 2), new FleetFault.Add(new Target.Host(founders + 1)));
        }
        for (int left = draw.between(1, 3); left > 0; left--) {
            addTrouble(Math.max(0, copiesAtMs + draw.between(-400, 900)));
        }
        added.removeIf(timed -> !mix.families().contains(timed.fault().family()));
        int laterMs = chance.oneIn(4) ? 0 : copiesAtMs + draw.between(-200, 600);
        Mode mode = chance.oneIn(8) ? Mode.ADVISE : chance.pick(List.of(Mode.REPAIR, Mode.ON, Mode.ON));
        List<FleetPlan.Cargo> cargo = Stream.generate(
                        () -> new FleetPlan.Cargo(lopsided(), draw.between(2_000, 12_000), chance.oneIn(3) ? 3_000 : 0))
                .limit(draw.between(2, 3))
                .toList();
        int silenceMs = mode.demotes() && plan.shape().times().unresponsiveMs() > 0 ? SILENCE_MS : 0;
        long lastMs = added.stream().mapToLong(TimedFault::atMs).max().orElse(0);
        return plan.withShape(draw.shape())
                .withFaults(plan.faults().stream()
                        .map(timed -> later(timed, laterMs))
                        .toList())
                .withMoreFaults(added)
                .withLengthMs(Math.max(plan.lengthMs() + laterMs, lastMs + 1))
                .withAutopilot(Optional.of(
                        new AutopilotPlan(mode, GONE_MS, SETTLE_MS, draw.between(3_000, 20_000), silenceMs, 0)))
                .withFleet(Optional.of(new FleetPlan(spares, DISK_BYTES, chance.oneIn(8), cargo)));
    }

    /** Half of the backups stay where they are, so that a restore takes moves back. */
    private TimedFault later(TimedFault timed, int byMs) {
        boolean stays = timed.fault() instanceof ZooKeeperFault.Backup && chance.oneIn(2);
        return stays ? timed : new TimedFault(timed.atMs() + byMs, timed.fault());
    }

    /** Mostly led by broker 1, and without regard to racks. */
    private List<Integer> lopsided() {
        int other = draw.between(2, founders);
        return chance.oneIn(4) ? List.of(other, other % founders + 1) : List.of(1, other);
    }

    /** Returns about when the autopilot acts on it. Racks, a spare and lopsided cargo are reasons without a fault. */
    private int addReason() {
        int atMs = draw.between(0, 300);
        Target founder = new Target.Host(draw.between(1, founders));
        return switch (chance.nextInt(4)) {
            case 0 -> 2 * SETTLE_MS;
            case 1 -> {
                add(atMs, new FleetFault.FillDisk(founder, draw.between(79, 88)));
                yield atMs + SETTLE_MS + 100;
            }
            default -> {
                add(atMs, new FleetFault.Lose(founder));
                int goneAtMs = atMs + plan.shape().times().sessionMs() + GONE_MS;
                if (chance.oneIn(4)) {
                    add(goneAtMs + draw.between(-600, 900), new FleetFault.Add(founder));
                }
                yield goneAtMs;
            }
        };
    }

    private void addTrouble(int atMs) {
        int id = draw.between(1, founders);
        Target broker = new Target.Host(id);
        int untilMs = atMs + draw.between(100, 1_200);
        switch (chance.nextInt(10)) {
            case 0 -> add(atMs, new FleetFault.Lose(Target.Role.RECEIVER));
            case 1 -> add(atMs, new FleetFault.Lose(broker));
            case 2 -> add(atMs, draw.death(Target.Role.RECEIVER, draw.downMs()));
            case 3 -> add(chance.nextInt(atMs + 1), new FleetFault.FillDisk(draw.broker(), draw.between(60, 92)));
            case 4 -> {
                add(atMs, new OperatorRequest.AutopilotMode(chance.pick(List.of(Mode.OFF, Mode.ADVISE, Mode.REPAIR))));
                add(untilMs, new OperatorRequest.AutopilotMode(Mode.ON));
            }
            case 5 -> {
                add(atMs, new FleetFault.Install(broker, 1));
                add(atMs, new ProcessFault.StopCleanly(broker, draw.between(20, 200)));
            }
            case 6 -> {
                add(atMs, new MoveRequest.AlterBroker(BrokerAction.DRAIN, id));
                if (chance.oneIn(2)) {
                    add(untilMs, new MoveRequest.AlterBroker(BrokerAction.UNDRAIN, id));
                }
            }
            case 7 -> add(atMs, chance.oneIn(2) ? MoveRequest.Alter.CANCEL : MoveRequest.Plain.RESIGN);
            case 8 ->
                add(
                        atMs - Math.min(atMs, SETTLE_MS),
                        new ClockFault.WallJump(Target.Role.CONTROLLER, draw.between(-5_000, 10_000)));
            default -> add(atMs, new MoveRequest.Reassign(List.of(id, id % founders + 1), 0));
        }
    }

    private void add(int atMs, SimFault fault) {
        added.add(new TimedFault(atMs, fault));
    }
}
