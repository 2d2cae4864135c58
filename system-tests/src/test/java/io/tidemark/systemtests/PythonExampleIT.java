package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program in another language, with stubs that a system's own protoc made of the {@code .proto} files and nothing else of
 * ours, publishes, subscribes and reads in a group while a leader is killed: examples/python. Skipped where its packages are missing.
 */
@Tag("slow")
final class PythonExampleIT {
    private static final String TOPIC = "from-python";
    private static final int RECORDS = 5_000;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Path EXAMPLE = Path.of(System.getProperty("tidemark.examples"), "python");

    @TempDir
    private Path directory;

    private CommandLine tidemark;
    private Path cluster;
    private Path out;
    private Path err;
    private final List<GroupReader> readers = new ArrayList<>();

    @BeforeEach
    void start() throws IOException, InterruptedException {
        out = directory.resolve("python.out");
        err = directory.resolve("python.err");
        int status = example("make_stubs.sh", "--check").waitFor();
        assumeTrue(status != 69, () -> "skipped: " + told());
        assertThat(status).as(told()).isZero();
        tidemark = CommandLine.inThisJvm(directory);
        cluster = directory.resolve("cluster");
        tidemark.run(
                "dev",
                "start",
                "--brokers",
                "3",
                "--dir",
                cluster.toString(),
                "--config=offsets.topic.num.partitions=3",
                "--config=transaction.state.log.num.partitions=3",
                "--config=group.consumer.heartbeat.interval.ms=250");
    }

    @AfterEach
    void stop() {
        readers.forEach(reader -> reader.process.destroyForcibly());
        if (cluster != null) {
            CommandLine.killCluster(cluster);
        }
    }

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void shouldGetEverythingInOrderWhileALeaderIsKilled() throws IOException, InterruptedException {
        // given
        createTopic(CommandLine.bootstrapOf(cluster));
        String leader = leaderOfFirstPartition();
        ProcessHandle process = processOf(leader);
        assertThat(example("make_stubs.sh", stubs()).waitFor()).as(told()).isZero();
        GroupReader first = new GroupReader("first", bootstrapBeginningWith(leader));
        GroupReader second = new GroupReader("second", CommandLine.bootstrapOf(cluster));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(readers)
                        .allSatisfy(reader -> assertThat(reader.log()).contains("owns 3 partitions")));

        GroupReader worker = new GroupReader(
                "worker", bootstrapBeginningWith(leader), "work_queue.py", "--queue=jobs", "--max-records=200");

        // when
        Process script = publishAndSubscribe(bootstrapBeginningWith(leader), RECORDS);
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> told().contains("acknowledged 1000 of") || !script.isAlive());
            // At once: the script goes on while a command starts.
            process.destroyForcibly();
            assertThat(told()).doesNotContain("acknowledged " + RECORDS + " of");
            script.waitFor();
        } finally {
            script.destroyForcibly();
        }

        // then
        assertThat(script.exitValue()).as(told()).isZero();
        assertComplete(JsonParser.parseString(Files.readString(out, StandardCharsets.UTF_8))
                .getAsJsonObject());
        assertThat(told()).as("its subscription was at the broker that died").contains("resuming at the next broker");
        assertShared(first, second);
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(worker.values().stream().distinct().count())
                                .as(worker.log())
                                .isEqualTo(RECORDS));
        worker.end();
        assertResumesAfterTheCommittedOffsets();
    }

    private void assertShared(GroupReader first, GroupReader second) throws InterruptedException {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Stream.concat(first.values().stream(), second.values().stream())
                                .distinct()
                                .count())
                        .as(first.log() + second.log())
                        .isEqualTo(RECORDS));
        assertThat(first.values()).isNotEmpty();
        assertThat(second.values()).isNotEmpty();
        assertThat(first.log()).as("its call was at the broker that died").contains("continuing at the next broker");
        first.end();
        second.end();
    }

    /** The second run's keys go to the same partitions, behind all that the group has read. */
    private void assertResumesAfterTheCommittedOffsets() throws IOException, InterruptedException {
        assertThat(publishAndSubscribe(CommandLine.bootstrapOf(cluster), 16).waitFor())
                .as(told())
                .isZero();
        GroupReader third = new GroupReader("third", CommandLine.bootstrapOf(cluster));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(third.values()).as(third.log()).hasSizeGreaterThanOrEqualTo(16));
        third.end();
        assertThat(third.values())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 16).boxed().toList());
    }

    /** A run of read_group.py or work_queue.py. */
    private final class GroupReader {
        private final Path records;
        private final Path log;
        private final Process process;

        GroupReader(String name, String bootstrap) throws IOException {
            this(name, bootstrap, "read_group.py", "--group=python");
        }

        GroupReader(String name, String bootstrap, String script, String... options) throws IOException {
            records = directory.resolve(name + ".out");
            log = directory.resolve(name + ".err");
            Stream<String> arguments =
                    Stream.concat(Stream.of("--bootstrap", bootstrap, "--topic", TOPIC), Stream.of(options));
            process = example(records, log, script, arguments.toArray(String[]::new));
            readers.add(this);
        }

        /** Of whole lines only, since the script may be writing one. */
        List<Integer> values() {
            String text = read(records);
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(line -> JsonParser.parseString(line)
                            .getAsJsonObject()
                            .get("value")
                            .getAsInt())
                    .toList();
        }

        String log() {
            return read(log);
        }

        void end() throws InterruptedException {
            process.destroy();
            assertThat(process.waitFor()).as(log()).isZero();
        }
    }

    /** At a rate at which the run is far from its end when the broker dies. */
    private Process publishAndSubscribe(String bootstrap, int records) throws IOException {
        return example(
                "publish_subscribe.py",
                "--bootstrap",
                bootstrap,
                "--topic",
                TOPIC,
                "--records",
                Integer.toString(records),
                "--rate",
                "1000",
                "--timeout",
                "240");
    }

    private void assertComplete(JsonObject report) {
        assertThat(report.get("published").getAsInt()).isEqualTo(RECORDS);
        assertThat(report.get("lost").getAsInt()).as(told()).isZero();
        assertThat(report.get("outOfOrder").getAsInt()).as(told()).isZero();
        assertThat(report.get("duplicated").getAsInt()).as(told()).isZero();
        assertThat(report.get("consumed").getAsInt()).as(told()).isGreaterThanOrEqualTo(RECORDS);
        assertThat(report.getAsJsonArray("services").asList())
                .extracting(JsonElement::getAsString)
                .contains(
                        "tidemark.v1.PlainService",
                        "grpc.health.v1.Health",
                        "grpc.reflection.v1.ServerReflection",
                        "grpc.reflection.v1alpha.ServerReflection");
    }

    private void createTopic(String bootstrap) {
        tidemark.run(
                "topic",
                "create",
                TOPIC,
                "--partitions",
                "6",
                "--replication-factor",
                "3",
                "--config",
                "min.insync.replicas=2",
                "--bootstrap",
                bootstrap);
    }

    private String leaderOfFirstPartition() {
        JsonObject topic = tidemark.json(
                "topic", "describe", TOPIC, "--bootstrap", CommandLine.bootstrapOf(cluster), "-o", "json");
        return topic.getAsJsonArray("partitions")
                .get(0)
                .getAsJsonObject()
                .get("leader")
                .getAsString();
    }

    private ProcessHandle processOf(String broker) throws IOException {
        for (JsonObject member : brokers()) {
            if (member.get("id").getAsString().equals(broker)) {
                return ProcessHandle.of(member.get("pid").getAsLong()).orElseThrow();
            }
        }
        throw new AssertionError("no broker " + broker);
    }

    private List<JsonObject> brokers() throws IOException {
        JsonObject file = JsonParser.parseString(
                        Files.readString(cluster.resolve("cluster.json"), StandardCharsets.UTF_8))
                .getAsJsonObject();
        return file.getAsJsonArray("brokers").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** All brokers, that one first: the script's subscription begins there. */
    private String bootstrapBeginningWith(String broker) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (JsonObject member : brokers()) {
            String address = member.get("address").getAsString();
            addresses.add(member.get("id").getAsString().equals(broker) ? 0 : addresses.size(), address);
        }
        return String.join(",", addresses);
    }

    private String stubs() {
        return directory.resolve("stubs").toString();
    }

    /** Starts one of the example's scripts; a later one writes over what an earlier one printed. */
    private Process example(String script, String... arguments) throws IOException {
        return example(out, err, script, arguments);
    }

    private Process example(Path stdout, Path stderr, String script, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of(EXAMPLE.resolve(script).toString()));
        line.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectOutput(stdout.toFile()).redirectError(stderr.toFile());
        builder.environment().put("TIDEMARK_STUBS", stubs());
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        return builder.start();
    }

    private String told() {
        return read(err);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
