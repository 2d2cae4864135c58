package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Disturbances that must not cost a failover, or only one, on real processes with the default limits and the autopilot's mode
 * {@code repair}. Each broker leads one loaded topic. {@code tidemark.silence.seconds} is the length of
 * each disturbance, and {@code tidemark.silence.busyLoops} the number of busy loops for each core.
 */
@Tag("slow")
@Tag("netns")
@Tag("alone")
final class FalseSilenceIT {
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("tidemark.silence.seconds", 30));
    private static final int BUSY_LOOPS = Integer.getInteger("tidemark.silence.busyLoops", 4);
    private static final int VICTIM = NamespacedBrokers.FAR_BROKER;
    private static final Duration WARM_UP = Duration.ofSeconds(12);
    private static final Duration LONG_PAUSE = Duration.ofMillis(2_500);

    private final List<LoadedTopic> topics = new ArrayList<>();
    private final List<Process> busyLoops = new ArrayList<>();
    private NamespacedBrokers brokers;
    private final long[] seenDemotions = new long[3];

    @FunctionalInterface
    private interface Disturbance {
        void run() throws Exception;
    }

    @BeforeEach
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        brokers = new NamespacedBrokers(directory);
        brokers.start(patiently()::until);
    }

    @AfterEach
    void stop() throws Exception {
        busyLoops.forEach(Process::destroyForcibly);
        try {
            for (LoadedTopic topic : topics) {
                topic.close();
            }
        } finally {
            brokers.stop();
        }
    }

    // Fails if: SilenceReports.areOthersWell() is always true; no broker probes its disks; SilenceVerdict puts no
    // process on probation
    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void shouldDemoteOnlyForALongPauseOrStallAndOnlyOnce() throws Exception {
        startLoadAndAutopilot();

        requireElections(
                "5 % loss",
                0, () -> {
                    brokers.losePackets(5);
                    letPass(LENGTH);
                    brokers.loseNoPackets();
                });
        requireElections("pauses of 1 s", 0, () -> every(Duration.ofSeconds(5), () -> pause(Duration.ofSeconds(1))));
        if (BUSY_LOOPS > 0) {
            requireElections(BUSY_LOOPS + " busy loops for each core", 0, this::starve);
        }
        requireElections(
                "stalls of all appends", 0, () -> every(Duration.ofSeconds(10), () -> stall(List.of(1, 2, 3), "*")));
        requireElections("a pause of 2.5 s", 1, () -> pause(LONG_PAUSE));
        requireElections("further pauses of 2.5 s", 0, () -> every(Duration.ofMinutes(1), () -> pause(LONG_PAUSE)));
        requireElections("a stall of one broker's appends", 1, () -> stall(List.of(2), "*.log"));

        topics.forEach(LoadedTopic::requireWhole);
    }

    private void startLoadAndAutopilot() {
        for (int id = 1; id <= 3; id++) {
            topics.add(new LoadedTopic("led-by-" + id, brokers.bootstrap(), System::nanoTime, patiently()::until));
        }
        letPass(WARM_UP);
        try (Admin admin = Tidemark.admin(new Admin.Settings(brokers.bootstrap(), Duration.ofSeconds(20)))) {
            // The verdict about slow brokers moves leaders too.
            Map<String, String> keys = Map.of("autopilot.mode", "repair", "broker.slow.threshold.ms", "0");
            ConfigChange change = new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(keys), new TreeSet<>());
            admin.alterBrokerConfigs(change, Wire.Effect.APPLIED).join();
        }
    }

    private void requireElections(String what, int expected, Disturbance disturbance) throws Exception {
        for (int id = 1; id <= 3; id++) {
            topics.get(id - 1).leadBy(id);
        }
        long fromNs = System.nanoTime();
        disturbance.run();
        int elections = 0;
        long longestMs = 0;
        for (int id = 1; id <= 3; id++) {
            LoadedTopic topic = topics.get(id - 1);
            topic.awaitAcks();
            patiently().until(() -> topic.stateAt(1).isr().size() == 3);
            elections += topic.stateAt(1).leader() == id ? 0 : 1;
            longestMs = Math.max(longestMs, topic.longestPauseSince(fromNs).toMillis());
        }
        long demotions = newDemotions();
        System.out.println(
                what + ": " + demotions + " demoted; longest wait for an acknowledgement " + longestMs + " ms");
        assertThat(demotions).as("demotions after " + what).isEqualTo(expected);
        assertThat(elections).as("moved leaders after " + what).isEqualTo(expected);
    }

    /** The most that any broker has logged since the last call. The leaders alone miss a demotion that ends before its election. */
    private long newDemotions() throws IOException {
        long most = 0;
        for (int id = 1; id <= 3; id++) {
            long logged = brokers.log(id).stream()
                    .filter(line -> line.contains("unresponsive brokers are now") && !line.endsWith("{}"))
                    .count();
            most = Math.max(most, logged - seenDemotions[id - 1]);
            seenDemotions[id - 1] = logged;
        }
        return most;
    }

    private void pause(Duration time) throws Exception {
        brokers.signal(VICTIM, "STOP");
        letPass(time);
        brokers.signal(VICTIM, "CONT");
    }

    /** Each append to those files lasts until the end of the stall, whenever it begins. */
    private void stall(List<Integer> ids, String files) {
        long endNs = System.nanoTime() + LONG_PAUSE.toNanos();
        for (long leftMs = LONG_PAUSE.toMillis();
                leftMs > 0;
                leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime())) {
            String rule = "append:" + files + ":slow=" + leftMs;
            ids.forEach(id -> brokers.switches(id).fileFaults(rule));
            letPass(Duration.ofMillis(250));
        }
        ids.forEach(id -> brokers.switches(id).fileFaults(""));
        letPass(LONG_PAUSE);
    }

    private void starve() throws IOException {
        for (int left = BUSY_LOOPS * Runtime.getRuntime().availableProcessors(); left > 0; left--) {
            // It ends with this process, even if that is killed.
            busyLoops.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
        }
        letPass(LENGTH);
        busyLoops.forEach(Process::destroyForcibly);
    }

    private static void every(Duration period, Disturbance disturbance) throws Exception {
        long endNs = System.nanoTime() + LENGTH.toNanos();
        for (long nextNs = System.nanoTime(); nextNs - endNs < 0; nextNs += period.toNanos()) {
            letPass(Duration.ofNanos(Math.max(0, nextNs - System.nanoTime())));
            disturbance.run();
        }
    }

    /** Here the length of a fault is the input. */
    private static void letPass(Duration time) {
        await().pollDelay(time).atMost(time.plusMinutes(1)).until(() -> true);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90)).ignoreExceptions();
    }
}
