package io.tidemark.bench.compare;

import com.google.gson.JsonParser;
import io.tidemark.bench.disk.Workspace;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Three brokers of one system, set up as in the comparison, for a measurement that brings its own clients. */
public final class Brokers {
    private static final int HTTP_TIMEOUT_MS = 30_000;
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(5);

    private final Path launcher;
    private final Path data;
    private final Clock clock;
    private final Tool tool;
    private final Contender contender;

    /**
     * @param distribution of Tidemark
     * @param kafkaJars the directory with Kafka's broker and its libraries
     * @param heap of each broker, such as 1g
     * @param settings KEY=VALUE
     */
    public record Setup(Path distribution, Path kafkaJars, String heap, List<String> settings) {}

    /** @param system {@code kafka} or {@code tidemark} */
    public Brokers(String system, Setup setup, Path directory, Clock clock) throws IOException {
        this.clock = clock;
        launcher = setup.distribution().resolve("bin/tidemark");
        data = directory.resolve("cluster");
        tool = new Tool(Files.createDirectories(directory));
        contender = new ClusterPlan(
                        setup.distribution(),
                        setup.kafkaJars(),
                        setup.heap(),
                        setup.settings(),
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

    /** For Tidemark's own client. */
    public String bootstrap() {
        return contender.address(true).bootstrap();
    }

    public String kafkaBootstrap() {
        return contender.address(false).bootstrap();
    }

    /** Returns when every partition's leader serves requests. */
    public void createTopic(String topic, int partitions, int replicas, Map<String, String> configs)
            throws IOException, InterruptedException {
        new ClusterAdmin(contender.address(false), clock).create(topic, partitions, replicas, configs);
    }

    /** Runs a {@code tidemark} command at a cluster of Tidemark; it must succeed within five minutes. Returns its output. */
    public String command(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env", "TIDEMARK_PROFILE=none", launcher.toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--bootstrap", bootstrap()));
        tool.run("command", command, COMMAND_LIMIT);
        return Files.readString(tool.output("command"));
    }

    public List<Long> pids() {
        return List.copyOf(contender.brokerPids().values());
    }

    /** The processor time that all brokers have used since they started. */
    public Duration cpu() {
        return contender.brokerPids().values().stream()
                .map(pid -> ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(() -> new JobFailure("the broker with pid " + pid + " is not running")))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** What a broker's heap holds after a full collection. */
    public long liveHeapBytes(int broker) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        String.valueOf(contender.brokerPids().get(broker)),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return histogram
                .lines()
                .filter(line -> line.startsWith("Total"))
                .map(line -> Long.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow(() -> new JobFailure("jcmd printed no histogram: " + histogram));
    }

    /** The metrics of a broker of Tidemark, in Prometheus' text format. */
    public String metrics(int broker) throws IOException {
        String address = JsonParser.parseString(Files.readString(data.resolve("cluster.json")))
                .getAsJsonObject()
                .getAsJsonArray("brokers")
                .get(broker - 1)
                .getAsJsonObject()
                .get("httpAddress")
                .getAsString();
        URLConnection connection =
                URI.create("http://" + address + "/metrics").toURL().openConnection();
        connection.setConnectTimeout(HTTP_TIMEOUT_MS);
        connection.setReadTimeout(HTTP_TIMEOUT_MS);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Kills all processes, and deletes their data and logs. */
    public void remove() throws IOException {
        killAll();
        Workspace.remove(data);
    }
}
