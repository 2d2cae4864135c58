package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Isolation;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Five clients in the rack of broker 2 read, with read_committed, a partition that broker 1 leads: a local one, and a tiered one. */
final class FollowerReadsIT {
    private static final String TOPIC = "orders";
    private static final String RACK = "r2";
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Map<String, String> SETTINGS = Map.of(
            "broker.rack", "r{id}",
            "replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "log.retention.check.interval.ms", "100",
            "group.initial.rebalance.delay.ms", "0");

    private static Path clusterDirectory;
    private static TidemarkCluster cluster;

    private final Map<String, Member> members = new TreeMap<>();
    private final List<String> committed = new ArrayList<>();

    @BeforeAll
    static void startTheCluster(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        clusterDirectory = directory;
        cluster = new TidemarkCluster(directory, 3, SETTINGS);
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    @AfterEach
    void killTheClients() {
        members.values().forEach(member -> member.kill().run());
    }

    /** KAFKA-14379: Java 2.8.2 and kafkajs would stay with the follower for five minutes. */
    @Test
    void shouldReadInTheirRackAndGoOnAtTheLeaderWhenTheReplicaMovesAway(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        // Fails if: FetchSessions.preferredReplica returns -1; Redirects.onRefused returns false
        try (Admin admin = cluster.admin();
                URLClassLoader oldJava = Clients.oldClientLoader();
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "writer"),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3)))))
                    .all()
                    .get();
            startMembers(TOPIC, oldJava, directory);
            producer.initTransactions();
            Endpoint leader = http(cluster, 1);
            double followerBefore = bytesOut(http(cluster, 2), "follower");
            writeAndAwaitAll(producer);

            await("a round that the leader has no part in").atMost(PATIENCE).until(() -> {
                double before = bytesOut(leader, "leader");
                writeAndAwaitAll(producer);
                return bytesOut(leader, "leader") == before;
            });
            assertThat(bytesOut(http(cluster, 2), "follower")).isGreaterThan(followerBefore);
            assertThat(bytesOut(http(cluster, 3), "follower")).isZero();

            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition(TOPIC, 0), Optional.of(new NewPartitionReassignment(List.of(1, 3)))))
                    .all()
                    .get();
            await().atMost(PATIENCE)
                    .until(() -> admin.listPartitionReassignments()
                            .reassignments()
                            .get()
                            .isEmpty());
            writeAndAwaitAll(producer);
        }
    }

    /** Java's consumer has a fetch session; librdkafka and kafkajs have none. */
    @Test
    void shouldReadEvictedRecordsUnchangedAtTheLeaderAndInTheirRack(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (Admin admin = cluster.admin();
                URLClassLoader oldJava = Clients.oldClientLoader()) {
            TieredTopic topic = new TieredTopic(cluster, admin, System::currentTimeMillis);
            TextRecord middle = topic.middle();
            assertThat(topic.offset(OffsetSpec.forTimestamp(middle.timestampMs())))
                    .isEqualTo(middle.offset());
            assertThat(topic.offset(OffsetSpec.earliest())).isZero();
            assertThat(topic.offset(OffsetSpec.latestTiered())).isEqualTo(topic.endOffset - 1);
            assertThat(topic.offset(OffsetSpec.earliestPendingUpload())).isEqualTo(topic.endOffset);
            // The last marker has the largest timestamp, unless something just before it has the same.
            assertThat(topic.offset(OffsetSpec.maxTimestamp())).isBetween(topic.endOffset - 5, topic.endOffset - 1);
            readAtTheLeader(topic);

            await("the follower's eviction")
                    .atMost(PATIENCE)
                    .until(() -> !Files.exists(
                            clusterDirectory.resolve("broker-2/data/history-0/00000000000000000000.log")));
            startMembers(TieredTopic.PARTITION.topic(), oldJava, directory);
            List<String> offsets =
                    topic.committed.stream().map(each -> "0@" + each.offset()).toList();
            members.forEach((name, member) -> await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(member.records()).as(name).isEqualTo(offsets)));
            assertThat(metric(http(cluster, 2), line -> line.startsWith("tidemark_tier_cache_misses_total")))
                    .isPositive();
        }
    }

    private static void readAtTheLeader(TieredTopic topic) {
        TopicPartition partition = TieredTopic.PARTITION;
        TextRecord first = topic.middle();
        for (Client client : List.of(Client.JAVA_NEWEST, Client.CONFLUENT_KAFKA, Client.KAFKAJS)) {
            assertThat(client.driver(cluster.bootstrap())
                            .run(List.of(
                                    Driver.read(partition, "read_uncommitted"),
                                    Driver.read(partition, "read_committed"),
                                    Driver.time(partition, first.timestampMs()))))
                    .as(client.name())
                    .containsExactly(
                            TextRecord.line(topic.all),
                            TextRecord.line(topic.committed),
                            Long.toString(first.offset()));
        }
        assertThat(new NativeDriver(cluster.local().bootstrapEndpoints())
                        .run(List.of(
                                Driver.consume(partition, first.offset(), 1),
                                Driver.time(partition, first.timestampMs()))))
                .containsExactly(
                        TextRecord.line(topic.all.subList(topic.all.indexOf(first), topic.all.size())),
                        Long.toString(first.offset()));
    }

    private void startMembers(String topic, ClassLoader oldJava, Path directory) throws IOException {
        Map.of("java", getClass().getClassLoader(), "old-java", oldJava)
                .forEach((name, loader) -> members.put(
                        name,
                        Member.java(
                                loader,
                                Map.of(
                                        "bootstrap.servers",
                                        cluster.bootstrap(),
                                        "group.id",
                                        topic + name,
                                        "client.rack",
                                        RACK,
                                        "isolation.level",
                                        "read_committed"),
                                topic)));
        for (Client client : List.of(Client.CONFLUENT_KAFKA, Client.KAFKAJS)) {
            String arguments = String.join(" ", topic, topic + client.name(), client.name(), RACK);
            members.put(client.name(), Member.process(client.command(cluster.bootstrap()), arguments, directory));
        }
        ConsumerConfig config = ConsumerConfig.of(cluster.local().bootstrapEndpoints())
                .withIsolation(Isolation.READ_COMMITTED)
                .withRack(RACK);
        members.put("native", Member.thread(getClass().getClassLoader(), (output, stopped) -> {
            try (Consumer consumer = Tidemark.consumer(config)) {
                consumer.assign(new TreeMap<>(Map.of(new io.tidemark.model.TopicPartition(topic, 0), 0L)));
                while (!stopped.get()) {
                    consumer.poll(Duration.ofMillis(20)).forEach(read -> output.add("0@" + read.offset()));
                }
            }
        }));
    }

    /** Aborts a record and commits one. Every client must then have read exactly the committed ones. */
    private void writeAndAwaitAll(KafkaProducer<String, String> producer) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, "aborted")).get();
        producer.abortTransaction();
        producer.beginTransaction();
        committed.add("0@"
                + producer.send(new ProducerRecord<>(TOPIC, "committed")).get().offset());
        producer.commitTransaction();
        members.forEach((name, member) -> await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(member.records()).as(name).isEqualTo(committed)));
    }

    private static Endpoint http(TidemarkCluster cluster, int brokerId) {
        try (var admin = Tidemark.admin(
                new io.tidemark.client.admin.Admin.Settings(cluster.local().bootstrapEndpoints(), PATIENCE))) {
            return admin.describeCluster().join().brokers().get(brokerId).http();
        }
    }

    private static double bytesOut(Endpoint http, String role) throws IOException {
        return metric(
                http,
                line -> line.startsWith("tidemark_rack_bytes_out_total") && line.contains("role=\"" + role + "\""));
    }

    private static double metric(Endpoint http, Predicate<String> series) throws IOException {
        try (InputStream page = URI.create("http://" + http + "/metrics")
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(series)
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }
}
