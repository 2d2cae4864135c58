package io.tidemark.bench.silence;

import io.tidemark.client.Tidemark;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;

/** Administers the running cluster. Each call has a new client, because an old one may still wait for a silent broker. */
final class Operator {
    /** Broker n leads partition n - 1. */
    static final List<Integer> PARTITIONS = List.of(0, 1, 2);

    static final List<Endpoint> BOOTSTRAP = Hosts.IDS.stream()
            .map(id -> new Endpoint(Hosts.address(id), ServerSettings.GRPC_PORT))
            .toList();
    static final Map<String, Object> KAFKA_BOOTSTRAP =
            Map.of("bootstrap.servers", Hosts.addresses(ServerSettings.KAFKA_PORT));

    private Operator() {}

    static io.tidemark.client.admin.Admin tidemark() {
        return Tidemark.admin(new io.tidemark.client.admin.Admin.Settings(BOOTSTRAP, Duration.ofMinutes(1)));
    }

    static void setMode(io.tidemark.client.admin.Admin admin, String mode) {
        ConfigChange change =
                new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(Map.of("autopilot.mode", mode)), new TreeSet<>());
        admin.alterBrokerConfigs(change, Wire.Effect.APPLIED).join();
    }

    static int controller(Case.Layout layout) {
        if (layout == Case.Layout.KAFKA) {
            try (Admin admin = Admin.create(KAFKA_BOOTSTRAP)) {
                return join(admin.describeMetadataQuorum().quorumInfo()).leaderId();
            }
        }
        try (var admin = tidemark()) {
            return admin.describeCluster().join().controllerId();
        }
    }

    static void awaitBrokers() {
        await(
                "all brokers are live",
                admin -> join(admin.describeCluster().nodes()).size() == Hosts.IDS.size());
    }

    static void create(String topic, Map<String, String> configs) {
        Map<Integer, List<Integer>> replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
        try (Admin admin = Admin.create(KAFKA_BOOTSTRAP)) {
            join(admin.createTopics(List.of(new NewTopic(topic, replicas).configs(configs)))
                    .all());
        }
        // If a Kafka leader refuses a producer's first batch and takes its second, the first stays out of sequence.
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        PARTITIONS.forEach(each -> ends.put(new TopicPartition(topic, each), OffsetSpec.latest()));
        await(
                "the leaders serve " + topic,
                admin -> join(admin.listOffsets(ends).all()).size() == ends.size());
    }

    static void awaitInSync(String topic) {
        await(topic + " is in sync", admin -> partitions(admin, topic).allMatch(Operator::isInSync));
    }

    /** The brokers that no longer lead their partition of the topic. */
    static List<Integer> deposed(String topic) {
        try (Admin admin = Admin.create(KAFKA_BOOTSTRAP)) {
            return partitions(admin, topic)
                    .filter(each -> !each.replicas().getFirst().equals(each.leader()))
                    .map(each -> each.partition() + 1)
                    .toList();
        }
    }

    /** The ids of all committed records. */
    static List<Integer> read(String topic) {
        List<Integer> ids = new ArrayList<>();
        try (var consumer = JavaClient.consumer(topic, KAFKA_BOOTSTRAP)) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Waiting.require(topic + " is read", () -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(each -> ids.add(ByteBuffer.wrap(each.value()).getInt()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return ids;
    }

    static void delete(String topic) {
        try (Admin admin = Admin.create(KAFKA_BOOTSTRAP)) {
            join(admin.deleteTopics(List.of(topic)).all());
        }
    }

    private static boolean isInSync(TopicPartitionInfo partition) {
        return partition.isr().size() == Hosts.IDS.size();
    }

    private static Stream<TopicPartitionInfo> partitions(Admin admin, String topic) {
        return join(admin.describeTopics(List.of(topic)).allTopicNames()).values().stream()
                .flatMap(each -> each.partitions().stream());
    }

    private static void await(String what, Predicate<Admin> condition) {
        try (Admin admin = Admin.create(KAFKA_BOOTSTRAP)) {
            Waiting.require(what, () -> {
                try {
                    return condition.test(admin);
                } catch (CompletionException e) {
                    if (e.getCause() instanceof RetriableException) {
                        return false;
                    }
                    throw e;
                }
            });
        }
    }

    private static <T> T join(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }
}
