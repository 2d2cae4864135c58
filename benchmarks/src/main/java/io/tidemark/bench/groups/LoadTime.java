package io.tidemark.bench.groups;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** How long a new leader of Tidemark takes to load a partition of the offsets topic: one with few groups, and one with many. */
record LoadTime(Testbed testbed, Consumer<Figure> report) {
    static final int GROWTH = 10;

    private static final int IN_FLIGHT = 100;

    private record Shard(int partition, int groups, String lastGroup) {}

    static String series(int groups) {
        return groups + "-groups";
    }

    /** The two sizes alternate, so that both meet the same compiled code. */
    void measure(int fewGroups, int warmUps, int rounds) throws Exception {
        List<Shard> shards = List.of(fill(0, fewGroups), fill(1, fewGroups * GROWTH));
        testbed.balance();
        for (int round = -warmUps; round < rounds; round++) {
            for (Shard shard : shards) {
                List<Figure> figures = move(shard);
                if (round >= 0) {
                    figures.forEach(report);
                }
            }
        }
    }

    private Shard fill(int partition, int groups) throws Exception {
        List<String> names = GroupNames.in(partition, "stored").limit(groups).toList();
        Map<TopicPartition, OffsetAndMetadata> offsets = offsets();
        for (int from = 0; from < groups; from += IN_FLIGHT) {
            KafkaFuture.allOf(names.subList(from, Math.min(groups, from + IN_FLIGHT)).stream()
                            .map(name -> testbed.admin
                                    .alterConsumerGroupOffsets(name, offsets)
                                    .all())
                            .toArray(KafkaFuture<?>[]::new))
                    .get();
        }
        return new Shard(partition, groups, names.get(groups - 1));
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int i = 0; i < Testbed.TOPIC_PARTITIONS; i++) {
            offsets.put(new TopicPartition(Testbed.TOPIC, i), new OffsetAndMetadata(i));
        }
        return offsets;
    }

    /** Reorders the replicas. That copies no data, and Tidemark makes the first one the leader. */
    private List<Figure> move(Shard shard) throws Exception {
        TopicPartition partition = new TopicPartition(Testbed.OFFSETS_TOPIC, shard.partition());
        List<Integer> replicas = new ArrayList<>(replicas(partition));
        Collections.rotate(replicas, -1);
        int leader = replicas.getFirst();
        LoadTimer before = timer(leader);
        long beganNs = testbed.clock.monotonicNs();
        testbed.admin
                .alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        testbed.await("the new coordinator", 1, () -> testbed.coordinator(shard.lastGroup()) == leader);
        double clientMs = (testbed.clock.monotonicNs() - beganNs) / 1e6;
        var loaded = testbed.admin.listConsumerGroupOffsets(shard.lastGroup()).partitionsToOffsetAndMetadata();
        if (!loaded.get().equals(offsets())) {
            throw new IllegalStateException(shard.lastGroup() + " has other offsets after the load: " + loaded.get());
        }
        return List.of(
                new Figure(
                        GroupRow.LOAD_TIMER,
                        series(shard.groups()),
                        timer(leader).millisSince(before)),
                new Figure(GroupRow.LOAD_CLIENT, series(shard.groups()), clientMs));
    }

    private List<Integer> replicas(TopicPartition partition) throws Exception {
        return testbed.offsetsPartitions().get(partition.partition()).replicas().stream()
                .map(Node::id)
                .toList();
    }

    private LoadTimer timer(int broker) throws IOException {
        return LoadTimer.parse(testbed.brokers.metrics(broker));
    }
}
