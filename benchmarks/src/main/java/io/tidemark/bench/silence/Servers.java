package io.tidemark.bench.silence;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The processes of one cluster, and the faults that strike them. */
final class Servers implements AutoCloseable {
    private static final String JAVA_HOME = System.getProperty("java.home");
    private static final String KAFKA_CLUSTER_ID = "dGlkZW1hcmstc2lsZW5jZQ";
    private static final int STATUS_TIMEOUT_MS = 2_000;

    private final Case.Layout layout;
    private final Hosts hosts;
    private final Setup setup;
    private final Path directory;
    private final Map<Integer, List<Process>> processes = new TreeMap<>();

    /**
     * @param preload the library that makes appends hang, or empty
     * @param zooKeeperSettings KEY=VALUE
     */
    record Setup(Path distribution, Path kafkaJars, String preload, List<String> zooKeeperSettings) {}

    Servers(Case.Layout layout, Hosts hosts, Setup setup, Path directory) {
        this.layout = layout;
        this.hosts = hosts;
        this.setup = setup;
        this.directory = directory;
    }

    void start() throws IOException, InterruptedException {
        if (layout == Case.Layout.SEPARATE) {
            startZooKeeper(Hosts.OWN);
        }
        for (int id : Hosts.IDS) {
            Path config =
                    Files.write(file(id, "broker.properties"), ServerSettings.broker(layout, id, file(id, "data")));
            if (layout == Case.Layout.KAFKA) {
                Hosts.run(java(
                        setup.kafkaJars(),
                        "-XX:TieredStopAtLevel=1",
                        "kafka.tools.StorageTool",
                        "format",
                        "-t",
                        KAFKA_CLUSTER_ID,
                        "-c",
                        config.toString()));
            } else if (layout == Case.Layout.SHARED) {
                startZooKeeper(id);
            }
        }
        for (int id : Hosts.IDS) {
            startBroker(id);
        }
    }

    void strike(int id, Case.Fault fault) throws IOException, InterruptedException {
        switch (fault) {
            case DROP -> hosts.setForwarding(id, false);
            case HANG -> Files.createFile(file(id, "hang"));
            case STOP ->
                Hosts.run(List.of(
                        "sh",
                        "-c",
                        processesOn(id).stream()
                                .map(each -> Long.toString(each.pid()))
                                .collect(Collectors.joining(" ", "kill -STOP ", ""))));
        }
    }

    /** Ends a fault as a reboot would: the host gets new processes, and keeps its data. */
    void reboot(int id) throws IOException, InterruptedException {
        kill(processesOn(id));
        Files.deleteIfExists(file(id, "hang"));
        hosts.setForwarding(id, true);
        if (layout == Case.Layout.SHARED) {
            startZooKeeper(id);
        }
        startBroker(id);
        // Until then, metadata may describe the old process.
        Waiting.require("broker " + id + " listens", () -> listens(id));
    }

    private static boolean listens(int id) {
        try {
            return !Hosts.isSilent(id, ServerSettings.KAFKA_PORT);
        } catch (IOException e) {
            return false;
        }
    }

    /** The host of ZooKeeper's leader; -1 if no broker's host runs a member. */
    int zooKeeperLeader() {
        return layout == Case.Layout.SHARED
                ? Hosts.IDS.stream()
                        .filter(id -> zooKeeperStatus(id).contains("Mode: leader"))
                        .findFirst()
                        .orElseThrow()
                : -1;
    }

    @Override
    public void close() {
        processes.values().forEach(Servers::kill);
    }

    private static void kill(List<Process> running) {
        running.forEach(Process::destroyForcibly);
        running.forEach(each -> each.onExit().join());
        running.clear();
    }

    private void startBroker(int id) throws IOException {
        String config = file(id, "broker.properties").toString();
        List<String> command = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + JAVA_HOME,
                "LD_PRELOAD=" + setup.preload(),
                "HANG_FLAG=" + file(id, "hang"),
                "HANG_DIR=" + file(id, "data"),
                "TIDEMARK_HEAP_OPTS=-Xms1g -Xmx1g",
                "TIDEMARK_LOG_DIR=" + file(id, "logs")));
        if (layout == Case.Layout.KAFKA) {
            command.addAll(java(
                    setup.kafkaJars(),
                    "-Xms1g",
                    "-Xmx1g",
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=20",
                    "kafka.Kafka",
                    config));
        } else {
            int member = layout == Case.Layout.SHARED ? id : Hosts.OWN;
            Waiting.require(
                    "ZooKeeper serves on host " + member,
                    () -> zooKeeperStatus(member).contains("Mode: "));
            command.addAll(
                    List.of(setup.distribution().resolve("bin/tidemark-server").toString(), "--config", config));
        }
        launch(id, command, "broker.out");
    }

    private void startZooKeeper(int id) throws IOException {
        Path data = Files.createDirectories(file(id, "zookeeper"));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        List<String> lines =
                new ArrayList<>(Files.readAllLines(setup.distribution().resolve("conf/zoo.cfg")));
        lines.addAll(ServerSettings.zooKeeper(id, data));
        lines.addAll(setup.zooKeeperSettings());
        launch(
                id,
                java(
                        setup.distribution().resolve("lib"),
                        "-Xmx256m",
                        "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                        "-Dorg.slf4j.simpleLogger.showDateTime=true",
                        "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
                        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                        Files.write(file(id, "zoo.cfg"), lines).toString()),
                "zookeeper.out");
    }

    /** Empty while the member does not listen. */
    private static String zooKeeperStatus(int id) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(Hosts.address(id), ServerSettings.ZOOKEEPER_PORT), STATUS_TIMEOUT_MS);
            socket.setSoTimeout(STATUS_TIMEOUT_MS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private static List<String> java(Path jars, String... arguments) {
        List<String> words = new ArrayList<>(List.of(JAVA_HOME + "/bin/java", "-cp", jars + "/*"));
        words.addAll(List.of(arguments));
        return words;
    }

    private void launch(int id, List<String> command, String output) throws IOException {
        // The kernel shares processors among sessions, so each server has its own, as in the other benchmarks.
        List<String> words = new ArrayList<>(List.of("setsid"));
        words.addAll(command);
        processesOn(id)
                .add(new ProcessBuilder(hosts.on(id, words))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                file(id, output).toFile()))
                        .start());
    }

    private List<Process> processesOn(int id) {
        return processes.computeIfAbsent(id, _ -> new ArrayList<>());
    }

    private Path file(int id, String name) throws IOException {
        return Files.createDirectories(directory.resolve("host-" + id)).resolve(name);
    }
}
