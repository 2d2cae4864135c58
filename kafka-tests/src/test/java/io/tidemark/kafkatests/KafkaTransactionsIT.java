package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions of Kafka's clients. Java's newest speaks version 2 of KIP-890, all others version 1. A test's topic, group and id share a name. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KafkaTransactionsIT {
    private static final boolean PEER = Boolean.getBoolean("tidemark.kafka.peer");
    private static final int BROKERS = PEER ? 1 : 3;
    private static final int PARTITIONS = 3;
    private static final String COMMITTED = "read_committed";
    private static final String UNCOMMITTED = "read_uncommitted";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static Cluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = Cluster.start(
                directory,
                BROKERS,
                Map.of(
                        "group.initial.rebalance.delay.ms", "0",
                        "offsets.topic.num.partitions", "3",
                        "transaction.state.log.num.partitions", "3"));
        admin = cluster.admin();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
            admin.close(Duration.ZERO);
        }
    }

    /** A transaction begins only when the markers of the one before are written, so the reads need not wait. */
    @ParameterizedTest
    @CsvSource({
        "JAVA_NEWEST, ProducerFencedException",
        "JAVA_OLDEST, ProducerFencedException",
        "CONFLUENT_KAFKA, _FENCED",
        "KAFKAJS, INVALID_PRODUCER_EPOCH"
    })
    void shouldCommitAbortAndFence(Client client, String fenced) throws Exception {
        // given
        TopicPartition first = create(client.name());
        String transact = "transact " + first.topic() + " " + PARTITIONS + " ";

        // when
        List<String> results = client.driver(cluster.bootstrap())
                .run(List.of(
                        transact + "init begin send=a offset=1 commit begin send=x offset=2 abort begin send=b commit",
                        transact + "begin send=y offset=3",
                        Driver.read(first, COMMITTED),
                        Driver.read(first, UNCOMMITTED),
                        transact + "init begin",
                        transact + "zombie commit",
                        transact + "zombie send=c commit begin send=z",
                        Driver.read(first, COMMITTED),
                        transact + "abort"));

        // then
        assertThat(results.stream().map(line -> line.contains(":") ? values(line) : line))
                .containsExactly("ok", "ok", "a@0 b@4", "a@0 x@2 b@4 y@6", "ok", fenced, "ok", "a@0 b@4 c@8", "ok");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(read(new TopicPartition(first.topic(), partition), COMMITTED))
                    .isEqualTo("a@0 b@4 c@8");
        }
        assertThat(stableOffset(first)).isEqualTo(1);
    }

    /** kcat commits at the end of its input, and aborts on a signal. */
    @Test
    void shouldCommitAbortAndFenceKcat() throws Exception {
        Driver driver = Client.KCAT.driver(cluster.bootstrap());
        TopicPartition partition = create("kcat");
        List<Process> started = new ArrayList<>();
        try {
            assertThat(endInput(kcat(partition, "a", started))).contains("Transaction successfully committed");

            Process aborting = kcat(partition, "x", started);
            aborting.toHandle().destroy();
            assertThat(endInput(aborting)).contains("Aborting transaction");

            Process zombie = kcat(partition, "y", started);
            assertThat(endInput(kcat(partition, "b", started))).contains("Transaction successfully committed");
            assertThat(endInput(zombie)).contains("fenced");
            assertThat(zombie.exitValue()).isEqualTo(1);
        } finally {
            started.forEach(Process::destroyForcibly);
        }

        awaitState(partition.topic(), TransactionState.COMPLETE_COMMIT);
        assertThat(driver.run(List.of(Driver.read(partition, COMMITTED), Driver.read(partition, UNCOMMITTED))))
                .map(KafkaTransactionsIT::values)
                .containsExactly("a@0 b@6", "a@0 x@2 y@4 b@6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldHoldBackAMembersOffsetUntilTheCommitAndRefuseAFormerMember(String protocol) throws Exception {
        // given
        TopicPartition partition = create(protocol);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                protocol,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                20);
        try (var producer = producer(protocol, Map.of())) {
            ConsumerGroupMetadata member;
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(protocol));
                eventually(() -> {
                    consumer.poll(Duration.ofMillis(20));
                    assertThat(consumer.assignment()).hasSize(PARTITIONS);
                });
                // Otherwise committed() can reuse the response to an offset fetch that the last poll has sent.
                consumer.assignment().forEach(consumer::position);
                member = consumer.groupMetadata();

                // when
                producer.beginTransaction();
                producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(7)), member);

                // then
                assertThatThrownBy(() -> consumer.committed(consumer.assignment(), Duration.ofMillis(300)))
                        .isInstanceOf(TimeoutException.class);
                producer.commitTransaction();
                assertThat(consumer.committed(consumer.assignment())
                                .get(partition)
                                .offset())
                        .isEqualTo(7);
            }
            producer.beginTransaction();
            assertThatThrownBy(() ->
                            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(9)), member))
                    .isInstanceOf(CommitFailedException.class);
            producer.abortTransaction();
        }
        assertThat(stableOffset(partition)).isEqualTo(7);
    }

    @Test
    void shouldAbortATransactionThatOutlivesItsTimeout() throws Exception {
        TopicPartition partition = create("timeout");
        try (var slow = producer("timeout", Map.of("transaction.timeout.ms", 1_000))) {
            slow.beginTransaction();
            send(slow, partition, "x");
            try (var other = producer("timeout-other", Map.of())) {
                other.beginTransaction();
                send(other, partition, "a");
                other.commitTransaction();
            }

            eventually(() -> assertThat(read(partition, COMMITTED)).matches("a@[12]"));

            assertThatThrownBy(slow::commitTransaction).isInstanceOf(KafkaException.class);
        }
        awaitState("timeout", TransactionState.COMPLETE_ABORT);
        assertThatThrownBy(() -> producer("timeout", Map.of("transaction.timeout.ms", Integer.MAX_VALUE)))
                .hasMessageContaining("transaction.max.timeout.ms");
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldShowAndAbortAnOpenTransactionWithKafkasTool(String version) throws Exception {
        TopicPartition partition = create("tool-" + version.charAt(0));
        String id = partition.topic();
        String where = " --topic " + id + " --partition 0";
        try (KafkaTools tools = new KafkaTools(version, cluster.bootstrap());
                var producer = producer(id, Map.of())) {
            producer.beginTransaction();
            send(producer, partition, "x");
            TransactionDescription open = describe(id);
            String producerId = open.producerId() + "\\s+";

            assertThat(transactions(tools, "list"))
                    .containsPattern(id + "\\s+" + open.coordinatorId() + "\\s+" + producerId + "Ongoing");
            assertThat(transactions(tools, "list --duration-filter 600000")).doesNotContain(id);
            if (version.equals(Clients.NEWEST)) {
                assertThat(transactions(tools, "list --transactional-id-pattern tool-\\d"))
                        .contains(id);
                assertThat(transactions(tools, "list --transactional-id-pattern tool"))
                        .doesNotContain(id);
            }
            assertThat(transactions(tools, "describe --transactional-id " + id))
                    .containsPattern(producerId + "0\\s+Ongoing\\s+60000\\s+\\d{13}\\s+\\d+\\s+" + partition);
            assertThat(transactions(tools, "describe-producers" + where))
                    .containsPattern(producerId + "0\\s+-1\\s+0\\s+\\d{13}\\s+0");
            assertThat(transactions(tools, "find-hanging --broker-id 1 --max-transaction-timeout 0"))
                    .doesNotContain(id);

            transactions(tools, "abort --start-offset 0" + where);

            assertThat(transactions(tools, "describe-producers" + where)).containsPattern("\\d{13}\\s+None");
            assertThat(read(partition, COMMITTED)).isEmpty();
            producer.abortTransaction();
        }
    }

    @Test
    void shouldWriteSegmentsThatKafkasDumpToolReads() throws Exception {
        TopicPartition partition = create("dump");
        assertThat(new JavaDriver(cluster.bootstrap())
                        .run(List.of("transact dump 1 init begin send=kept commit begin send=dropped abort")))
                .containsExactly("ok");
        awaitState("dump", TransactionState.COMPLETE_ABORT);
        Path segment = directory.resolve(
                (PEER ? "kafka-1" : "broker-1") + "/data/" + partition + "/" + "0".repeat(20) + ".log");

        Program dump = Program.run(Clients.kafka(
                Clients.NEWEST,
                "org.apache.kafka.tools.DumpLogSegments",
                "--print-data-log",
                "--files",
                segment.toString()));

        String batch =
                ".*producerEpoch: %d .*isTransactional: true isControl: %b .*isvalid: true\\R\\| offset: %d .*%s.*\\R";
        assertThat(dump.succeeded())
                .containsPattern(batch.formatted(0, false, 0, "payload: kept")
                        + batch.formatted(1, true, 1, "endTxnMarker: COMMIT")
                        + batch.formatted(1, false, 2, "payload: dropped")
                        + batch.formatted(2, true, 3, "endTxnMarker: ABORT"));
    }

    /** The last test, because it leaves a broker dead. That broker also leads one of the partitions. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldCommitAnOpenTransactionAfterTheKillOfItsCoordinator() throws Exception {
        assumeFalse(PEER, "Kafka runs with one broker");
        create("failover");
        try (JavaTransactions producer = new JavaTransactions(cluster.bootstrap())) {
            assertThat(producer.run("transact failover 3 init begin send=x abort begin send=a offset=5"))
                    .isEqualTo("ok");

            ((TidemarkCluster) cluster)
                    .local()
                    .kill(Integer.toString(describe("failover").coordinatorId()));

            assertThat(producer.run("transact failover 3 send=b commit")).isEqualTo("ok");
        }
        awaitState("failover", TransactionState.COMPLETE_COMMIT);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(read(new TopicPartition("failover", partition), COMMITTED))
                    .isEqualTo("a@2 b@3");
        }
        assertThat(stableOffset(new TopicPartition("failover", 0))).isEqualTo(5);
    }

    /** Returns partition 0, which broker 1 leads. Each partition has another leader. */
    private static TopicPartition create(String topic) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            replicas.put(
                    partition,
                    IntStream.range(partition, partition + BROKERS)
                            .mapToObj(i -> 1 + i % BROKERS)
                            .toList());
            ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
        }
        admin.createTopics(List.of(new NewTopic(topic, replicas))).all().get();
        eventually(() -> admin.listOffsets(ends).all().get());
        return new TopicPartition(topic, 0);
    }

    private static KafkaProducer<String, String> producer(String id, Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(overrides);
        settings.putAll(Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", id));
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            producer.initTransactions();
            return producer;
        } catch (KafkaException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    private static void send(KafkaProducer<String, String> producer, TopicPartition to, String value) throws Exception {
        producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, value))
                .get();
    }

    /** Returns once the value is in the log, in an open transaction. */
    private static Process kcat(TopicPartition to, String value, List<Process> started) throws IOException {
        Process kcat = new ProcessBuilder(
                        "kcat",
                        "-P",
                        "-b",
                        cluster.bootstrap(),
                        "-m",
                        "30",
                        "-t",
                        to.topic(),
                        "-p",
                        "0",
                        "-X",
                        "transactional.id=" + to.topic())
                .redirectErrorStream(true)
                .start();
        started.add(kcat);
        // kcat reads its input in blocks, and skips empty lines.
        kcat.getOutputStream().write((value + "\n".repeat(8192)).getBytes(UTF_8));
        kcat.getOutputStream().flush();
        eventually(() -> assertThat(read(to, UNCOMMITTED)).contains(value));
        return kcat;
    }

    /** Returns what the process printed. */
    private static String endInput(Process process) throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    private static String transactions(KafkaTools tools, String arguments) {
        return tools.run("TransactionsCommand", arguments).succeeded();
    }

    private static TransactionDescription describe(String id) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get();
    }

    private static void awaitState(String id, TransactionState state) {
        eventually(() -> assertThat(describe(id).state()).isEqualTo(state));
    }

    private static long stableOffset(TopicPartition partition) {
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        return await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(
                        () -> admin.listConsumerGroupOffsets(partition.topic(), stable)
                                .partitionsToOffsetAndMetadata()
                                .get(),
                        offsets -> offsets.get(partition) != null)
                .get(partition)
                .offset();
    }

    private static String read(TopicPartition from, String isolation) {
        return values(new JavaDriver(cluster.bootstrap())
                .run(List.of(Driver.read(from, isolation)))
                .get(0));
    }

    /** A driver's records as VALUE@OFFSET. */
    private static String values(String records) {
        return TextRecord.parse(records).stream()
                .map(record -> new String(record.value(), UTF_8) + "@" + record.offset())
                .collect(Collectors.joining(" "));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
