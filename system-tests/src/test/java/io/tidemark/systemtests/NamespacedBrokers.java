package io.tidemark.systemtests;

import io.tidemark.chaos.broker.ChaosBroker;
import io.tidemark.chaos.broker.Switches;
import io.tidemark.chaos.cluster.Distribution;
import io.tidemark.chaos.machine.HarnessClasses;
import io.tidemark.chaos.machine.Shell;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Three real brokers whose files obey {@link Switches}, and ZooKeeper. Broker {@value #FAR_BROKER} has a network namespace to itself.
 * Needs root, {@code ip} and {@code nft}.
 */
final class NamespacedBrokers {
    static final int FAR_BROKER = 3;

    private static final long PID = ProcessHandle.current().pid();

    /** Of the range that is reserved for tests of networks (RFC 2544). The addresses are new, so all their ports are free. */
    private static final String NEAR = "198.19." + (PID % 256) + ".253";

    private static final String FAR = "198.19." + (PID % 256) + ".254";
    private static final FarHost HOST = new FarHost("tn" + PID, NEAR, FAR);
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));

    private final Path directory;
    private final SortedMap<String, Process> processes = new TreeMap<>();

    NamespacedBrokers(Path directory) {
        this.directory = directory;
    }

    List<Endpoint> bootstrap() {
        return List.of(new Endpoint(NEAR, 9001), new Endpoint(NEAR, 9002), new Endpoint(FAR, 9003));
    }

    /** Broker 1 becomes the controller. A short fault of a controller can end before its successor has moved a leader. */
    void start(Consumer<Callable<Boolean>> await) throws IOException {
        HOST.create();
        String zooKeeper = HOME.resolve("bin/tidemark-zookeeper").toString();
        launch("zookeeper", List.of(zooKeeper, "--data-dir", "data", "--port", "9000", "--host", NEAR));
        startBroker(1, bootstrap().get(0));
        await.accept(() -> log(1).stream().anyMatch(line -> line.contains("is the active controller")));
        for (int id = 2; id <= FAR_BROKER; id++) {
            startBroker(id, bootstrap().get(id - 1));
        }
    }

    void stop() throws InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
        HOST.delete();
    }

    Switches switches(int broker) {
        return new Switches(directory.resolve("switches-" + broker));
    }

    List<String> log(int broker) throws IOException {
        return Files.readAllLines(directory.resolve("broker-" + broker + ".log"));
    }

    void signal(int broker, String signal) {
        Shell.run("kill -" + signal + " "
                + Objects.requireNonNull(processes.get("broker-" + broker)).pid());
    }

    /** Of the far broker's packets, in each direction. */
    void losePackets(int percent) {
        HOST.nft("add table inet loss");
        for (String hook : List.of("input", "output")) {
            HOST.nft("add chain inet loss " + hook + " { type filter hook " + hook + " priority 0 ; }");
            HOST.nft("add rule inet loss " + hook + " numgen random mod 100 < " + percent + " drop");
        }
    }

    void loseNoPackets() {
        HOST.nft("delete table inet loss");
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
                new ArrayList<>(id == FAR_BROKER ? List.of(HOST.inside().strip().split(" ", -1)) : List.of());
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
}
