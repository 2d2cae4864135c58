package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.SystemClock;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A rolling restart on real processes: three rounds of {@code rolling-restart} under acks=all load. The pause is the longest time between
 * two acknowledgements of one partition. It needs a machine that does nothing else; {@code -Dtidemark.rounds} changes the rounds.
 */
@Tag("slow")
final class RollingRestartIT {
    private static final int ROUNDS = Integer.getInteger("tidemark.rounds", 3);
    private static final int PARTITIONS = 6;
    private static final int RECORDS_PER_SECOND = 5_000;
    private static final int TICK_MS = 2;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration NOTABLE = Duration.ofMillis(200);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong longestPauseNs = new AtomicLong();
    private final Map<Integer, Long> lastAckNs = new ConcurrentHashMap<>();
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private CommandLine tidemark;
    private String cluster;
    private String bootstrap;

    @BeforeEach
    void start() {
        tidemark = new CommandLine(directory);
        cluster = directory.resolve("cluster").toString();
        tidemark.run("dev", "start", "--autopilot=advise", "--dir", cluster, "--config", "min.insync.replicas=2");
        bootstrap = CommandLine.bootstrapOf(Path.of(cluster));
        tidemark.run("topic", "create", "t", "-p", Integer.toString(PARTITIONS), "-r", "3", "-b", bootstrap);
    }

    @AfterEach
    void stop() {
        ticks.shutdownNow();
        tidemark.run("dev", "stop", "--dir", cluster);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldRestartAllBrokersUnnoticed() {
        try (Producer producer = Tidemark.producer(ProducerConfig.of(
                Arrays.stream(bootstrap.split(",")).map(Endpoint::parse).toList()))) {
            // given
            Future<?> load = ticks.scheduleAtFixedRate(() -> send(producer), 0, TICK_MS, TimeUnit.MILLISECONDS);
            await().atMost(PATIENCE).until(() -> acknowledged.get() >= 5 * RECORDS_PER_SECOND);
            longestPauseNs.set(0);

            // when
            for (int round = 1; round <= ROUNDS; round++) {
                restartAll();
                System.out.printf(
                        "after round %d: %d records acknowledged, %d errors, longest pause %d ms%n",
                        round, acknowledged.get(), errors.size(), longestPauseNs.get() / 1_000_000);
            }

            // then
            assertThat(load).isNotDone();
            ticks.shutdown();
            await().atMost(PATIENCE)
                    .until(() -> ticks.isTerminated() && acknowledged.get() + errors.size() == sent.get());
        }
        assertThat(errors).isEmpty();
        assertThat(tidemark.run("consume", "t", "-o", "start", "-e", "-f", "%o\\n", "-b", bootstrap)
                        .lines()
                        .count())
                .isEqualTo(sent.get());
        assertThat(Duration.ofNanos(longestPauseNs.get())).isLessThan(Duration.ofMillis(500));
    }

    /** The command fails the run unless every in-sync set is full before each stop. */
    private void restartAll() {
        Path command = Path.of(System.getProperty("tidemark.home"), "bin", "tidemark");
        String exec =
                command + " cluster health -b " + bootstrap + " && " + command + " dev restart {id} --dir " + cluster;
        assertThat(tidemark.run(
                                "broker",
                                "rolling-restart",
                                "--exec",
                                exec,
                                "--controller-last",
                                "--yes",
                                "--journal=" + directory.resolve("journal"),
                                "--output=name",
                                "--bootstrap=" + bootstrap)
                        .lines())
                .containsExactlyInAnyOrder("1", "2", "3");
    }

    private void send(Producer producer) {
        for (int i = 0; i < RECORDS_PER_SECOND * TICK_MS / 1_000; i++) {
            int partition = (int) (sent.getAndIncrement() % PARTITIONS);
            var unused = producer.send(
                            new ProducerRecord("t", partition, null, null, ByteBuffer.allocate(100), List.of()))
                    .whenComplete((where, error) -> {
                        if (error == null) {
                            onAcknowledged(partition);
                        } else {
                            errors.add(error);
                        }
                    });
        }
    }

    private void onAcknowledged(int partition) {
        long nowNs = System.nanoTime();
        long pauseNs = nowNs - Objects.requireNonNullElse(lastAckNs.put(partition, nowNs), nowNs);
        longestPauseNs.accumulateAndGet(pauseNs, Math::max);
        if (pauseNs > NOTABLE.toNanos()) {
            System.out.printf(
                    "%s: t/%d paused for %d ms%n",
                    Instant.ofEpochMilli(new SystemClock().wallMs()), partition, pauseNs / 1_000_000);
        }
        acknowledged.incrementAndGet();
    }
}
