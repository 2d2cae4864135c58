package io.tidemark.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.model.Finding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A bit flips on the disk after its sealed segment was read and checked. Each reader has a topic of its own and the scrubber is off, so
 * that reader is the first to meet the damage.
 */
@EnabledOnOs(OS.LINUX)
final class RottenSegmentIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int DAMAGED = 3;

    /** Each is a batch that is large enough for sendfile. */
    private static final List<String> VALUES = IntStream.range(0, 12)
            .mapToObj(i -> Character.toString('a' + i).repeat(200_000))
            .toList();

    @RegisterExtension
    static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(2)
            .set("default.replication.factor", "1")
            .set("log.scrub.bytes.per.second", "0");

    private final TidemarkCluster cluster = TIDEMARK.cluster();

    @ParameterizedTest
    @ValueSource(ints = {1 << 20, 8 << 20})
    void shouldNotServeItToKafkasConsumer(int fetchBytes) throws Exception {
        String topic = "kafka-" + fetchBytes;
        Consumer<List<String>> reader = into -> readWithKafka(topic, fetchBytes, into);
        readAndDamage(topic, reader);

        assertStopsAtTheDamage(topic, reader);
    }

    @Test
    void shouldNotServeItToOurConsumer() throws Exception {
        Consumer<List<String>> reader = into -> read("ours", into);
        readAndDamage("ours", reader);

        assertStopsAtTheDamage("ours", reader);
    }

    @Test
    void shouldNotLetAFollowerStoreIt() throws Exception {
        readAndDamage("copied", into -> read("copied", into));
        int leader = cluster.leaderOf("copied", 0);
        int follower = 3 - leader;
        byte[] stored = Files.readAllBytes(segment("copied", leader));
        int batchBytes = Long.BYTES + Integer.BYTES + ByteBuffer.wrap(stored).getInt(Long.BYTES);

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()))) {
            NewPartitionReassignment both = new NewPartitionReassignment(List.of(leader, follower));
            admin.alterPartitionReassignments(Map.of(new TopicPartition("copied", 0), Optional.of(both)))
                    .all()
                    .get();
        }

        awaitReportOfDamage("copied");
        assertThat(segment("copied", follower)).hasBinaryContent(Arrays.copyOf(stored, DAMAGED * batchBytes));
    }

    private void readAndDamage(String topic, Consumer<List<String>> reader) throws IOException, InterruptedException {
        cluster.createTopic(topic, 1, Map.of("segment.bytes", Integer.toString(2 << 20)));
        try (Producer producer = Clients.producer(cluster)) {
            VALUES.forEach(value -> producer.send(Clients.record(topic, value)).join());
        }
        List<String> values = new ArrayList<>();
        reader.accept(values);
        assertThat(values.equals(VALUES)).as("the first read is complete").isTrue();

        Path path = segment(topic, cluster.leaderOf(topic, 0));
        String stored = Files.readString(path, ISO_8859_1);
        int position = stored.indexOf(VALUES.get(DAMAGED)) + 1_000;
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            evict(file, path);
            file.write(ByteBuffer.wrap(new byte[] {(byte) (stored.charAt(position) ^ 1)}), position);
            evict(file, path);
        }
    }

    /** Drops this file from the page cache. Java has no fadvise. */
    private static void evict(FileChannel file, Path path) throws IOException, InterruptedException {
        file.force(false);
        assertThat(new ProcessBuilder("dd", "if=" + path, "iflag=nocache", "count=0")
                        .start()
                        .waitFor())
                .isZero();
    }

    private void assertStopsAtTheDamage(String topic, Consumer<List<String>> reader) {
        List<String> values = new ArrayList<>();
        assertThatThrownBy(() -> reader.accept(values)).message().containsIgnoringCase("corrupt");
        assertThat(values.stream().map(VALUES::indexOf)).containsExactly(0, 1, 2);
        awaitReportOfDamage(topic);
    }

    /** Shows that the leader has refused the read, and not the reader the batch. */
    private void awaitReportOfDamage(String topic) {
        var leader = Clients.endpoints(cluster.bootstrap()).get(cluster.leaderOf(topic, 0) - 1);
        try (var admin = Tidemark.builder().bootstrap(cluster.bootstrap()).admin()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(admin.describeHealth(leader).join())
                            .anyMatch(each -> each.kind() == Finding.Kind.LOG_CORRUPT
                                    && each.subject().equals(topic + "/0")));
        }
    }

    private void read(String topic, List<String> into) {
        try (TypedConsumer<String, String> consumer =
                Tidemark.builder().bootstrap(cluster.bootstrap()).consumer(Serdes.string(), Serdes.string())) {
            consumer.readFromStart(topic).forEach(record -> into.add(record.value()));
        }
    }

    private void readWithKafka(String topic, int fetchBytes, List<String> into) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                cluster.kafkaBootstrap(),
                "check.crcs",
                false,
                "fetch.max.wait.ms",
                50,
                "max.partition.fetch.bytes",
                fetchBytes);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> into.add(record.value()));
                return into.size() >= VALUES.size();
            });
        }
    }

    private Path segment(String topic, int broker) {
        return cluster.directory().resolve("broker-" + broker).resolve(topic + "-0/" + "0".repeat(20) + ".log");
    }
}
