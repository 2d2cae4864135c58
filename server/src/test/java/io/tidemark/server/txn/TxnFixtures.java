package io.tidemark.server.txn;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.server.metadata.ClusterView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Batches and cluster states for the tests of transactions. */
public final class TxnFixtures {
    private static final TopicId TOPIC_ID = new TopicId(1, 2);
    private static final Endpoint ADDRESS = new Endpoint("127.0.0.1", 1);

    private TxnFixtures() {}

    /** A transactional batch of one record. */
    public static ByteBuffer batch(ProducerIdAndEpoch producer, int sequence, String value) {
        return batch(producer, sequence, value, 1);
    }

    public static ByteBuffer batch(ProducerIdAndEpoch producer, int sequence, String value, long timestampMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 20, 1 << 20);
        builder.tryAppend(timestampMs, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
        return builder.buildTransactional(new ProducerStamp(producer.id(), producer.epoch(), sequence));
    }

    static PartitionState state(TopicPartition partition, int leader) {
        return new PartitionState(
                TOPIC_ID, partition, leader, 1, 1, List.of(1, 2, 3), List.of(), List.of(), 1, 1, Movement.NONE);
    }

    /** Brokers 1 to 3 are registered. */
    static ClusterView view(Map<TopicPartition, Integer> leaders) {
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        for (int id = 1; id <= 3; id++) {
            brokers.put(id, new BrokerRegistration(id, 1, 1, ADDRESS, ADDRESS, ADDRESS, "", List.of(), -1));
        }
        SortedMap<String, TopicState> topics = new TreeMap<>();
        leaders.forEach((partition, leader) -> {
            TopicState empty = new TopicState(partition.topic(), TOPIC_ID, new TreeMap<>(), new TreeMap<>());
            topics.put(empty.name(), topics.getOrDefault(empty.name(), empty).with(state(partition, leader)));
        });
        return new ClusterView(1, 1, brokers, topics, BrokerPolicy.NONE);
    }

    /** A cluster with only that partition, led by broker 1. */
    public static ClusterView view(TopicPartition partition, MirrorState mirror, Map<String, String> configs) {
        TopicState topic = new TopicState(partition.topic(), TOPIC_ID, new TreeMap<>(configs), new TreeMap<>())
                .with(state(partition, 1).withMirror(mirror));
        return new ClusterView(1, 1, new TreeMap<>(), new TreeMap<>(Map.of(topic.name(), topic)), BrokerPolicy.NONE);
    }

    public static SortedSet<TopicPartition> sorted(TopicPartition... partitions) {
        return new TreeSet<>(List.of(partitions));
    }
}
