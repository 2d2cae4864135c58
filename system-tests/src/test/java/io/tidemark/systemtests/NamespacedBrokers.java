package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.broker.ChaosBroker;
import io.tidemark.chaos.broker.Switches;
import io.tidemark.chaos.cluster.Distribution;
import io.tidemark.chaos.machine.HarnessClasses;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Three real brokers whose files obey {@link Switches}, and ZooKeeper. Broker {@value #FAR_BROKER} has a network namespace to itself.
 * Needs root, {@code ip} and {@code nft}.
 */
final class NamespacedBrokers {
    static final int FAR_BROKER = 3;

    private static final long PID = ProcessHandle.current().pid();
    private static final String NAMESPACE = "tn" + PID;
    private static final String INSIDE = "ip netns exec " + NAMESPACE + " ";

    /** Of the range that is reserved for tests of networks (RFC 2544). The addresses are new, so all their ports are free. */
    private static final String NEAR = "198.19." + (PID % 256) + ".253";

    private static final String FAR = "198.19." + (PID % 256) + ".254";
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));

    private final Path directory;
    private final SortedMap<String, Process> processes = new TreeMap<>();

    NamespacedBrokers(Path directory) {
        this.directory = directory;
    }

    List<Endpoint> bootstrap() {
        return List.of(new Endpoint(NEAR, 9001), new Endpoint(NEAR, 9002), new Endpoint(FAR, 9003));
    }

    void start() throws IOException, InterruptedException {
        run("ip netns add " + NAMESPACE);
        run("ip link add " + NAMESPACE + " type veth peer name far netns " + NAMESPACE);
        run("ip address add " + NEAR + "/30 dev " + NAMESPACE);
        run("ip link set " + NAMESPACE + " up");
        run(INSIDE + "ip address add " + FAR + "/30 dev far");
        run(INSIDE + "ip link set far up");
        run(INSIDE + "ip link set lo up");
        String zooKeeper = HOME.resolve("bin/tidemark-zookeeper").toString();
        launch("zookeeper", List.of(zooKeeper, "--data-dir", "data", "--port", "9000", "--host", NEAR));
        for (int id = 1; id <= FAR_BROKER; id++) {
            startBroker(id, bootstrap().get(id - 1));
        }
    }

    void stop() throws IOException, InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
        try {
            run("ip link delete " + NAMESPACE);
        } finally {
            run("ip netns delete " + NAMESPACE);
        }
    }

    Switches switches(int broker) {
        return new Switches(directory.resolve("switches-" + broker));
    }

    void signal(int broker, String signal) throws IOException, InterruptedException {
        run("kill -" + signal + " "
                + Objects.requireNonNull(processes.get("broker-" + broker)).pid());
    }

    /** Of the far broker's packets, in each direction. */
    void losePackets(int percent) throws IOException, InterruptedException {
        run(INSIDE + "nft add table inet loss");
        for (String hook : List.of("input", "output")) {
            run(INSIDE + "nft add chain inet loss " + hook + " { type filter hook " + hook + " priority 0 ; }");
            run(INSIDE + "nft add rule inet loss " + hook + " numgen random mod 100 < " + percent + " drop");
        }
    }

    void loseNoPackets() throws IOException, InterruptedException {
        run(INSIDE + "nft delete table inet loss");
    }

    private void startBroker(int id, Endpoint address) throws IOException {
        Path config = Files.write(
                directory.resolve(id + ".properties"),
                List.of(
                        "broker.id=" + id,
                        "log.dirs=" + directory.resolve("data-" + id),
                        "zookeeper.connect=" + NEAR + ":9000",
                        "security.protocol=plaintext",
                        "auto.leader.rebalance.enable=false",
                        "listeners=client://" + address,
                        "peer.listeners=peer://" + address.host() + ":0",
                        "http.listeners=http://" + address.host() + ":0"));
        List<String> command =
                new ArrayList<>(id == FAR_BROKER ? List.of(INSIDE.strip().split(" ", -1)) : List.of());
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + directory,
                "-Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider",
                "-Dlogback.configurationFile=" + HOME.resolve("conf/logback-server.xml"),
                "-Dtidemark.log.dir=" + directory,
                "-Dtidemark.log.name=broker-" + id));
        command.addAll(new Distribution(HOME)
                .classPathOptions(HarnessClasses.location().toString()));
        Path switches = Files.createDirectories(switches(id).directory());
        command.addAll(List.of(ChaosBroker.class.getName(), switches.toString(), "--config", config.toString()));
        launch("broker-" + id, command);
    }

    private void launch(String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".out").toFile());
        builder.environment().put("TIDEMARK_LOG_DIR", directory.toString());
        processes.put(name, builder.start());
    }

    private static void run(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command.split(" ", -1))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
    }
}
