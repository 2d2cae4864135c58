package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.web.Request;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import io.tidemark.model.BrokerReplicas.Replica;
import io.tidemark.model.BrokerReplicas.Role;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Topics, brokers and sizes for the tests of the pages. */
final class Examples {
    static final Storage NO_STORAGE = Storage.of(new TreeMap<>(), 0);

    private Examples() {}

    static Request get(String path, String query) {
        return Request.of(Request.Method.GET, path, query);
    }

    /** On brokers 1, 2 and 3, of which two must be in sync. */
    static Metadata.Partition partition(int number, int leader, Integer... isr) {
        return new Metadata.Partition(
                number, leader, 0, 0, List.of(1, 2, 3), List.of(isr), List.of(), 2, List.of(), List.of());
    }

    static Metadata.Partition healthy(int number) {
        return partition(number, 1, 1, 2, 3);
    }

    /** From broker 3 to broker 4, which is not in sync yet. */
    static Metadata.Partition moving(int number) {
        return new Metadata.Partition(
                number, 1, 0, 0, List.of(1, 2, 4, 3), List.of(1, 2, 3), List.of(), 2, List.of(4), List.of(3));
    }

    static Metadata.Topic topic(String name, Metadata.Partition... partitions) {
        return topic(name, Map.of(), List.of(partitions));
    }

    static Metadata.Topic topic(String name, Map<String, String> configs, List<Metadata.Partition> partitions) {
        SortedMap<Integer, Metadata.Partition> byNumber = new TreeMap<>();
        partitions.forEach(partition -> byNumber.put(partition.partition(), partition));
        return new Metadata.Topic(name, ErrorCode.NONE, "id" + name.hashCode(), new TreeMap<>(configs), byNumber);
    }

    /** With the ids from 1. */
    static Map<Integer, Metadata.Broker> brokers(int count) {
        Map<Integer, Metadata.Broker> brokers = new TreeMap<>();
        IntStream.rangeClosed(1, count)
                .forEach(id -> brokers.put(
                        id, new Metadata.Broker(id, new Endpoint("localhost", 9000 + id), null, "zone-" + id)));
        return brokers;
    }

    /** Its records have 100 bytes, and the last is not committed. */
    static Replica leader(String topic, int partition, long sizeBytes, FollowerLag... lags) {
        long records = sizeBytes / 100;
        return new Replica(
                new TopicPartition(topic, partition),
                "/data",
                Role.LEADER,
                sizeBytes,
                sizeBytes,
                records,
                records - 1,
                false,
                List.of(lags));
    }

    static Replica tiered(String topic, int partition, long localBytes, long tieredBytes) {
        return new Replica(
                new TopicPartition(topic, partition),
                "/data",
                Role.LEADER,
                localBytes,
                localBytes,
                9,
                9,
                false,
                List.of(),
                Optional.of(new BrokerReplicas.Tier(0, 5, 100, tieredBytes)));
    }

    static SortedMap<Integer, BrokerReplicas> onBroker1(Replica... replicas) {
        return new TreeMap<>(Map.of(1, new BrokerReplicas(1, List.of(), List.of(replicas))));
    }

    /** What a reader sees of some HTML, with single spaces. */
    static String text(String html) {
        return html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ").replace("&#x3D;", "=");
    }
}
