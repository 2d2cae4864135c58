package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.model.Host;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ElectionType;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** What operators do to a cluster under load. A call without an answer may have been carried out, so it is undone too. */
final class Operations {
    private static final int SCRATCH_PARTITIONS = 8;
    private static final int SCRATCH_REPLICAS = 3;
    private static final List<Map.Entry<String, String>> CONFIG_CHANGES = List.of(
            Map.entry("min.insync.replicas", "3"), Map.entry("flush.messages", "10"), Map.entry("segment.ms", "1000"));

    private Operations() {}

    static Optional<ActiveFault> rollingRestart(Strike strike) {
        Cluster cluster = strike.cluster();
        for (Host broker : strike.hosts()) {
            cluster.server(broker).stop();
            cluster.server(broker).release();
            strike.expect("the cluster is healthy after the restart of " + broker, cluster::isHealthy);
        }
        return ActiveFault.momentary("restarted one by one");
    }

    static Optional<ActiveFault> transferLeader(Strike strike) {
        return strike.cluster()
                .operate(admin -> admin.transferLeader(
                        strike.partition(), strike.hosts().get(0).id()))
                .flatMap(epoch -> ActiveFault.momentary("leads " + strike.partition() + " in epoch " + epoch));
    }

    static Optional<ActiveFault> elect(Strike strike) {
        List<TopicPartition> partitions = strike.recording().info().workload().partitions();
        int term = strike.cluster().view().controllerEpoch();
        return strike.cluster()
                .operate(admin -> admin.electLeaders(ElectionType.PREFERRED, partitions, Wire.Effect.APPLIED)
                        .thenCompose(elected -> admin.resignController(term)))
                .flatMap(ended ->
                        ActiveFault.momentary("preferred leaders elected, controller epoch " + term + " ended"));
    }

    static Optional<ActiveFault> createTopic(Strike strike) {
        Cluster cluster = strike.cluster();
        // Few names, so that they are used again.
        String name = "scratch-" + strike.random().nextInt(2);
        Wire.TopicCreation topic = new Wire.TopicCreation(name, SCRATCH_PARTITIONS, SCRATCH_REPLICAS, new TreeMap<>());
        boolean confirmed = cluster.operate(admin -> admin.createTopic(topic)).isPresent();
        return undoneBy(
                strike,
                "create " + name,
                confirmed,
                () -> cluster.operate(admin -> admin.deleteTopic(name)).isPresent()
                        || (cluster.isUp() && !cluster.view().topics().containsKey(name)));
    }

    static Optional<ActiveFault> changeConfig(Strike strike) {
        Metadata.Topic topic =
                strike.cluster().view().topics().get(strike.partition().topic());
        if (topic == null) {
            return Optional.empty();
        }
        Map.Entry<String, String> change = CONFIG_CHANGES.get(strike.random().nextInt(CONFIG_CHANGES.size()));
        List<String> added = topic.configs().containsKey(change.getKey()) ? List.of() : List.of(change.getKey());
        boolean confirmed = alter(strike, Map.ofEntries(change), List.of());
        return undoneBy(
                strike,
                "set " + change + " of " + topic.name(),
                confirmed,
                // Set again first: to unset a key that is not there is refused, and either call may have gone
                // unanswered.
                () -> alter(strike, Map.ofEntries(change), List.of()) && alter(strike, topic.configs(), added));
    }

    static Optional<ActiveFault> reassign(Strike strike) {
        Metadata.Partition state = strike.cluster().view().partition(strike.partition());
        if (state == null || state.isReassigning()) {
            return Optional.empty();
        }
        List<Integer> origin = state.replicas();
        List<Integer> target = new ArrayList<>(origin);
        Collections.shuffle(target, strike.random());
        target.remove(0);
        strike.cluster().brokers().stream()
                .map(Host::id)
                .filter(id -> !origin.contains(id))
                .findFirst()
                .ifPresent(target::add);
        String detail = "move " + strike.partition() + " from " + origin + " to " + target;
        return undoneBy(
                strike, detail, move(strike, target), () -> movesHaveEnded(strike.cluster()) && move(strike, origin));
    }

    private static boolean movesHaveEnded(Cluster cluster) {
        return cluster.operate(Admin::listReassignments)
                .filter(all -> all.stream().allMatch(each -> each.state().hasEnded()))
                .isPresent();
    }

    /** Whether the partition is on these brokers, or the controller has accepted to move it there. */
    private static boolean move(Strike strike, List<Integer> target) {
        Metadata view = strike.cluster().view();
        Metadata.Topic topic = view.topics().get(strike.partition().topic());
        Metadata.Partition state = view.partition(strike.partition());
        if (topic == null || state == null || state.isReassigning()) {
            return false;
        }
        PartitionMove move = new PartitionMove(
                TopicId.parse(topic.topicId()), strike.partition(), state.partitionEpoch(), state.replicas(), target);
        String id = "chaos-" + Long.toHexString(strike.random().nextLong());
        ReassignmentSpec spec =
                new ReassignmentSpec(id, "tidemark-chaos", ReassignmentSpec.UNTHROTTLED, 1, List.of(move));
        return state.replicas().equals(target)
                || strike.cluster()
                        .operate(admin -> admin.startReassignment(spec))
                        .isPresent();
    }

    private static boolean alter(Strike strike, Map<String, String> set, List<String> unset) {
        Wire.TopicAlteration change =
                new Wire.TopicAlteration(strike.partition().topic(), new TreeMap<>(set), unset, Wire.Effect.APPLIED);
        return strike.cluster().operate(admin -> admin.alterTopic(change)).isPresent();
    }

    /** @param attempt tries once to undo the operation, and says whether it is undone */
    private static Optional<ActiveFault> undoneBy(
            Strike strike, String operation, boolean confirmed, BooleanSupplier attempt) {
        return ActiveFault.of(
                operation + (confirmed ? "" : " (not confirmed)"),
                () -> strike.expect("\"" + operation + "\" is undone", attempt));
    }
}
