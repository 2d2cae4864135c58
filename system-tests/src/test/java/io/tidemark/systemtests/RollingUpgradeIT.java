package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three released brokers and their ZooKeeper one at a time, then rolls them back. A producer with acks=all and a consumer of
 * each version run throughout; none may report an error, and each consumer must get every record once and in order.
 */
@Tag("slow")
final class RollingUpgradeIT {
    private static final int TICK_MS = 20;
    private static final int RECORDS_PER_TICK = 10;
    private static final int PARTITIONS = 6;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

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
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldUpgradeAndRollBackWithoutAnErrorInAnyClient() throws Exception {
        // given
        CommandLine released = new CommandLine(Release.distribution(), directory);
        CommandLine current = new CommandLine(directory);
        cluster = directory.resolve("cluster").toString();
        released.run("dev", "start", "--dir", cluster, "--config", "min.insync.replicas=2");
        bootstrap = "--bootstrap=" + CommandLine.bootstrapOf(Path.of(cluster));
        released.run("topic", "create", "t", "-p", "" + PARTITIONS, "-r", "3", bootstrap);
        startClients("released", released);
        startClients("current", current);
        Future<?> load = ticks.scheduleWithFixedDelay(this::send, 0, TICK_MS, TimeUnit.MILLISECONDS);
        awaitRecords(1);

        // when
        switchTo(current);
        current.run("topic", "create", "newer", "-r", "3", "-c", "cleanup.policy=compact", bootstrap);
        current.run("topic", "create", "deleted", "-r", "3", bootstrap);
        current.run("topic", "delete", "deleted", "--yes", bootstrap);
        switchTo(released);

        // then
        assertThat(load).isNotDone();
        ticks.shutdown();
        assertThat(ticks.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        for (Client producer : producers) {
            producer.process().getOutputStream().close();
            assertThat(producer.process().waitFor())
                    .as(Files.readString(producer.err()))
                    .isZero();
            assertThat(producer.err()).isEmptyFile();
        }
        awaitRecords(producers.size() * sentByEach);
        for (Client consumer : consumers) {
            assertThat(consumer.err()).isEmptyFile();
            assertEachRecordOnceAndInOrder(Files.readAllLines(consumer.out()));
        }
        assertThat(released.run("config", "get", "topic", "newer", "cleanup.policy", bootstrap))
                .contains("compact");
        System.out.printf("%d records acknowledged and read by both consumers%n", producers.size() * sentByEach);
    }

    private void switchTo(CommandLine version) throws IOException {
        int sentBefore = sentByEach;
        version.run(
                "broker",
                "rolling-restart",
                "--exec=" + version.executable() + " dev restart {id} --dir " + cluster,
                "--yes",
                "--journal=" + directory.resolve("journal"),
                bootstrap);
        version.run("dev", "restart", "zookeeper", "--dir", cluster);
        version.run("cluster", "health", "--wait-healthy", "--timeout=60s", bootstrap);

        String home = version.executable().getParent().getParent().toRealPath().toString();
        String file = Files.readString(Path.of(cluster, "cluster.json"));
        for (JsonElement broker : JsonParser.parseString(file).getAsJsonObject().getAsJsonArray("brokers")) {
            String pid = broker.getAsJsonObject().get("pid").getAsString();
            assertThat(Files.readString(Path.of("/proc", pid, "cmdline"))).contains("-Dtidemark.home=" + home);
        }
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

    /** A line is the partition, the producer and the record's number. */
    private void assertEachRecordOnceAndInOrder(List<String> lines) {
        for (Client producer : producers) {
            List<Integer> all = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String prefix = partition + " " + producer.name() + " ";
                List<Integer> numbers = lines.stream()
                        .filter(line -> line.startsWith(prefix))
                        .map(line -> Integer.valueOf(line.substring(prefix.length())))
                        .toList();
                assertThat(numbers).isNotEmpty().isSorted();
                all.addAll(numbers);
            }
            all.sort(Comparator.naturalOrder());
            assertThat(all).isEqualTo(IntStream.range(0, sentByEach).boxed().toList());
        }
    }
}
