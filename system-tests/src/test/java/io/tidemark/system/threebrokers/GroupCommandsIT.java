package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.QueueProgress;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.queue.QueueConfig;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tidemark group} and {@code consume --group}. Topic "orders" has 10 and 4 records, one for each of the last hours. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GroupCommandsIT extends CommandsIT {
    private static final Duration POLL = Duration.ofMillis(50);

    @TempDir
    private Path files;

    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        return new ThreeBrokers(
                directory,
                Map.of(
                        "kafka.listeners",
                        "127.0.0.1:0",
                        "offsets.topic.num.partitions",
                        "3",
                        "transaction.state.log.num.partitions",
                        "3",
                        "offsets.topic.replication.factor",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1",
                        "group.initial.rebalance.delay.ms",
                        "0"));
    }

    @BeforeAll
    void fill() throws Exception {
        brokers.createTopic("orders", 2, Map.of());
        write("orders", 0, 10);
        write("orders", 1, 4);
    }

    @Test
    void shouldSeekToEveryKindOfTarget() {
        assertThat(ok("group seek seeker -t orders --to latest --dry-run")).containsPattern("orders/0 +- +10 +0");
        assertThat(run("group seek seeker -t orders --to latest").code()).isEqualTo(4);
        assertThat(run("group describe seeker").err()).contains("does not exist");
        assertThat(run("group seek " + "g".repeat(2000) + " -t orders --to latest --dry-run")
                        .err())
                .contains("the group id is longer");
        assertThat(run("topic delete __consumer_offsets --dry-run").err()).contains("is internal");
        assertThat(run("group seek seeker -t orders --to +1 -y").err()).contains("no committed offset to shift");

        assertThat(run("group seek seeker -t orders --to latest", "02", "seeker\n")
                        .err())
                .contains("orders/1: - -> 4");
        assertThat(offsets("seeker")).containsExactly(10L, 4L);

        Result shifted = run("group seek seeker --to -6 -y");
        assertThat(shifted.out()).containsPattern("orders/0 +10 +4 +6");
        assertThat(shifted.err()).isEqualTo("orders/1: offset -2 is outside the log; clamped to its start, 0\n");
        ok("group seek seeker --to -150m -y");
        assertThat(offsets("seeker")).containsExactly(8L, 2L);
        ok("group seek seeker -t orders/0 --to 3 -y");
        assertThat(offsets("seeker")).containsExactly(3L, 2L);

        assertThat(ok("group lag"))
                .containsPattern("seeker +orders/1 +2 +4 +2 +7\\d{3}\\.")
                .containsPattern("seeker +total +- +- +9 +25\\d{3}\\.");
    }

    @Test
    void shouldImportAnExportUnlessItsTopicWasRecreated() throws Exception {
        brokers.createTopic("reborn", 1, Map.of());
        ok("group seek source -t orders,reborn --to latest -y");
        Path file = files.resolve("source.json");
        ok("group export source -f " + file);
        assertThat(run("group export source -f " + file).code()).isEqualTo(4);
        ok("group import copy -y -f " + file);
        assertThat(offsets("copy")).containsExactly(10L, 4L, 0L);

        ok("topic delete reborn -y");
        brokers.createTopic("reborn", 1, Map.of());
        write("reborn", 0, 1);
        Result refused = run("group import later -y -f " + file);

        assertThat(refused.code()).isEqualTo(4);
        assertThat(refused.err()).contains("line 7", "re-created");
        assertThat(offsets("later")).isEmpty();
        ok("group import later -y --ignore-topic-ids -f " + file);
        assertThat(offsets("later")).containsExactly(10L, 4L, 0L);
    }

    @Test
    void shouldCheckAWholeFileBeforeChangingAnything() throws IOException {
        Path file = Files.writeString(files.resolve("kafka.csv"), "orders,0,7\norders,2,1\n");
        String command = "group import migrated -y -f " + file;
        assertThat(run(command).err()).contains("line 2", "partitions 0 to 1");
        Files.writeString(file, """
                {"formatVersion": 1, "offsets": [{"topic": "orders", "partition": 0, "offset": 1},
                {"topic": "orders", "partition": 1, "offset": 1, "metadata": "LONG"}]}""".replace("LONG", "x".repeat(5_000)));
        assertThat(run(command).err()).contains("line 2", "offset.metadata.max.bytes");
        Files.writeString(file, "\norders,0,7\norders,1,99\n");
        ok(command + " --dry-run");
        assertThat(offsets("migrated")).isEmpty();

        assertThat(run(command).err()).contains("clamped to its end, 4");
        assertThat(offsets("migrated")).containsExactly(7L, 4L);
    }

    @Test
    void shouldShowAndProtectAnActiveGroup() throws Exception {
        brokers.createTopic("other", 1, Map.of());
        ok("group seek live -t orders/0,other --to earliest -y");
        Path file = Files.writeString(files.resolve("live.csv"), "orders,0,7");
        try (Consumer member = Tidemark.consumer(ConsumerConfig.of(brokers.bootstrap()))) {
            member.subscribe(
                    GroupConfig.of("live").withClientId("app\u001b[2J").withoutAutoCommit(), List.of("orders"));
            patiently().until(() -> !member.poll(POLL).isEmpty());

            assertThat(ok("group describe live"))
                    .contains("app\\u001b[2J", " 127.0.0.1 ", "orders/0,1")
                    .containsPattern("protocol +consumer");
            assertThat(ok("group lag live")).containsPattern("orders/1 [ -]+[\\w-]{8,} +no commit");
            for (String change : List.of(
                    "seek live --to latest", "import live -f " + file, "delete live", "delete live -t orders")) {
                assertThat(run("group " + change + " -y").code()).as(change).isEqualTo(4);
            }
            SortedMap<TopicPartition, CommittedOffset> late =
                    new TreeMap<>(Map.of(new TopicPartition("orders", 0), CommittedOffset.of("", 1, -1)));
            assertThat(admin.groups().alterOffsets("live", late))
                    .failsWithin(ThreeBrokersIT.PATIENCE)
                    .withThrowableThat()
                    .withMessageContaining("UNKNOWN_MEMBER_ID");
            ok("group delete live -t other -y");
            assertThat(offsets("live")).containsExactly(0L);
        }

        assertThat(run("group delete live").err()).contains("not confirmed");
        ok("group delete live --dry-run");
        assertThat(ok("group list")).containsPattern("live +empty");
        ok("group delete live -y");
        assertThat(ok("group list -o name")).doesNotContain("live");
    }

    @Test
    void shouldSeekExportImportAndDeleteAQueue() {
        ok("group seek jobs --queue -t orders --to latest --dry-run");
        assertThat(run("group describe jobs").err()).contains("does not exist");
        ok("group seek jobs --queue -t orders --to latest -y");
        assertChangesNothingUnlessConfirmed("group seek jobs --to -3", () -> ok("group describe jobs"));
        assertThat(ok("group seek jobs --to -3 -y")).containsPattern("orders/0 +10 +7 +3");
        assertThat(ok("group list")).containsPattern("jobs +empty +share +share");
        assertThat(ok("group lag jobs")).containsPattern("jobs +total +- +- +6 +\\S+ +0 +0 +0");

        Path file = files.resolve("jobs.json");
        assertThat(run("group export jobs -f " + file).err()).contains("--queue");
        ok("group import jobs-copy --queue -y -f " + file);
        assertThat(starts("jobs-copy")).containsExactly(7L, 1L);
        ok("group import no-queue -y -f " + file);
        assertThat(run("group import no-queue --queue -y -f " + file).err()).contains("is not a queue");
        CommittedOffset ofAnotherTopic = new CommittedOffset("1".repeat(32), 0, -1, "", 0);
        var stale = new TreeMap<>(Map.of(new TopicPartition("orders", 0), ofAnotherTopic));
        assertThatThrownBy(admin.groups().seekQueue("jobs", stale, Wire.Effect.APPLIED)::join)
                .hasMessageContaining("INVALID_REQUEST: a topic has another id");

        assertChangesNothingUnlessConfirmed("group delete jobs -t orders", () -> ok("group describe jobs"));
        ok("group delete jobs -t orders -y");
        assertThat(starts("jobs")).isEmpty();
        ok("group delete jobs-copy -y");
        assertThat(ok("group list -o name")).doesNotContain("jobs-copy");
    }

    @Test
    void shouldCountTheRecordsOfARunningQueueAndRefuseToChangeIt() throws Exception {
        brokers.createTopic("tasks", 1, Map.of());
        write("tasks", 0, 10);
        QueueConfig config = QueueConfig.of(List.of(brokers.listenerOf(1)), "workers", List.of("tasks"));
        try (QueueConsumer<byte[], byte[]> worker =
                Tidemark.queue(config, key -> key, value -> value, Optional.empty(), Optional.empty())) {
            List<QueueRecord<byte[], byte[]>> held = new ArrayList<>();
            patiently().pollInSameThread().until(() -> {
                held.addAll(worker.poll(ThreeBrokersIT.PATIENCE, 8 - held.size()));
                return held.size() == 8;
            });
            worker.reject(held.get(0));
            held.subList(1, 3).forEach(record -> worker.release(record, Duration.ofMinutes(10)));
            held.subList(6, 8).forEach(worker::accept);
            worker.commit();

            assertThat(ok("group describe workers"))
                    .contains("tidemark-java")
                    .containsPattern("tasks/0 +1 +8 +3 +2 +1 +0");
            assertThat(ok("group lag workers")).containsPattern("tasks/0 +1 +10 +7 +3\\d{4}\\.\\d +3 +2 +1 +-");
            assertThat(ok("group lag workers -o json"))
                    .contains("\"held\":3,\"delayed\":2,\"pendingDeadLetters\":0,\"givenUp\":1");
            for (String change : List.of("seek workers --to latest", "delete workers", "delete workers -t tasks")) {
                assertThat(run("group " + change + " -y").err()).contains("active members");
            }
        }
    }

    @Test
    void shouldPrintEachRecordOfAQueueOnce() throws Exception {
        String command = "orders --queue printers -f %p/%o\\n ";
        for (String option : List.of("-g g", "-o start", "-p 0", "--isolation read-committed")) {
            assertThat(run("consume " + command + option).err()).contains("cannot be combined with --queue");
        }

        List<String> lines = new ArrayList<>(finish(consume(command + "-n 3").start()));
        assertThat(lines).hasSize(3);
        lines.addAll(finish(consume(command + "-e").start()));

        assertThat(lines).hasSize(14).doesNotHaveDuplicates();
        assertThat(starts("printers")).containsExactly(10L, 4L);
    }

    @Test
    void shouldDescribeAClassicMember() {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                kafkaListener(),
                "group.id",
                "classic",
                "client.id",
                "kafka-app",
                "auto.offset.reset",
                "earliest");
        try (var member = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            member.subscribe(List.of("orders"));
            patiently().until(() -> !member.poll(POLL).isEmpty());

            assertThat(ok("group describe classic"))
                    .containsPattern("protocol +classic")
                    .containsPattern("kafka-app .* orders +orders/0,1");
        }
    }

    @Test
    void shouldConsumeEachRecordOnceAcrossRuns() throws Exception {
        List<String> first = finish(consume("orders -g reader -n 3 -f %p/%o\\n").start());
        assertThat(offsets("reader").stream().mapToLong(Long::longValue).sum()).isEqualTo(3);
        List<String> rest = finish(consume("orders -g reader -e -f %p/%o\\n").start());

        assertThat(first).hasSize(3).doesNotContainAnyElementsOf(rest);
        assertThat(rest).hasSize(11).doesNotHaveDuplicates();
        assertThat(offsets("reader")).containsExactly(10L, 4L);
    }

    @Test
    void shouldCommitAndLeaveOnASignal() throws Exception {
        Path out = files.resolve("out");
        Process process = consume("orders -g stopped -f %o\\n")
                .redirectOutput(out.toFile())
                .start();
        try {
            patiently().until(() -> Files.readAllLines(out).size() == 14);
        } finally {
            process.destroy();
        }
        process.waitFor();

        assertThat(offsets("stopped")).containsExactly(10L, 4L);
        assertThat(ok("group list")).containsPattern("stopped +empty");
    }

    @Test
    void shouldNotCommitWhatAClosedPipeRefused() throws Exception {
        brokers.createTopic("piped", 1, Map.of());
        write("piped", 0, 2);
        Process process = consume("piped -g piped -f %o\\n").start();
        try {
            try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
                assertThat(out.lines().limit(2)).containsExactly("0", "1");
            }
            write("piped", 0, 3);
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroy();
        }

        assertThat(offsets("piped")).containsExactly(2L);
    }

    @Test
    void shouldReportAWaitForAnotherMemberAndFailOnceTheTopicIsDeleted() throws Exception {
        brokers.createTopic("doomed", 1, Map.of());
        write("doomed", 0, 1);
        Path err = files.resolve("err");
        try (Consumer member = Tidemark.consumer(ConsumerConfig.of(brokers.bootstrap()))) {
            member.subscribe(GroupConfig.of("waiting").withoutAutoCommit(), List.of("doomed"));
            patiently().until(() -> !member.poll(POLL).isEmpty());
            Process process =
                    consume("doomed -g waiting -e").redirectError(err.toFile()).start();
            try {
                patiently().until(() -> Files.readString(err).contains("commit the end of 1 partition"));
                ok("topic delete doomed -y");

                assertThat(process.onExit())
                        .succeedsWithin(ThreeBrokersIT.PATIENCE)
                        .returns(1, Process::exitValue);
                assertThat(err).content().contains("there is no topic doomed");
            } finally {
                process.destroy();
            }
        }
    }

    @Test
    void shouldNameTheSeekThatContinuesAfterATruncation() throws Exception {
        // given a group that has read four records of an epoch that now ends after three
        brokers.createTopic("cut", 1, Map.of());
        TopicPartition partition = new TopicPartition("cut", 0);
        write("cut", 0, 3);
        Metadata.Topic topic = brokers.describe("cut").topics().get("cut");
        Metadata.Partition before = topic.partitions().get(0);
        brokers.transfer(partition, before.leader() % 3 + 1);
        write("cut", 0, 2);
        CommittedOffset lost = CommittedOffset.of(topic.topicId(), 4, before.leaderEpoch());
        admin.groups()
                .alterOffsets("ahead", new TreeMap<>(Map.of(partition, lost)))
                .join();

        // when
        Path err = files.resolve("err");
        Process process = consume("cut -g ahead -e").redirectError(err.toFile()).start();
        try {
            assertThat(process.onExit()).succeedsWithin(ThreeBrokersIT.PATIENCE).returns(1, Process::exitValue);
        } finally {
            process.destroy();
        }

        // then
        assertThat(err)
                .content()
                .contains("was truncated to offset 3", "tidemark group seek GROUP --topic cut/0 --to 3 ")
                .doesNotContain("Exception");
        ok("group seek ahead --topic cut/0 --to 3 -y");
        assertThat(finish(consume("cut -g ahead -e -f %o\\n").start())).containsExactly("3", "4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-g g -p 0", "-g g -o end", "--if-no-offset end"})
    void shouldRefuseOptionsThatContradictAGroup(String options) {
        Result result = run("consume orders " + options);

        assertThat(result.code()).isEqualTo(64);
        assertThat(result.err()).contains("--group");
    }

    /** Last, because it leaves a partition of the offsets topic without a leader. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldNotPassAPartialListAsWhole() {
        ok("group seek listed -t orders --to earliest -y");
        brokers.stop(3);
        awaitLive(1, 2);

        Result result = run("group list -o json --timeout 1s");

        assertThat(result.code()).isOne();
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("incomplete", "no stable leader for 1 of the 3 partitions");
    }

    private List<Long> starts(String queue) {
        return admin.groups().queueProgress(queue).join().stream()
                .map(QueueProgress::startOffset)
                .toList();
    }

    private List<Long> offsets(String group) {
        return admin.groups().offsets(group).join().values().stream()
                .map(CommittedOffset::offset)
                .toList();
    }

    /** A process, because the command writes to its own standard output. */
    private ProcessBuilder consume(String arguments) {
        List<String> line = new ArrayList<>(List.of(System.getProperty("tidemark.home") + "/bin/tidemark"));
        line.addAll(List.of(("consume " + arguments + " -b " + brokers.listenerOf(1)).split(" ", -1)));
        return new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    static List<String> finish(Process process) throws Exception {
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(process.onExit()).succeedsWithin(ThreeBrokersIT.PATIENCE).returns(0, Process::exitValue);
            return out.lines().toList();
        } finally {
            process.destroy();
        }
    }

    private String kafkaListener() {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        brokers.listenerOf(1).toString(), InsecureChannelCredentials.create())
                .build();
        try {
            return "127.0.0.1:"
                    + MetadataServiceGrpc.newBlockingStub(channel)
                            .metadata(MetadataRequest.getDefaultInstance())
                            .getBrokers(0)
                            .getKafka()
                            .getPort();
        } finally {
            channel.shutdownNow();
        }
    }
}
