package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kafka's clients produce and consume, each through its {@link Driver}. Groups are the subject of {@link KafkaGroupsIT}. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KafkaClientsIT {
    private static final boolean PEER = Boolean.getBoolean("tidemark.kafka.peer");
    private static final int BROKERS = PEER ? 1 : 3;
    private static final int LARGE_FETCH = 1 << 20;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long START_MS = System.currentTimeMillis() - 60_000;

    /** Batches of the compacted topics: codec, acks, and a key for each record, in upper case for a tombstone. */
    private static final List<String> HISTORY = List.of(
            "none all abc",
            "gzip all defg",
            "none all eg",
            "none idempotent ab",
            "none all abCe",
            "gzip all ghi",
            "none all HI");

    private static final List<Integer> WITH_TOMBSTONES = List.of(3, 5, 11, 12, 13, 14, 15, 18, 19);
    private static final List<Integer> WITHOUT_TOMBSTONES = List.of(3, 5, 11, 12, 14, 15);
    private static final TopicPartition KEPT = new TopicPartition("tombstones-kept", 0);
    private static final TopicPartition EXPIRED = new TopicPartition("tombstones-expired", 0);
    private static final List<TextRecord> history = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static Cluster cluster;
    private static Admin admin;
    /** Tidemark's own client; against Kafka, Kafka's. */
    private static Driver reference;

    private record Case(String codec, String acks) {}

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start(
                directory,
                BROKERS,
                Map.of(
                        "log.cleaner.backoff.ms",
                        "100",
                        "log.cleaner.dedupe.buffer.size",
                        "4194304",
                        "log.retention.check.interval.ms",
                        "200",
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "offsets.topic.num.partitions",
                        "1"));
        admin = cluster.admin();
        reference = PEER ? new JavaDriver(cluster.bootstrap()) : new NativeDriver(local().bootstrapEndpoints());
        if (!PEER) {
            writeHistory();
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
            admin.close(Duration.ZERO);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Order(1)
    void shouldProduceWhatBothProtocolsRead(Client client) throws Exception {
        // given
        Driver driver = client.driver(cluster.bootstrap());
        List<Case> cases = Stream.concat(
                        client.codecs().stream().map(codec -> new Case(codec, "all")),
                        client.acks().stream().map(acks -> new Case("gzip", acks)))
                .distinct()
                .toList();
        List<TopicPartition> partitions = create("from-" + client, cases.size(), Map.of());
        List<TextRecord> samples = samples(client.sendsNullHeaderValues());

        // when
        List<String> lastOffsets = driver.run(IntStream.range(0, cases.size())
                .mapToObj(i -> Driver.produce(
                        partitions.get(i), cases.get(i).codec(), cases.get(i).acks(), samples))
                .toList());

        // then
        List<String> read = awaitRecords(partitions, samples.size());
        assertThat(driver.run(consumeAll(partitions))).isEqualTo(read);
        for (int i = 0; i < cases.size(); i++) {
            Case sent = cases.get(i);
            assertThat(TextRecord.parse(read.get(i)))
                    .as("%s", sent)
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields(
                            client.setsTimestamps() ? new String[0] : new String[] {"timestampMs"})
                    .isEqualTo(samples);
            if (!sent.acks().equals("0")) {
                assertThat(lastOffsets.get(i)).as("%s", sent).isEqualTo("" + (samples.size() - 1));
            }
            RecordBatch first = stored(partitions.get(i)).get(0);
            assertThat(first.codec().name()).as("%s", sent).isEqualToIgnoringCase(sent.codec());
            assertThat(first.hasProducerId())
                    .as("%s", sent)
                    .isEqualTo(sent.acks().equals("idempotent"));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Order(2)
    void shouldConsumeWhatTidemarksClientProduced(Client client) throws Exception {
        // given
        Driver driver = client.driver(cluster.bootstrap());
        TopicPartition partition = create("to-" + client, 1, Map.of()).get(0);
        List<TextRecord> samples = samples(true);
        reference.run(client.codecs().stream()
                .map(codec -> Driver.produce(partition, codec, "idempotent", samples))
                .toList());

        // when
        List<TextRecord> read =
                TextRecord.parse(driver.run(consumeAll(List.of(partition))).get(0));

        // then
        assertThat(read)
                .isEqualTo(IntStream.range(0, client.codecs().size() * samples.size())
                        .mapToObj(offset -> samples.get(offset % samples.size()).at(offset))
                        .toList());
        assertThat(stored(partition).stream().map(batch -> batch.codec().name().toLowerCase(Locale.ROOT)))
                .hasSameElementsAs(client.codecs());
    }

    @ParameterizedTest
    @EnumSource
    @Order(3)
    void shouldCreateATopicByProducingToIt(Client client) {
        TopicPartition partition = new TopicPartition("new-" + client, 0);

        List<String> lastOffsets = client.driver(cluster.bootstrap())
                .run(List.of(
                        Driver.produce(partition, "none", "all", samples(false).subList(0, 1))));

        assertThat(lastOffsets).containsExactly("0");
        awaitRecords(List.of(partition), 1);
    }

    @ParameterizedTest
    @EnumSource
    @Order(4)
    void shouldReadAndSearchExactlyWhatCompactionLeft(Client client) throws Exception {
        // given
        assumeFalse(PEER, "Kafka does not compact the end of an idle log");
        Driver driver = client.driver(cluster.bootstrap());
        awaitCompaction();
        Map<String, String> expected = new LinkedHashMap<>();
        Map.of(KEPT, WITH_TOMBSTONES, EXPIRED, WITHOUT_TOMBSTONES).forEach((partition, offsets) -> {
            expected.put(Driver.consume(partition, 0, LARGE_FETCH), historyFrom(0, offsets));
            // One batch per fetch. A thinned batch ends with the offsets 6 and 17, but has no record there.
            expected.put(Driver.consume(partition, 0, 1), historyFrom(0, offsets));
            expected.put(Driver.consume(partition, 17, LARGE_FETCH), historyFrom(17, offsets));
        });
        expected.put(Driver.consume(KEPT, 8, LARGE_FETCH), historyFrom(8, WITH_TOMBSTONES));
        expected.put(Driver.time(KEPT, START_MS + 4), "5");
        expected.put(Driver.time(KEPT, START_MS + 6), "11");
        expected.put(Driver.time(KEPT, START_MS + 19), "19");
        expected.put(Driver.time(EXPIRED, START_MS + 16), "-1");

        // when
        List<String> results = driver.run(List.copyOf(expected.keySet()));

        // then
        assertThat(results).as("%s", expected.keySet()).containsExactlyElementsOf(expected.values());
    }

    /** The last test, because it leaves a broker dead. */
    @Test
    @Order(5)
    void shouldProduceAndConsumeThroughTheKillOfTheLeader() throws Exception {
        // given
        assumeFalse(PEER, "Kafka runs with one broker");
        TopicPartition partition =
                create("failover", 1, Map.of("min.insync.replicas", "2")).get(0);
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        List<ConsumerRecord<String, String>> read = new ArrayList<>();
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "none");
        try (var producer = producer(Map.of("batch.size", 256));
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Runnable send = () -> IntStream.range(0, 2_000)
                    .forEach(i -> sent.add(producer.send(new ProducerRecord<>("failover", "" + sent.size()))));
            Runnable catchUp = () -> await().atMost(PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(read::add);
                return read.size() >= sent.size();
            });
            send.run();
            catchUp.run();

            // when
            send.run();
            local().kill("1");
            send.run();
            catchUp.run();
        }

        // then
        assertThat(read).hasSameSizeAs(sent);
        for (int i = 0; i < sent.size(); i++) {
            assertThat(read.get(i).value()).isEqualTo("" + i);
            assertThat(read.get(i).offset()).isEqualTo(sent.get(i).get().offset());
        }
        assertThat(read.get(read.size() - 1).leaderEpoch().orElseThrow())
                .isGreaterThan(read.get(0).leaderEpoch().orElseThrow());
    }

    /** Timestamps are out of order. The first value is large, because some clients compress only if that saves bytes. */
    private static List<TextRecord> samples(boolean withNullHeaderValue) {
        byte[] binary = new byte[256];
        IntStream.range(0, binary.length).forEach(i -> binary[i] = (byte) i);
        Header[] headers = {
            new RecordHeader("twice", utf8("text")),
            new RecordHeader("twice", new byte[] {-1, -2, 1}),
            new RecordHeader("größe", new byte[0]),
            new RecordHeader("last", withNullHeaderValue ? null : utf8("set"))
        };
        return List.of(
                TextRecord.of(0, START_MS + 5, utf8("key"), utf8("value ".repeat(200)), headers),
                TextRecord.of(1, START_MS, binary, binary),
                TextRecord.of(2, START_MS + 9, null, utf8("no key")),
                TextRecord.of(3, START_MS + 9, new byte[0], utf8("empty key")),
                TextRecord.of(4, START_MS + 7, utf8("empty value"), new byte[0]),
                TextRecord.of(5, START_MS + 8, utf8("tombstone"), null));
    }

    private static void writeHistory() throws Exception {
        for (TopicPartition partition : List.of(KEPT, EXPIRED)) {
            Map<String, String> configs = Map.of(
                    "cleanup.policy", "compact",
                    "max.compaction.lag.ms", "100",
                    "segment.bytes", "1024",
                    "delete.retention.ms", partition.equals(KEPT) ? "86400000" : "0");
            create(partition.topic(), 1, configs);
        }
        for (String batch : HISTORY) {
            String[] words = batch.split(" ");
            int first = history.size();
            for (String key : words[2].split("")) {
                String lower = key.toLowerCase(Locale.ROOT);
                byte[] value = key.equals(lower) ? utf8((history.size() + key).repeat(70)) : null;
                history.add(TextRecord.of(history.size(), START_MS + history.size(), utf8(lower), value));
            }
            new JavaDriver(cluster.bootstrap())
                    .run(Stream.of(KEPT, EXPIRED)
                            .map(to -> Driver.produce(to, words[0], words[1], history.subList(first, history.size())))
                            .toList());
        }
    }

    private static String historyFrom(int start, List<Integer> offsets) {
        return TextRecord.line(offsets.stream()
                .filter(offset -> offset >= start)
                .map(history::get)
                .toList());
    }

    /** Also proves that the log has each shape that troubles some client. */
    private static void awaitCompaction() throws IOException {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).ignoreExceptions().untilAsserted(() -> {
            assertThat(stored(KEPT).stream().mapToInt(RecordBatch::recordCount).sum())
                    .isEqualTo(WITH_TOMBSTONES.size());
            assertThat(stored(EXPIRED).stream()
                            .mapToInt(RecordBatch::recordCount)
                            .sum())
                    .isEqualTo(WITHOUT_TOMBSTONES.size());
        });
        assertThat(stored(EXPIRED).stream()
                        .map(batch -> batch.baseOffset() + "-" + batch.lastOffset() + " "
                                + (Placeholder.in(batch).isPresent() ? "placeholder" : batch.recordCount())))
                .containsExactly(
                        "0-2 placeholder",
                        "3-6 2",
                        "7-8 placeholder",
                        "9-10 0",
                        "11-14 3",
                        "15-17 1",
                        "18-19 placeholder");
    }

    /** Each partition is on all brokers, and led by {@link #leader}. */
    private static List<TopicPartition> create(String topic, int partitions, Map<String, String> configs)
            throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            replicas.put(
                    partition,
                    IntStream.range(partition, partition + BROKERS)
                            .mapToObj(KafkaClientsIT::leader)
                            .toList());
        }
        admin.createTopics(List.of(new NewTopic(topic, replicas).configs(configs)))
                .all()
                .get();
        List<TopicPartition> created = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        // Wait for the leaders: a refused first request is lost with acks=0, and may be overtaken without idempotence.
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        created.forEach(partition -> ends.put(partition, OffsetSpec.latest()));
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> admin.listOffsets(ends).all().get().size() == partitions);
        return created;
    }

    private static int leader(int partition) {
        return 1 + partition % BROKERS;
    }

    /** The batches in the leader's segment files. */
    private static List<RecordBatch> stored(TopicPartition partition) throws IOException {
        List<RecordBatch> batches = new ArrayList<>();
        Path log =
                directory.resolve((PEER ? "kafka-" : "broker-") + leader(partition.partition()) + "/data/" + partition);
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.filter(name -> name.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                RecordBatches.of(ByteBuffer.wrap(Files.readAllBytes(file))).forEach(batches::add);
            }
        }
        return batches;
    }

    /** What {@link #reference} reads once each partition has committed that many records. */
    private static List<String> awaitRecords(List<TopicPartition> partitions, int count) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> reference.run(consumeAll(partitions)),
                        lines -> lines.stream()
                                .allMatch(line -> TextRecord.parse(line).size() == count));
    }

    private static List<String> consumeAll(List<TopicPartition> partitions) {
        return partitions.stream()
                .map(partition -> Driver.consume(partition, 0, LARGE_FETCH))
                .toList();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(overrides);
        settings.put("bootstrap.servers", cluster.bootstrap());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static LocalCluster local() {
        return ((TidemarkCluster) cluster).local();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }
}
