package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.FreePorts;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three brokers of a release and their ZooKeeper one at a time, then rolls back. A producer with acks=all and a consumer of
 * each version run throughout; none may report an error, and each consumer must get every record once and in order.
 */
final class RollingUpgradeIT {
    private static final int TICK_MS = 20;
    /** Leaves the processors to the restarts, and still gives each restart dozens of requests. */
    private static final int LIGHT_TICK_MS = 100;

    private static final int RECORDS_PER_TICK = 10;
    private static final int BROKERS = 3;
    private static final int PARTITIONS = 6;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Map<String, String> TABLE_CONFIGS =
            Map.of("cleanup.policy", "compact", "compression.type", "lz4", "preallocate", "true");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    private final List<Client> producers = new ArrayList<>();
    private final List<Client> consumers = new ArrayList<>();
    private String cluster;
    private String bootstrap;
    private volatile int sentByEach;

    private record Client(String name, Process process, Path out, Path err) {}

    @AfterEach
    void stop() {
        ticks.shutdownNow();
        producers.forEach(client -> client.process().destroyForcibly());
        consumers.forEach(client -> client.process().destroyForcibly());
        if (cluster != null) {
            new CommandLine(directory).run("dev", "stop", "--dir", cluster);
        }
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldUpgradeFromTheLastReleaseAndRollBackOneBroker() throws Exception {
        // given
        CommandLine released =
                new CommandLine(Collections.max(List.of(Release.values())).distribution(), directory);
        CommandLine current = CommandLine.inThisJvm(directory);
        Future<?> load = startUnderLoad(released, current, LIGHT_TICK_MS);

        // when
        switchTo(current, "--checks=1", "--interval=0s");
        assertThat(current.json("autopilot", "status", "--output=json", bootstrap)
                        .get("mode")
                        .getAsString())
                .isEqualTo("advise");
        current.run("topic", "create", "newer", "-r", "3", "-c", "cleanup.policy=compact", bootstrap);
        released.run("dev", "restart", "1", "--dir", cluster);
        current.run("cluster", "health", "--wait-healthy", "--timeout=120s", bootstrap);

        // then
        assertThat(load).isNotDone();
        assertNativeClientsLostNothing();
        assertThat(released.run("config", "get", "topic", "newer", "cleanup.policy", bootstrap))
                .contains("compact");
        CommandLine.killCluster(Path.of(cluster));
    }

    /**
     * Between the upgrade from the first release and the rollback, a further rolling restart turns the Kafka listener on while Kafka's
     * producer runs. At the end the storage format is raised, which locks the release out.
     */
    @Test
    @Tag("slow")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldUpgradeAndRollBackWithoutAnErrorInAnyClient() throws Exception {
        // given
        CommandLine released = new CommandLine(Release.FIRST.distribution(), directory);
        CommandLine current = new CommandLine(directory);
        Future<?> load = startUnderLoad(released, current, TICK_MS);
        released.run("topic", "create", "from-kafka", "-p", "" + PARTITIONS, "-r", "3", bootstrap);

        // when
        switchTo(current);
        current.run("topic", "create", "newer", "-r", "3", "-c", "cleanup.policy=compact", bootstrap);
        current.run("topic", "create", "deleted", "-r", "3", bootstrap);
        current.run("topic", "delete", "deleted", "--yes", bootstrap);
        current.run("acl", "create", "--principal=app", "--operation=write", "--transactional-id=pay*", bootstrap);
        List<String> fromKafka = addKafkaListeners(current);
        removeKafkaListeners();
        switchTo(released);

        // then
        assertThat(load).isNotDone();
        assertNativeClientsLostNothing();
        assertThat(released.run("config", "get", "topic", "newer", "cleanup.policy", bootstrap))
                .contains("compact");
        assertThat(consume(released, "from-kafka")).isEqualTo(sorted(fromKafka));
        assertKafkaTopicSurvived(released, current);
        assertRaisedFormatLocksOut(Release.FIRST, 1, current);
        assertThat(consume(current, "from-kafka")).isEqualTo(sorted(fromKafka));
        System.out.printf(
                "%d records acknowledged and read by both consumers, and %d of Kafka's producer%n",
                producers.size() * sentByEach, fromKafka.size());
    }

    /** Queues are refused while a rollback is possible, so the release finds nothing that it cannot read. */
    @Test
    @Tag("slow")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldRollBackToTheThirdReleaseUntilTheFormatAllowsQueues() throws Exception {
        // given
        CommandLine released = new CommandLine(Release.THIRD.distribution(), directory);
        CommandLine current = new CommandLine(directory);
        Future<?> load = startUnderLoad(released, current, TICK_MS);

        // when
        switchTo(current);
        assertThat(List.of(
                        current.execute("consume", "t", "--queue=jobs", "-n=1", bootstrap),
                        current.execute("group", "seek", "jobs", "--queue", "-t=t", "--to=earliest", "-y", bootstrap)))
                .allSatisfy(refused -> assertThat(refused.err()).contains("cluster upgrade-format"));
        current.run("config", "set", "group", "jobs", "share.delivery.count.limit=3", bootstrap);
        current.run("consume", "t", "--group=readers", "-n=1", bootstrap);
        switchTo(released);
        assertThat(released.run("group", "list", "-o", "name", bootstrap).lines())
                .containsExactly("readers");
        switchTo(current);

        // then
        assertThat(load).isNotDone();
        assertNativeClientsLostNothing();
        assertRaisedFormatLocksOut(Release.THIRD, 3, current);
        current.run("cluster", "health", "--wait-healthy", "--timeout=60s", bootstrap);
        assertThat(current.run("consume", "t", "--queue=jobs", "-e", bootstrap).lines())
                .hasSize(producers.size() * sentByEach);
        assertThat(current.run("config", "get", "group", "jobs", "share.delivery.count.limit", bootstrap)
                        .strip())
                .isEqualTo("3");
        assertReleasedCommandsShowTheQueue();
    }

    /** The first release has no groups. */
    private void assertReleasedCommandsShowTheQueue() {
        for (Release release : List.of(Release.SECOND, Release.THIRD)) {
            CommandLine released = new CommandLine(release.distribution(), directory);
            assertThat(released.run("group", "list", bootstrap)).containsPattern("jobs +empty +unknown +share");
            assertThat(released.run("group", "describe", "jobs", bootstrap)).contains("share");
            assertThat(released.run("group", "lag", bootstrap)).containsPattern("jobs +t/0 +(\\d+) +\\1 +0 ");
        }
    }

    /** Starts a cluster of the release and the clients of both versions. The result is done once the load has failed. */
    private Future<?> startUnderLoad(CommandLine released, CommandLine current, int tickMs) throws IOException {
        cluster = directory.resolve("cluster").toString();
        released.run(
                "dev",
                "start",
                "--dir",
                cluster,
                "--config=min.insync.replicas=2",
                "--config=log.retention.check.interval.ms=1000");
        bootstrap = "--bootstrap=" + CommandLine.bootstrapOf(Path.of(cluster));
        released.run("topic", "create", "t", "-p", "" + PARTITIONS, "-r", "3", bootstrap);
        startClients("released", released);
        startClients("current", current);
        Future<?> load = ticks.scheduleWithFixedDelay(this::send, 0, tickMs, TimeUnit.MILLISECONDS);
        awaitRecords(1);
        return load;
    }

    private void assertNativeClientsLostNothing() throws Exception {
        ticks.shutdown();
        assertThat(ticks.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        for (Client producer : producers) {
            producer.process().getOutputStream().close();
            assertThat(producer.process().waitFor())
                    .as(Files.readString(producer.err()))
                    .isZero();
            assertThat(producer.err()).content().isEmpty();
        }
        awaitRecords(producers.size() * sentByEach);
        for (Client consumer : consumers) {
            assertThat(consumer.err()).isEmptyFile();
            List<String> lines = Files.readAllLines(consumer.out());
            for (Client producer : producers) {
                assertThat(countInOrder(lines, producer.name())).isEqualTo(sentByEach);
            }
        }
    }

    /** Returns what Kafka's producer wrote from the time when only broker 1 had the listener. */
    private List<String> addKafkaListeners(CommandLine current) throws Exception {
        int sentBefore = sentByEach;
        List<String> addresses = FreePorts.of(new SystemRandomness()).find(BROKERS).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
        for (int id = 1; id <= BROKERS; id++) {
            Files.write(configFile(id), List.of("kafka.listeners=" + addresses.get(id - 1)), StandardOpenOption.APPEND);
        }
        current.run("dev", "restart", "1", "--dir", cluster);
        String kafka = addresses.get(0);
        int sent;
        try (KafkaLoad kafkaLoad = new KafkaLoad(kafka)) {
            Future<?> load = kafkaLoad.start("from-kafka");
            current.run("cluster", "health", "--wait-healthy", "--timeout=60s", bootstrap);
            switchTo(current);
            assertThat(load).isNotDone();
            sent = kafkaLoad.finish();
        }
        List<String> lines = KafkaLoad.read(kafka, "from-kafka");
        assertThat(countInOrder(lines, "kafka")).isEqualTo(sent);
        // The load goes on, so the newest records of one partition may be read and older ones of another not.
        assertThat(numbersInOrder(KafkaLoad.read(kafka, "t"), "released").subList(0, sentBefore))
                .isEqualTo(IntStream.range(0, sentBefore).boxed().toList());
        createKafkaTopic(kafka);
        return lines;
    }

    /** Its records are older than the default retention, so a broker that overlooks cleanup.policy deletes them. */
    private static void createKafkaTopic(String kafka) throws Exception {
        long timestampMs = System.currentTimeMillis() - Duration.ofDays(30).toMillis();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka));
                var producer = KafkaLoad.producer(kafka)) {
            admin.createTopics(List.of(new NewTopic("table", 1, (short) BROKERS).configs(TABLE_CONFIGS)))
                    .all()
                    .get();
            for (String key : List.of("a", "b")) {
                producer.send(new ProducerRecord<>("table", 0, timestampMs, key, key))
                        .get();
            }
        }
    }

    private void removeKafkaListeners() throws IOException {
        for (int id = 1; id <= BROKERS; id++) {
            List<String> lines = Files.readAllLines(configFile(id));
            Files.write(
                    configFile(id),
                    lines.stream().filter(line -> !line.startsWith("kafka.")).toList());
        }
    }

    /** The release does not show Kafka's settings. It must keep them, also when it changes others, for the next upgrade. */
    private void assertKafkaTopicSurvived(CommandLine released, CommandLine current) {
        assertThat(consume(released, "table")).containsExactly("0 a", "0 b");
        released.run("config", "set", "topic", "table", "delete.retention.ms=123456", bootstrap);
        assertThat(released.run("config", "get", "topic", "table", "cleanup.policy", bootstrap))
                .contains("compact");
        released.run("acl", "create", "--principal=app", "--operation=read", "--topic=table", bootstrap);
        released.run("dev", "stop", "--dir", cluster);
        current.run("dev", "start", "--dir", cluster);
        assertThat(current.run("acl", "list", bootstrap)).contains("topic table", "transactional id pay*");
        assertThat(released.run("acl", "list", bootstrap)).contains("topic table");
        TABLE_CONFIGS.forEach((key, value) -> assertThat(current.run("config", "get", "topic", "table", key, bootstrap))
                .contains(value));
    }

    private void assertRaisedFormatLocksOut(Release release, int format, CommandLine current) throws Exception {
        CommandLine released = new CommandLine(release.distribution(), directory);
        released.run("dev", "restart", "3", "--dir", cluster);
        current.run("cluster", "health", "--wait-healthy", "--timeout=60s", bootstrap);
        String[] addresses = CommandLine.bootstrapOf(Path.of(cluster)).split(",");
        assertThat(refusedRaise(current, addresses[0])).contains("broker 3", "upgrade it");
        // The first release lacks the call, so the command knows only the address that it has asked.
        assertThat(refusedRaise(current, addresses[2]))
                .contains("broker " + (release == Release.FIRST ? addresses[2] : "3"), "upgrade it");

        current.run("dev", "restart", "3", "--dir", cluster);
        current.run("cluster", "health", "--wait-healthy", "--timeout=60s", bootstrap);
        assertThat(current.run("cluster", "upgrade-format", "--yes", bootstrap)).contains("from " + format + " to 4");
        Path meta = Path.of(cluster, "broker-3/data/meta.properties");
        await().untilAsserted(() -> assertThat(meta).content().startsWith("version=4"));

        current.run("dev", "kill", "3", "--dir", cluster);
        assertThat(failedStart(release, configFile(3))).contains("meta.properties", "its version is 4");
        Path empty = Files.write(
                directory.resolve("empty.properties"),
                Files.readAllLines(configFile(3)).stream()
                        .map(line -> line.startsWith("log.dirs") ? "log.dirs=" + directory.resolve("empty") : line)
                        .toList());
        assertThat(failedStart(release, empty)).contains("this cluster has storage format 4");
        current.run("dev", "restart", "3", "--dir", cluster);
    }

    private static String refusedRaise(CommandLine current, String broker) {
        CommandLine.Result refused = current.execute("cluster", "upgrade-format", "--yes", "--bootstrap=" + broker);
        assertThat(refused.status()).isNotZero();
        return refused.err();
    }

    /** What a released broker prints before it exits. */
    private String failedStart(Release release, Path config) throws Exception {
        Path out = Files.createTempFile(directory, "refused", ".out");
        Process broker = new ProcessBuilder(
                        release.distribution().resolve("bin/tidemark-server").toString(), "--config", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            assertThat(broker.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(broker.exitValue()).isNotZero();
            return Files.readString(out);
        } finally {
            broker.destroyForcibly();
        }
    }

    private List<String> consume(CommandLine version, String topic) {
        return sorted(version.run("consume", topic, "-o", "start", "-e", "-f", "%p %v\\n", "--no-progress", bootstrap)
                .lines()
                .toList());
    }

    private static List<String> sorted(List<String> lines) {
        return lines.stream().sorted().toList();
    }

    private Path configFile(int broker) {
        return Path.of(cluster, "broker-" + broker, "server.properties");
    }

    private void switchTo(CommandLine version, String... options) throws IOException {
        int sentBefore = sentByEach;
        version.takeOver(Path.of(cluster), options);
        assertThat(sentByEach).isGreaterThan(sentBefore);
        awaitRecords(producers.size() * sentByEach);
    }

    private void startClients(String name, CommandLine version) throws IOException {
        producers.add(start(name, version.process("produce", "t", "--acks=all", "--no-progress", bootstrap)));
        consumers.add(start(
                name, version.process("consume", "t", "-o", "start", "-f", "%p %v\\n", "--no-progress", bootstrap)));
    }

    private Client start(String name, ProcessBuilder command) throws IOException {
        Path out = Files.createTempFile(directory, name, ".out");
        Path err = Files.createTempFile(directory, name, ".err");
        return new Client(
                name,
                command.redirectOutput(out.toFile()).redirectError(err.toFile()).start(),
                out,
                err);
    }

    private void send() {
        int first = sentByEach;
        try {
            for (Client producer : producers) {
                OutputStream lines = producer.process().getOutputStream();
                for (int number = first; number < first + RECORDS_PER_TICK; number++) {
                    lines.write((producer.name() + " " + number + "\n").getBytes(StandardCharsets.UTF_8));
                }
                lines.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sentByEach = first + RECORDS_PER_TICK;
    }

    private void awaitRecords(int count) {
        for (Client consumer : consumers) {
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
                assertThat(consumer.process().isAlive())
                        .as(Files.readString(consumer.err()))
                        .isTrue();
                assertThat(Files.readAllLines(consumer.out()).size()).isGreaterThanOrEqualTo(count);
            });
        }
    }

    /** The number of a producer's records; fails unless each is there once, and none is missing before the last. */
    private static int countInOrder(List<String> lines, String producer) {
        List<Integer> all = numbersInOrder(lines, producer);
        assertThat(all).isEqualTo(IntStream.range(0, all.size()).boxed().toList());
        return all.size();
    }

    /** A line is the partition, the producer and the record's number. Fails unless each partition is in order. */
    private static List<Integer> numbersInOrder(List<String> lines, String producer) {
        List<Integer> all = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            String prefix = partition + " " + producer + " ";
            List<Integer> numbers = lines.stream()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> Integer.valueOf(line.substring(prefix.length())))
                    .toList();
            assertThat(numbers).isNotEmpty().isSorted();
            all.addAll(numbers);
        }
        all.sort(Comparator.naturalOrder());
        return all;
    }
}
