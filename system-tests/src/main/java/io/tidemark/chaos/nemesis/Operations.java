package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.ElectionType;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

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
                        strike.partition(), strike.hosts().getFirst().id()))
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
        boolean tiered = cluster.plan().hasStore();
        Wire.TopicCreation topic = new Wire.TopicCreation(
                name, SCRATCH_PARTITIONS, SCRATCH_REPLICAS, new TreeMap<>(tiered ? TierPlan.TOPIC_CONFIGS : Map.of()));
        boolean confirmed = cluster.operate(admin -> admin.createTopic(topic)).isPresent();
        if (confirmed && tiered) {
            giveRecords(cluster, name);
        }
        return undoneBy(
                strike,
                "create " + name,
                confirmed,
                () -> cluster.operate(admin -> admin.deleteTopic(name)).isPresent()
                        || (cluster.isUp() && !cluster.view().topics().containsKey(name)));
    }

    /** So that the deletion has parts to purge, and uploads to race with. Nobody reads them, so their outcome does not matter. */
    private static void giveRecords(Cluster cluster, String topic) {
        Duration patience = Duration.ofSeconds(1);
        ProducerConfig config = ProducerConfig.of(cluster.bootstrap(ClientKind.NATIVE))
                .withTimes(new ProducerConfig.Times(Duration.ZERO, patience, patience, patience));
        try (Producer producer = Tidemark.producer(config, cluster.operator().tls())) {
            for (int partition = 0; partition < SCRATCH_PARTITIONS; partition++) {
                var _ = producer.send(
                        new ProducerRecord(topic, partition, null, null, ByteBuffer.allocate(1), List.of()));
            }
        } catch (TidemarkException notTaken) {
            // No metadata within the patience, as is usual among faults. The topic is then deleted empty.
        }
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
                // Set again first: an older controller refuses to unset a key that is not there, and either call may
                // have gone unanswered.
                () -> alter(strike, Map.ofEntries(change), List.of()) && alter(strike, topic.configs(), added));
    }

    static Optional<ActiveFault> pauseLink(Strike strike) {
        return undoneBy(strike, "pause the link", setPaused(strike, true), () -> setPaused(strike, false));
    }

    private static boolean setPaused(Strike strike, boolean paused) {
        MirrorChange change = new MirrorChange.AlterLink(
                MirrorPlan.LINK, Optional.empty(), OptionalLong.empty(), Optional.of(paused));
        return strike.cluster().operate(admin -> admin.alterMirror(change)).isPresent();
    }

    static Optional<ActiveFault> reassign(Strike strike) {
        Metadata view = strike.cluster().view();
        Map<TopicPartition, List<Integer>> origins = new LinkedHashMap<>();
        Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
        List<String> moves = new ArrayList<>();
        for (TopicPartition partition : toMove(strike, view)) {
            Metadata.Partition state = view.partition(partition);
            if (state == null || state.isReassigning()) {
                return Optional.empty();
            }
            List<Integer> target = withoutOne(strike, state.replicas());
            origins.put(partition, state.replicas());
            targets.put(partition, target);
            moves.add(partition + " from " + state.replicas() + " to " + target);
        }
        return undoneBy(
                strike,
                "move " + String.join(", ", moves),
                move(strike, targets),
                () -> movesHaveEnded(strike.cluster()) && move(strike, origins));
    }

    /** The round's partition and, with other clients, one of each of their topics and of each internal topic. */
    private static List<TopicPartition> toMove(Strike strike, Metadata view) {
        List<TopicPartition> partitions = new ArrayList<>(List.of(strike.partition()));
        if (strike.recording().info().workload().otherClients()) {
            Stream.concat(OtherClientsPlan.topics().stream(), Stream.of(TopicNames.OFFSETS, TopicNames.TRANSACTIONS))
                    .flatMap(name -> Stream.ofNullable(view.topics().get(name)))
                    .forEach(topic -> partitions.add(new TopicPartition(
                            topic.name(),
                            strike.random().nextInt(topic.partitions().size()))));
        }
        return partitions;
    }

    /** The replicas in another order, one of them replaced by a spare broker, or dropped if there is none. */
    private static List<Integer> withoutOne(Strike strike, List<Integer> origin) {
        List<Integer> target = new ArrayList<>(origin);
        Collections.shuffle(target, strike.random());
        target.removeFirst();
        strike.cluster().brokers().stream()
                .map(Host::id)
                .filter(id -> !origin.contains(id))
                .findFirst()
                .ifPresent(target::add);
        return target;
    }

    private static boolean movesHaveEnded(Cluster cluster) {
        return cluster.operate(Admin::listReassignments)
                .filter(all -> all.stream().allMatch(each -> each.state().hasEnded()))
                .isPresent();
    }

    /** Whether the partitions are on these brokers, or the controller has accepted to move them there. */
    private static boolean move(Strike strike, Map<TopicPartition, List<Integer>> targets) {
        Metadata view = strike.cluster().view();
        List<PartitionMove> moves = new ArrayList<>();
        for (Map.Entry<TopicPartition, List<Integer>> target : targets.entrySet()) {
            TopicPartition partition = target.getKey();
            Metadata.Topic topic = view.topics().get(partition.topic());
            Metadata.Partition state = view.partition(partition);
            if (topic == null || state == null || state.isReassigning()) {
                return false;
            }
            if (!state.replicas().equals(target.getValue())) {
                moves.add(new PartitionMove(
                        TopicId.parse(topic.topicId()),
                        partition,
                        state.partitionEpoch(),
                        state.replicas(),
                        target.getValue()));
            }
        }
        if (moves.isEmpty()) {
            return true;
        }
        String id = "chaos-" + Long.toHexString(strike.random().nextLong());
        ReassignmentSpec spec =
                new ReassignmentSpec(id, "tidemark-chaos", ReassignmentSpec.UNTHROTTLED, moves.size(), moves);
        return strike.cluster().operate(admin -> admin.startReassignment(spec)).isPresent();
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
