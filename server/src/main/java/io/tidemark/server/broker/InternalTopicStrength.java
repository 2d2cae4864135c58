package io.tidemark.server.broker;

import io.tidemark.core.config.TopicDefaults;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.InternalTopicSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Compares the replicas and the min ISR of an internal topic with what the cluster can give it by now. Pure. */
final class InternalTopicStrength {
    private InternalTopicStrength() {}

    /** The brokers that take new replicas. */
    static List<BrokerRegistration> eligibleBrokers(ClusterView view) {
        return view.brokers().values().stream()
                .filter(broker -> !view.policy().drained().contains(broker.id()))
                .toList();
    }

    /** What is weaker than the defaults of topics or the topic's own settings, as far as the live brokers allow more. */
    static Optional<Finding> weakness(
            TopicState topic, InternalTopicSpec spec, TopicDefaults defaults, ClusterView view) {
        int replicas = topic.partitions().values().stream()
                .mapToInt(PartitionState::replicationFactor)
                .min()
                .orElse(0);
        int wantedReplicas = Math.min(
                Math.max(defaults.replicationFactor(), spec.factor()),
                eligibleBrokers(view).size());
        int minIsr = minIsr(topic, defaults);
        // A min ISR of all replicas would stop the coordinators at each restart, so only the defaults can ask for that.
        int finalReplicas = Math.max(replicas, wantedReplicas);
        int wantedMinIsr = Math.max(
                Math.min(defaults.minInsyncReplicas(), finalReplicas), Math.min(spec.minIsr(), finalReplicas - 1));
        List<String> facts = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        if (replicas < wantedReplicas) {
            facts.add("replication factor " + replicas + " instead of " + wantedReplicas);
            commands.add("tidemark reassign plan set-rf " + topic.name() + "=" + wantedReplicas + " -f plan.json");
            commands.add("tidemark reassign apply -f plan.json --wait");
        }
        if (minIsr < wantedMinIsr) {
            facts.add("min.insync.replicas=" + minIsr + " instead of " + wantedMinIsr);
            commands.add("tidemark topic alter " + topic.name() + " -c min.insync.replicas=" + wantedMinIsr);
        }
        return facts.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        Finding.Kind.WEAK_INTERNAL_TOPIC,
                        topic.name(),
                        topic.name() + " has " + String.join(" and ", facts) + "; run: "
                                + String.join(" && ", commands)));
    }

    /** To the controller, an override that is not a number means all replicas. */
    private static int minIsr(TopicState topic, TopicDefaults defaults) {
        String override = topic.configs().get("min.insync.replicas");
        try {
            return override == null ? defaults.minInsyncReplicas() : Integer.parseInt(override.trim());
        } catch (NumberFormatException e) {
            return Integer.MAX_VALUE;
        }
    }

    /**
     * The moves that give each partition {@code factor} replicas; none until there are that many brokers, since two replicas with a min
     * ISR of two are available less often than one. Partitions that are being moved are left alone.
     */
    static List<PartitionTarget> growth(TopicState topic, int factor, ClusterView view) {
        List<BrokerRegistration> brokers = eligibleBrokers(view);
        return topic.partitions().values().stream()
                .filter(state -> brokers.size() >= factor
                        && state.replicas().size() < factor
                        && state.hasLeader()
                        && !state.movement().isUnderWay())
                .map(state -> new PartitionTarget(state.partition(), grown(state, factor, brokers)))
                .toList();
    }

    /** Racks without a replica come first. Both the new replicas and the preferred leaders take turns by partition. */
    private static List<Integer> grown(PartitionState state, int factor, List<BrokerRegistration> brokers) {
        int turn = state.partition().partition();
        List<Integer> replicas = new ArrayList<>(state.replicas());
        List<BrokerRegistration> candidates = new ArrayList<>(brokers);
        candidates.removeIf(broker -> state.isReplica(broker.id()));
        Collections.rotate(candidates, -turn);
        while (replicas.size() < factor) {
            List<String> racks = brokers.stream()
                    .filter(broker -> replicas.contains(broker.id()))
                    .map(BrokerRegistration::rack)
                    .toList();
            BrokerRegistration chosen = candidates.stream()
                    .filter(broker -> !racks.contains(broker.rack()))
                    .findFirst()
                    .orElse(candidates.getFirst());
            candidates.remove(chosen);
            replicas.add(chosen.id());
        }
        Collections.rotate(replicas, -turn);
        return replicas;
    }
}
