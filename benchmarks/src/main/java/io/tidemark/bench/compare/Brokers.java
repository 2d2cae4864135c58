package io.tidemark.bench.compare;

import io.tidemark.bench.disk.Workspace;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Three brokers of one system, set up as in the comparison, for a measurement that brings its own clients. */
public final class Brokers {
    private final Path data;
    private final Tool tool;
    private final Contender contender;

    /**
     * @param distribution of Tidemark
     * @param kafkaJars the directory with Kafka's broker and its libraries
     * @param heap of each broker, such as 1g
     */
    public record Setup(Path distribution, Path kafkaJars, String heap) {}

    /** @param system {@code kafka} or {@code tidemark} */
    public Brokers(String system, Setup setup, Path directory, Clock clock) throws IOException {
        data = directory.resolve("cluster");
        tool = new Tool(Files.createDirectories(directory));
        contender = new ClusterPlan(
                        setup.distribution(),
                        setup.kafkaJars(),
                        setup.heap(),
                        List.of(),
                        ClusterPlan.Tuning.NONE,
                        List.of(),
                        null)
                .contender(system, data, tool, clock);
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
        return contender.address(false).bootstrap();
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
