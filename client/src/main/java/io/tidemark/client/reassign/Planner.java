package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Plans reassignments. The same layout always gives the same plan, which is empty if the layout already meets the goal.
 * A replica that need not move stays, and keeps its position in the replica list unless leaders are balanced.
 * Partitions that cannot reach the goal under the {@link PlacementRules} are listed with the reason; a goal that makes
 * no sense for the cluster throws {@link IllegalArgumentException}. Immutable.
 */
public final class Planner {
    private final ClusterLayout layout;
    private final PlacementRules rules;
    private final Predicate<String> topics;
    private final ToLongFunction<ClusterLayout.Partition> inflow;

    /** What balancing evens out, beside preferred leaders. */
    public enum Objective {
        /** Replicas per broker, by moving the smallest. */
        COUNT,
        /** Replicas per broker, then bytes. */
        BYTES,
        /** Replicas per broker, then the bytes per second that producers write to them: see {@link Planner#withInflowSince}. */
        LOAD
    }

    /** @param topics which topics may move; only these count for the balance */
    public Planner(ClusterLayout layout, PlacementRules rules, Predicate<String> topics) {
        this(layout, rules, topics, partition -> 0);
    }

    private Planner(
            ClusterLayout layout,
            PlacementRules rules,
            Predicate<String> topics,
            ToLongFunction<ClusterLayout.Partition> inflow) {
        this.layout = layout;
        this.rules = rules;
        this.topics = topics;
        this.inflow = inflow;
    }

    /**
     * Returns a planner that computes each partition's load from a layout read {@code seconds} earlier. Without it, all
     * partitions count as idle.
     */
    public Planner withInflowSince(ClusterLayout earlier, double seconds) {
        return new Planner(layout, rules, topics, partition -> Math.round(partition.appendedSince(earlier) / seconds));
    }

    /** Gives the brokers their share of replicas and leaders; no other broker receives a copy. */
    public Plan addBrokers(Set<Integer> added, Objective objective) {
        added.forEach(this::requireReady);
        Draft draft = draft(objective);
        new ReplicaBalance(draft, objective).evenCounts(added::contains);
        new LeaderBalance(draft).even();
        return draft.plan();
    }

    /** Repairs racks, then evens out replicas, bytes and leaders over the brokers that are ready. */
    public Plan rebalance(Objective objective) {
        Draft draft = draft(objective);
        draft.entries().forEach(choice(draft)::spread);
        ReplicaBalance balance = new ReplicaBalance(draft, objective);
        do {
            balance.evenCounts(broker -> true);
        } while (balance.evenWeights());
        new LeaderBalance(draft).even();
        return draft.plan();
    }

    /** Evens out preferred leaders; copies nothing. */
    public Plan leaders() {
        Draft draft = draft();
        new LeaderBalance(draft).even();
        return draft.plan();
    }

    /** Spreads each partition over as many racks as there are, or as it has replicas. */
    public Plan repairRacks() {
        Draft draft = draft();
        draft.entries().forEach(choice(draft)::spread);
        return draft.plan();
    }

    /** Moves every replica off the brokers, which may be down, and no other replica. */
    public Plan decommission(Set<Integer> leaving) {
        leaving.forEach(this::requireKnown);
        Draft draft = draft();
        draft.entries().forEach(entry -> choice(draft).evacuate(entry, leaving));
        return draft.plan();
    }

    /** Replaces each broker in the map's keys, which may be down, with the broker that it maps to. */
    public Plan replace(Map<Integer, Integer> successors) {
        successors.keySet().forEach(this::requireKnown);
        successors.values().forEach(this::requireReady);
        Draft draft = draft();
        draft.entries()
                .forEach(entry -> draft.assign(
                        entry,
                        entry.origin.stream()
                                .map(id -> successors.getOrDefault(id, id))
                                .toList(),
                        "replace broker"));
        return draft.plan();
    }

    /** Gives each named topic its replication factor. */
    public Plan setReplicationFactors(Map<String, Integer> factors) {
        factors.forEach((topic, factor) -> {
            require(isSelected(new TopicPartition(topic, 0)), "there is no topic " + topic + ", or it is excluded");
            require(factor >= 1, "the replication factor must be at least 1, not " + factor);
        });
        Draft draft = draft();
        for (Entry entry : draft.entries()) {
            choice(draft)
                    .resize(entry, factors.getOrDefault(entry.partition.name().topic(), entry.origin.size()));
        }
        return draft.plan();
    }

    /** Gives each named partition exactly these replicas. */
    public Plan move(Map<TopicPartition, List<Integer>> targets) {
        targets.keySet()
                .forEach(name -> require(isSelected(name), "there is no partition " + name + ", or it is excluded"));
        Draft draft = draft();
        draft.entries()
                .forEach(entry ->
                        draft.assign(entry, targets.getOrDefault(entry.partition.name(), entry.origin), "requested"));
        return draft.plan();
    }

    /** The single steps that the autopilot takes. Not part of the API. */
    public Steps steps(Steps.Scope scope) {
        return new SingleSteps(layout, rules, topics, scope);
    }

    private ReplicaChoice choice(Draft draft) {
        return new ReplicaChoice(layout, rules, draft);
    }

    private Draft draft() {
        return draft(Objective.BYTES);
    }

    private Draft draft(Objective objective) {
        return new Draft(
                layout,
                rules,
                topics,
                objective == Objective.LOAD ? inflow : ClusterLayout.Partition::sizeBytes,
                new Steps.Scope(partition -> true, ClusterLayout.Partition::sizeBytes));
    }

    private boolean isSelected(TopicPartition name) {
        return layout.partitions().containsKey(name) && topics.test(name.topic());
    }

    private void requireReady(int broker) {
        Optional<String> refusal = rules.refusal(layout, broker, Incoming.NOTHING);
        require(refusal.isEmpty(), refusal.orElse(""));
    }

    private void requireKnown(int broker) {
        require(
                layout.isLive(broker) || !layout.partitionsOn(broker).isEmpty(),
                "broker " + broker + " is not live and holds no replicas");
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
