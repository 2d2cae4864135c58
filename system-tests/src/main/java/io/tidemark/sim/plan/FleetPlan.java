package io.tidemark.sim.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Gives the autopilot room to move replicas, and has its moves checked. Topics then have three replicas, and not one on each broker:
 * {@code fleet spares 1 disk 200000 pinned cargo on 1 2 bytes 4000 rate 0 cargo on 1 3 bytes 0 rate 900}.
 *
 * @param spares how many of the last brokers do not start with the others
 * @param diskBytes the size of each disk
 * @param pinned whether the topic {@code cargo} allows only a rebuild
 * @param cargo that topic's partitions
 */
public record FleetPlan(int spares, int diskBytes, boolean pinned, List<Cargo> cargo) {
    private static final int MOST = 999_999_999;
    private static final int MOST_BROKERS = 9;

    /**
     * A partition whose size and traffic the plan knows.
     *
     * @param bytes written before the run
     * @param rate bytes a second, written evenly during it
     */
    public record Cargo(List<Integer> replicas, int bytes, int rate) {
        private String text() {
            return " cargo on " + replicas.stream().map(Object::toString).collect(Collectors.joining(" ")) + " bytes "
                    + bytes + " rate " + rate;
        }

        private static Cargo read(Words words) {
            List<Integer> replicas = new ArrayList<>(List.of(words.number("on", 1, MOST_BROKERS)));
            while (words.hasTarget()) {
                replicas.add(words.number(1, MOST_BROKERS));
            }
            return new Cargo(List.copyOf(replicas), words.number("bytes", 0, MOST), words.number("rate", 0, MOST));
        }
    }

    public FleetPlan {
        cargo = List.copyOf(cargo);
    }

    /** Whether the cargo is all the traffic of that plan, and nothing happens but drains and elections. */
    public static boolean isSteady(SimPlan plan) {
        return plan.fleet().isPresent()
                && plan.faults().stream()
                        .map(TimedFault::fault)
                        .allMatch(fault ->
                                fault instanceof MoveRequest.AlterBroker || fault == MoveRequest.Plain.ELECT_PREFERRED)
                && plan.clients().isEmpty()
                && isPlain(plan);
    }

    /** How long the slowest {@code reassign-all} of that plan needs at its throttle, if each of its targets copies all the cargo. */
    public static Duration timeToMoveCargo(SimPlan plan) {
        long bytes = plan.fleet().stream()
                .flatMap(fleet -> fleet.cargo().stream())
                .mapToLong(cargo -> cargo.bytes() + cargo.rate() * plan.lengthMs() / 1_000)
                .sum();
        long seconds = 0;
        for (TimedFault timed : plan.faults()) {
            if (timed.fault() instanceof MoveRequest.ReassignAll all
                    && all.each().bytesPerSecond() > 0) {
                seconds = Math.max(
                        seconds, bytes * all.each().to().size() / all.each().bytesPerSecond());
            }
        }
        return Duration.ofSeconds(seconds);
    }

    static boolean isPlain(SimPlan plan) {
        return plan.members().isEmpty()
                && plan.transactions().isEmpty()
                && plan.tiering().isEmpty()
                && plan.mirroring().isEmpty();
    }

    String text() {
        return "fleet spares " + spares + " disk " + diskBytes + (pinned ? " pinned" : "")
                + cargo.stream().map(Cargo::text).collect(Collectors.joining());
    }

    static FleetPlan read(Words words) {
        int spares = words.number("spares", 0, MOST_BROKERS);
        int diskBytes = words.number("disk", 1, MOST);
        boolean pinned = words.take("pinned");
        List<Cargo> cargo = new ArrayList<>();
        while (words.take("cargo")) {
            cargo.add(Cargo.read(words));
        }
        return new FleetPlan(spares, diskBytes, pinned, cargo);
    }
}
