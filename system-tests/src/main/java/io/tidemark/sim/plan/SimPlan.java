package io.tidemark.sim.plan;

import io.tidemark.model.SafetyRules;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * All that a run is made of, but the choices that its parts draw: those follow from the seed and the part's name. Two runs of equal
 * plans are the same run. A plan outlives changes of the draws, which a seed alone does not; so what has to be kept is kept as a plan.
 *
 * @param seed of the world
 * @param rules that brokers keep
 * @param faults in any order; what strikes at one time strikes in the order of the list
 * @param clients that write from the beginning to the end
 * @param lengthMs from the topic's first leader until everything is healed
 * @param members of consumer groups
 * @param transactions their clients; without any, their topics do not exist
 * @param coordinatorLoops of each coordinator of each broker
 * @param racks over which brokers and consumers are spread, so that consumers read from followers; 0 for none
 * @param quotas in the order of their times
 * @param tiering empty if brokers have no store
 * @param mirroring empty unless the topic is a mirror; then there are no clients, members or transactions
 * @param autopilot empty if it has its default settings
 * @param fleet empty if all brokers start together, and hold the main topic
 * @param queue empty if none reads the topics
 */
public record SimPlan(
        long seed,
        ClusterShape shape,
        SafetyRules rules,
        List<TimedFault> faults,
        List<ClientPlan> clients,
        long lengthMs,
        List<MemberPlan> members,
        List<TxnClientPlan> transactions,
        int coordinatorLoops,
        int racks,
        List<QuotaStep> quotas,
        Optional<TierPlan> tiering,
        Optional<MirrorPlan> mirroring,
        Optional<AutopilotPlan> autopilot,
        Optional<FleetPlan> fleet,
        Optional<QueuePlan> queue) {
    /** Without groups and transactions. */
    public SimPlan(
            long seed,
            ClusterShape shape,
            SafetyRules rules,
            List<TimedFault> faults,
            List<ClientPlan> clients,
            long lengthMs) {
        this(
                seed,
                shape,
                rules,
                faults,
                clients,
                lengthMs,
                List.of(),
                List.of(),
                1,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public SimPlan {
        faults = List.copyOf(faults);
        clients = List.copyOf(clients);
        members = List.copyOf(members);
        transactions = List.copyOf(transactions);
        quotas = List.copyOf(quotas);
        if (lengthMs < 0) {
            throw new IllegalArgumentException("a run of " + lengthMs + " ms");
        }
    }

    /** The same with other faults. */
    public SimPlan withFaults(List<TimedFault> other) {
        return with(copy -> copy.faults = other);
    }

    /** The same with these faults too, all in the order of their times. */
    SimPlan withMoreFaults(List<TimedFault> added) {
        return withFaults(Stream.concat(faults.stream(), added.stream())
                .sorted(Comparator.comparingLong(TimedFault::atMs))
                .toList());
    }

    /** The same with other clients. */
    public SimPlan withClients(List<ClientPlan> other) {
        return with(copy -> copy.clients = other);
    }

    /** The same, longer or shorter. */
    public SimPlan withLengthMs(long otherMs) {
        return with(copy -> copy.lengthMs = otherMs);
    }

    /** The same with other members. */
    public SimPlan withMembers(List<MemberPlan> other) {
        return with(copy -> copy.members = other);
    }

    /** The same with other clients of transactions. */
    public SimPlan withTransactions(List<TxnClientPlan> other) {
        return with(copy -> copy.transactions = other);
    }

    /** The same with more or fewer loops. */
    public SimPlan withCoordinatorLoops(int other) {
        return with(copy -> copy.coordinatorLoops = other);
    }

    /** The same with more or fewer racks. */
    public SimPlan withRacks(int other) {
        return with(copy -> copy.racks = other);
    }

    /** The same with other quotas. */
    public SimPlan withQuotas(List<QuotaStep> other) {
        return with(copy -> copy.quotas = other);
    }

    /** The same with other tiering. */
    public SimPlan withTiering(Optional<TierPlan> other) {
        return with(copy -> copy.tiering = other);
    }

    /** The same with another source. */
    public SimPlan withMirroring(Optional<MirrorPlan> other) {
        return with(copy -> copy.mirroring = other);
    }

    /** The same with other settings of the autopilot. */
    public SimPlan withAutopilot(Optional<AutopilotPlan> other) {
        return with(copy -> copy.autopilot = other);
    }

    /** The same with another fleet. */
    public SimPlan withFleet(Optional<FleetPlan> other) {
        return with(copy -> copy.fleet = other);
    }

    /** The same with another queue. */
    public SimPlan withQueue(Optional<QueuePlan> other) {
        return with(copy -> copy.queue = other);
    }

    /** The same on another cluster. */
    public SimPlan withShape(ClusterShape other) {
        return with(copy -> copy.shape = other);
    }

    private SimPlan with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return copy.plan();
    }

    private final class Copy {
        ClusterShape shape = SimPlan.this.shape;
        List<TimedFault> faults = SimPlan.this.faults;
        List<ClientPlan> clients = SimPlan.this.clients;
        long lengthMs = SimPlan.this.lengthMs;
        List<MemberPlan> members = SimPlan.this.members;
        List<TxnClientPlan> transactions = SimPlan.this.transactions;
        int coordinatorLoops = SimPlan.this.coordinatorLoops;
        int racks = SimPlan.this.racks;
        List<QuotaStep> quotas = SimPlan.this.quotas;
        Optional<TierPlan> tiering = SimPlan.this.tiering;
        Optional<MirrorPlan> mirroring = SimPlan.this.mirroring;
        Optional<AutopilotPlan> autopilot = SimPlan.this.autopilot;
        Optional<FleetPlan> fleet = SimPlan.this.fleet;
        Optional<QueuePlan> queue = SimPlan.this.queue;

        SimPlan plan() {
            return new SimPlan(
                    seed,
                    shape,
                    rules,
                    faults,
                    clients,
                    lengthMs,
                    members,
                    transactions,
                    coordinatorLoops,
                    racks,
                    quotas,
                    tiering,
                    mirroring,
                    autopilot,
                    fleet,
                    queue);
        }
    }
}
