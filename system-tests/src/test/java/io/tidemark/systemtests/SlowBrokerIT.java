package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.broker.ChaosBroker;
import io.tidemark.chaos.broker.Switches;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three real brokers under acks=all load, whose appends are delayed by 200 ms: first on all, then on one. Prints its figures, and needs
 * a machine that does nothing else. Only the settle time is shortened.
 */
@Tag("slow")
final class SlowBrokerIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int SLOW = 3;
    private static final int PARTITIONS = 3;
    private static final String DELAY = "append:*.log:slow=200";
    private static final Duration SPAN = Duration.ofSeconds(10);
    private static final Duration RELIEVED_WITHIN = Duration.ofSeconds(45);

    /** All six windows of samples. */
    private static final Duration FORGOTTEN = Duration.ofSeconds(30);

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Process> processes = new ArrayList<>();
    private CommandLine tidemark;
    private Path cluster;
    private String bootstrap;

    @BeforeEach
    void start() throws IOException {
        tidemark = CommandLine.inThisJvm(directory);
        cluster = directory.resolve("cluster");
        tidemark.run("dev", "start", "--dir", cluster.toString(), "--config", "min.insync.replicas=2");
        bootstrap = "--bootstrap=" + CommandLine.bootstrapOf(cluster);
        tidemark.run("config", "set", "cluster", "autopilot.mode=repair", "autopilot.settle.ms=20000", bootstrap);
        for (int id : BROKERS) {
            tidemark.run("dev", "kill", Integer.toString(id), "--dir", cluster.toString());
        }
        for (int id : BROKERS) {
            processes.add(startWithSwitches(id));
        }
        await(() -> tidemark.execute("cluster", "health", bootstrap).status() == 0
                && tidemark.execute("broker", "can-stop", "1", bootstrap).status() == 0
                && tidemark.execute("broker", "can-stop", "2", bootstrap).status() == 0);
        tidemark.run("topic", "create", "t", "-p", Integer.toString(PARTITIONS), "-r", "3", bootstrap);
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        CommandLine.killCluster(cluster);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldRouteAroundOneSlowBrokerAndCallItBackWhenItIsNeeded() {
        List<Endpoint> endpoints = Stream.of(CommandLine.bootstrapOf(cluster).split(",", -1))
                .map(Endpoint::parse)
                .toList();
        try (Admin admin = Tidemark.admin(new Admin.Settings(endpoints, Duration.ofSeconds(20)));
                TimedLoad load = new TimedLoad(
                        endpoints,
                        "t",
                        PARTITIONS,
                        System::nanoTime,
                        Awaitility.await().atMost(Duration.ofMinutes(2))::until)) {
            delayAll(admin);
            Duration healthy =
                    print("p99, healthy", load.percentile(99, System.nanoTime() + FORGOTTEN.toNanos(), SPAN));
            assertThat(isAnySlow(admin)).isFalse();

            long delayedNs = System.nanoTime();
            switches(SLOW).fileFaults(DELAY);
            await(() -> isExcluded(admin));
            print("excluded after", Duration.ofNanos(System.nanoTime() - delayedNs));
            print("p99, one broker slow", load.percentile(99, delayedNs, SPAN));
            Duration relieved =
                    print("p99, from 45 s on", load.percentile(99, delayedNs + RELIEVED_WITHIN.toNanos(), SPAN));

            drainAnother();
            await(() -> isExcluded(admin));
            long killedNs = System.nanoTime();
            processes.get(0).destroyForcibly();
            Duration paused =
                    print("longest wait when another is killed", load.percentile(100, killedNs, Duration.ofSeconds(1)));

            long acknowledged = load.finish();
            assertThat(tidemark.run("consume", "t", "-o", "start", "-e", "-f", "%o\\n", bootstrap)
                            .lines()
                            .count())
                    .isEqualTo(acknowledged);
            assertThat(paused).isLessThan(Duration.ofSeconds(3));
            assertThat(relieved).isLessThan(healthy.multipliedBy(2));
        }
    }

    private void delayAll(Admin admin) {
        BROKERS.forEach(id -> switches(id).fileFaults(DELAY));
        long untilNs = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        await(() -> isAnySlow(admin) || System.nanoTime() - untilNs > 0);
        assertThat(isAnySlow(admin)).as("a demotion while all are slow").isFalse();
        System.out.println("all brokers slow for a minute: no demotion");
        BROKERS.forEach(id -> switches(id).fileFaults(""));
    }

    /** The steps of a rolling restart around the stop itself. */
    private void drainAnother() {
        String health = tidemark.run("cluster", "health", bootstrap);
        String canStop = tidemark.print("broker", "can-stop", "1", bootstrap);
        System.out.print(health + canStop);
        assertThat(health).contains("warning: broker-slow: broker 3 is slow");
        assertThat(canStop).contains("not safe to stop", "broker-slow");

        tidemark.run("broker", "drain", "1", "--wait", bootstrap);
        await(() -> tidemark.execute("broker", "can-stop", "1", bootstrap).status() == 0);
        tidemark.run("broker", "undrain", "1", bootstrap);
    }

    private static boolean isAnySlow(Admin admin) {
        return admin.describeBrokers().join().stream()
                .anyMatch(broker -> !broker.slow().isEmpty());
    }

    private static boolean isExcluded(Admin admin) {
        return admin.describeBrokers().join().stream()
                .anyMatch(broker -> broker.id() == SLOW && broker.excluded() == broker.replicas());
    }

    private Process startWithSwitches(int id) throws IOException {
        Path own = cluster.resolve("broker-" + id);
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ChaosBroker.class.getName(),
                        Files.createDirectories(switches(id).directory()).toString(),
                        "--config",
                        own.resolve("server.properties").toString())
                .directory(own.toFile())
                .redirectErrorStream(true)
                .redirectOutput(own.resolve("switched.log").toFile())
                .start();
    }

    private Switches switches(int id) {
        return new Switches(directory.resolve("switches-" + id));
    }

    private static Duration print(String what, Duration time) {
        System.out.printf("%s: %.1f ms%n", what, time.toNanos() / 1e6);
        return time;
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(condition);
    }
}
