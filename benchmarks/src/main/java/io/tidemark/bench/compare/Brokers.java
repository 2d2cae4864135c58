package io.tidemark.bench.compare;

import io.tidemark.bench.disk.Workspace;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** Three brokers of one system, set up as in the comparison, for a measurement that brings its own clients. */
public final class Brokers {
    private final Path data;
    private final Tool tool;
    private final Contender contender;

    /**
     * @param distribution of Tidemark
     * @param benchmarks the jar of this module
     * @param kafkaJars the directory with Kafka's broker and its libraries
     * @param heap of each broker, such as 1g
     */
    public record Setup(Path distribution, Path benchmarks, Path kafkaJars, String heap) {}

    /** @param system {@code kafka} or {@code tidemark} */
    public Brokers(String system, Setup setup, Path directory, Clock clock) throws IOException {
        data = directory.resolve("cluster");
        tool = new Tool(clock, Files.createDirectories(directory));
        // Kafka's jars include no logging backend, so its configuration is never read.
        Settings.Installation installation = new Settings.Installation(
                setup.distribution(), setup.benchmarks(), setup.kafkaJars() + "/*", Path.of("/dev/null"));
        Settings.Heaps heaps = new Settings.Heaps(setup.heap(), "256m");
        ProcFs proc = new ProcFs(Path.of("/proc"));
        contender = system.equals("kafka")
                ? new KafkaContender(data, installation, heaps, tool, proc)
                : new TidemarkContender(data, installation, heaps, tool, proc, 1);
    }

    /** Returns when all brokers are live. They are killed when this process exits. */
    public void start() throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::killAll, "compare-killer"));
        contender.start();
    }

    private void killAll() {
        tool.close();
        contender.kill();
    }

    /** Sends SIGKILL, and does not wait for the process to exit. */
    public void kill(int broker) {
        ProcessHandle.of(Objects.requireNonNull(contender.brokerPids().get(broker)))
                .orElseThrow(() -> new JobFailure("broker " + broker + " is not running"))
                .destroyForcibly();
    }

    /** Returns when all brokers are live. */
    public void restart(int broker) throws IOException, InterruptedException {
        contender.restart(broker);
    }

    /** How long after a broker's death another one is handled like the first. */
    public Duration betweenDeaths() {
        return contender.betweenDeaths();
    }

    public String kafkaBootstrap() {
        return contender.kafkaBootstrap();
    }

    /** The cluster's directory. */
    public Path data() {
        return data;
    }

    /** Kills all processes, and deletes their data and logs. */
    public void remove() throws IOException {
        killAll();
        Workspace.remove(data);
    }
}
