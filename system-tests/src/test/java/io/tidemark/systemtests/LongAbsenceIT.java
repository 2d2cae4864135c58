package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.TopicNames;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.record.RecordBatches;
import io.tidemark.txn.store.TxnCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a broker that was away for too long, and of state that a coordinator cannot load, on real processes. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class LongAbsenceIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String RECOPIED = "recopied";
    private static final String DIFFERENT = "different";
    private static final List<String> TOPICS = List.of(RECOPIED, DIFFERENT);
    private static final Map<String, String> SETTINGS = Map.of(
            "log.cleaner.backoff.ms", "100",
            "log.cleaner.min.cleanable.ratio", "0",
            "log.cleaner.delete.retention.ms", "100",
            "log.cleaner.replica.wait.max.ms", "0",
            "log.cleaner.compare.interval.ms", "1000",
            "replica.lag.time.max.ms", "3000",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1");

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    private void start(int brokers) {
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"), new LocalCluster.Plan(brokers, "256m", SETTINGS, ""), line -> {});
        cluster.start();
    }

    @AfterEach
    void stop() {
        cluster.killAll();
    }

    // I27. Fails if: ReplicaFetchMapper drops the forgotten bound or the census; GrpcTransport sends no transfer
    @Test
    @Tag("slow")
    void shouldCopyAfreshReportOtherKeysAndHandOver() throws IOException {
        // given
        start(3);
        for (String topic : TOPICS) {
            run("topic create " + topic + " -p 1 -r 3 -c cleanup.policy=compact -c segment.bytes=1024");
            produce(topic, "gone:deleted-value");
        }
        eventually(() -> run("group seek readers -t " + RECOPIED + " --to 1 -y"));
        eventually(() -> assertThat(TOPICS).allMatch(this::hasDeletedValue));
        cluster.kill("3");
        for (String topic : TOPICS) {
            produce(topic, "gone:");
            eventually(() -> {
                produce(topic, "kept:" + "x".repeat(900));
                assertThat(forgottenLine(1, topic)).isNotEmpty().isEqualTo(forgottenLine(2, topic));
            });
        }
        // With this line the replica continues its log, as under a version that knew nothing of missed deletions.
        Files.write(metadata(3, DIFFERENT), forgottenLine(1, DIFFERENT), StandardOpenOption.APPEND);
        Files.write(
                broker(3).resolve("server.properties"), List.of("group.memory.max.bytes=1"), StandardOpenOption.APPEND);

        // when
        cluster.restart("3");

        // then
        eventually(() -> run("partition transfer-leader " + RECOPIED + "/0 3"));
        assertThat(run("consume " + RECOPIED + " -o start -e -f %k\\n").lines()).containsOnly("kept");
        eventually(() -> assertThat(health())
                .contains(DIFFERENT + "/0 has other keys")
                .doesNotContain(RECOPIED + "/0 has other keys"));

        // when: the command may never see broker 3 lead, so its outcome does not count
        eventually(() -> assertThat(run("partition list --under-replicated -o name --topic __consumer_offsets"))
                .isEmpty());
        execute("partition transfer-leader __consumer_offsets/0 3");

        // then
        eventually(() -> assertThat(health()).contains("coordinator-handed-over"));
        eventually(() -> assertThat(run("group export readers")).contains(RECOPIED));
    }

    // Fails if: GroupShard.checkReadable() or TxnShard.serveUnreadable() gives a code that Kafka's clients retry
    @Test
    void shouldFailTheClientsOfUndecodableRecordsUntilAnOperatorDeletesThem() throws IOException {
        // given
        start(1);
        run("topic create orders -p 1 -r 1");
        eventually(() -> run("group seek readers -t orders --to 0 -y"));
        String servers = cluster.kafkaBootstrap();
        try (var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", servers, "transactional.id", "billing"),
                        new StringSerializer(),
                        new StringSerializer());
                var consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", servers, "group.id", "readers"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("orders", "open"))).succeedsWithin(PATIENCE);

            // when
            cluster.kill("1");
            appendLaterVersion(TopicNames.OFFSETS, RecordCodec.encode(RecordKey.head("readers")));
            appendLaterVersion(TopicNames.TRANSACTIONS, TxnCodec.key("billing"));
            cluster.restart("1");

            // then
            consumer.subscribe(List.of("orders"));
            assertThatThrownBy(() -> consumer.poll(PATIENCE)).hasMessageContaining("policy");
            assertThatThrownBy(producer::commitTransaction).hasMessageContaining("unexpected error");
        }
        eventually(() -> assertThat(health()).contains("tidemark group delete", "tidemark txn abort"));

        // when
        assertThat(run("group export readers")).contains("orders");
        run("group delete readers -y");
        assertThat(run("txn abort billing -y")).startsWith("deleted the record of billing");
        run("txn abort --partition orders/0 --first-offset 0 -y");

        // then
        eventually(() -> assertThat(health()).doesNotContain("coordinator-state-unreadable"));
    }

    private void appendLaterVersion(String topic, ByteBuffer key) throws IOException {
        Path segment = firstSegment(1, topic);
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1_000, 1_000);
        builder.tryAppend(0, key, ByteBuffer.wrap(new byte[] {0, 99}), List.of());
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        for (RecordBatch earlier : RecordBatches.of(ByteBuffer.wrap(Files.readAllBytes(segment)))) {
            RecordBatch.at(batch, 0).assign(earlier.nextOffset(), earlier.partitionLeaderEpoch());
        }
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.APPEND)) {
            file.write(batch);
        }
    }

    private boolean hasDeletedValue(String topic) {
        return firstSegment(3, topic).toFile().length() > 0;
    }

    private List<String> forgottenLine(int id, String topic) throws IOException {
        return Files.readAllLines(metadata(id, topic)).stream()
                .filter(line -> line.startsWith("forgotten_below"))
                .toList();
    }

    private Path firstSegment(int id, String topic) {
        return metadata(id, topic).resolveSibling("00000000000000000000.log");
    }

    private Path metadata(int id, String topic) {
        return broker(id).resolve("data/" + topic + "-0/partition.metadata");
    }

    private Path broker(int id) {
        return directory.resolve("cluster/broker-" + id);
    }

    private void produce(String topic, String line) throws IOException {
        run("produce " + topic + " -K : -Z --from-file " + Files.write(directory.resolve("input"), List.of(line)));
    }

    private String health() {
        return execute("cluster health -o json").out();
    }

    private String run(String command) {
        CommandLine.Result result = execute(command);
        assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    private CommandLine.Result execute(String command) {
        return CommandLine.inThisJvm(directory).execute((command + " -b " + cluster.bootstrap()).split(" "));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).untilAsserted(assertion);
    }
}
