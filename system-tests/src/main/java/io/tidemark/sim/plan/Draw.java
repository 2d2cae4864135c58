package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** The parts that faults are drawn from. */
record Draw(SeededRandomness chance, ClusterShape shape) {
    private static final int SHORTEST_MS = 20;
    private static final int SHORT_SPREAD_MS = 200;

    Target broker() {
        return new Target.Host(1 + chance.nextInt(shape.brokers()));
    }

    /** Roles as often as numbers: most of what goes wrong needs the leader. */
    Target target() {
        return switch (chance.nextInt(8)) {
            case 0, 1, 2 -> Target.Role.LEADER;
            case 3 -> Target.Role.CONTROLLER;
            case 4 -> Target.Role.FOLLOWER;
            default -> broker();
        };
    }

    Link link() {
        Target from = target();
        Target to = target();
        while (to.equals(from)) {
            to = target();
        }
        return new Link(from, to);
    }

    /** One machine, or all, or all but one. */
    List<Target> machines() {
        int kind = chance.nextInt(4);
        if (kind < 2) {
            return List.of(target());
        }
        int spared = kind == 2 ? 0 : 1 + chance.nextInt(shape.brokers());
        List<Target> machines = new ArrayList<>();
        for (int id = 1; id <= shape.brokers(); id++) {
            if (id != spared) {
                machines.add(new Target.Host(id));
            }
        }
        return List.copyOf(machines);
    }

    int permille() {
        return 1 + chance.nextInt(500);
    }

    /** Mostly short beside a session, at times longer than one. */
    int lastsMs() {
        int spreadMs = chance.oneIn(3) ? 2 * shape.times().sessionMs() : SHORT_SPREAD_MS;
        return SHORTEST_MS + chance.nextInt(spreadMs);
    }

    int downMs() {
        return lastsMs();
    }

    /** A number from {@code least} to {@code most}, both included. */
    int between(int least, int most) {
        return least + chance.nextInt(most - least + 1);
    }

    /** One of the ways in which a process ends at once, with all, some or none of its data. */
    SimFault death(Target who, int downMs) {
        return switch (chance.nextInt(4)) {
            case 0 -> new DiskFault.Wipe(who, downMs);
            case 1 -> new DiskFault.PowerLoss(List.of(who), downMs);
            default -> new ProcessFault.Crash(who, downMs);
        };
    }
}
