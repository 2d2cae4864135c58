package io.tidemark.client.reassign;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds the clusters of these tests. Brokers count from 1; partitions are of topic t, in sync and led by their first replica. */
final class Layouts {
    static final long GB = 1_000_000_000;
    static final PlacementRules RULES = new PlacementRules(90, Set.of());

    private final SortedMap<Integer, ClusterLayout.Broker> brokers = new TreeMap<>();
    private final SortedMap<TopicPartition, ClusterLayout.Partition> partitions = new TreeMap<>();

    /** One broker for each letter, which is its rack; a dash for none. */
    Layouts(String racks) {
        for (int id = 1; id <= racks.length(); id++) {
            brokers.put(
                    id,
                    new ClusterLayout.Broker(
                            id,
                            racks.substring(id - 1, id).replace("-", ""),
                            ClusterLayout.Availability.READY,
                            0,
                            0,
                            false));
        }
    }

    static TopicPartition t(int partition) {
        return new TopicPartition("t", partition);
    }

    /** Gives the broker a disk of 100 GB. */
    Layouts used(int id, long gigabytes) {
        brokers.compute(
                id,
                (key, old) ->
                        new ClusterLayout.Broker(id, old.rack(), old.availability(), 100 * GB, gigabytes * GB, false));
        return this;
    }

    Layouts drained(int id) {
        brokers.compute(
                id,
                (key, old) ->
                        new ClusterLayout.Broker(id, old.rack(), ClusterLayout.Availability.DRAINED, 0, 0, false));
        return this;
    }

    Layouts down(int id) {
        brokers.remove(id);
        return this;
    }

    Layouts add(long sizeBytes, Integer... replicas) {
        return put(state(partitions.size(), 0, List.of(replicas)), sizeBytes, "");
    }

    Layouts put(Metadata.Partition state, long sizeBytes, String movedBy, BrokerReplicas.FollowerLag... lags) {
        TopicPartition name = t(state.partition());
        var copy = new BrokerReplicas.Replica(
                name, "d", BrokerReplicas.Role.LEADER, sizeBytes, sizeBytes, 0, 0, lags.length > 0, List.of(lags));
        return put(state, copy, movedBy);
    }

    /** With a local log of 10 GB, and a tier of 500 GB. */
    Layouts tiered(Metadata.Partition state, long tailBytes, String movedBy, BrokerReplicas.FollowerLag... lags) {
        var tier = new BrokerReplicas.Tier(0, 5, tailBytes, 500 * GB);
        var copy = new BrokerReplicas.Replica(
                t(state.partition()),
                "d",
                BrokerReplicas.Role.LEADER,
                10 * GB,
                10 * GB,
                0,
                0,
                false,
                List.of(lags),
                Optional.of(tier));
        return put(state, copy, movedBy);
    }

    private Layouts put(Metadata.Partition state, BrokerReplicas.Replica copy, String movedBy) {
        TopicPartition name = copy.partition();
        partitions.put(
                name,
                new ClusterLayout.Partition(
                        new TopicId(1, 1),
                        name,
                        state,
                        state.isOffline() ? Map.of() : Map.of(state.leader(), copy),
                        movedBy));
        return this;
    }

    static Metadata.Partition state(int number, int epoch, List<Integer> replicas) {
        return state(number, epoch, replicas, replicas, 1);
    }

    /** Led by the first of the ISR. */
    static Metadata.Partition state(int number, int epoch, List<Integer> replicas, List<Integer> isr, int minIsr) {
        return new Metadata.Partition(
                number,
                isr.isEmpty() ? -1 : isr.get(0),
                0,
                epoch,
                replicas,
                isr,
                List.of(),
                minIsr,
                List.of(),
                List.of());
    }

    Layouts apply(Plan plan) {
        plan.moves()
                .forEach(each -> put(
                        state(
                                each.move().partition().partition(),
                                1,
                                each.move().to()),
                        each.sizeBytes(),
                        ""));
        return this;
    }

    ClusterLayout layout() {
        return new ClusterLayout("c", new TreeMap<>(brokers), new TreeMap<>(partitions));
    }

    Planner planner(PlacementRules.Waiver... waivers) {
        return new Planner(layout(), new PlacementRules(90, Set.of(waivers)), topic -> true);
    }

    /** Moves and then problems, a line each. */
    static List<String> lines(Plan plan) {
        return Stream.concat(
                        plan.moves().stream()
                                .map(each -> each.move().partition() + " "
                                        + each.move().to()),
                        lines(plan.unsatisfiable()).stream())
                .toList();
    }

    static List<String> lines(List<Plan.Problem> problems) {
        return problems.stream()
                .map(each -> each.partition() + ": " + each.reason())
                .toList();
    }
}
