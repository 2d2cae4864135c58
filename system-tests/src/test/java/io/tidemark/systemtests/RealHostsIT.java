package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.FreePorts;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The distribution on an awkward host: its temporary directory is missing, its name has an underscore, and its Java is the
 * newest that this machine has.
 */
final class RealHostsIT {
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String HOST = "app_broker_1";

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path directory;

    private Path spare;

    @BeforeEach
    void prepare() throws IOException {
        spare = Files.createDirectory(directory.resolve("spare"));
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost " + HOST + "\n");
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    @Tag("slow")
    void shouldServeEveryCodecWithoutWarningsAndExitAsDocumented() throws Exception {
        Path portFile = directory.resolve("port");
        Process zooKeeper = start(
                "zookeeper", "tidemark-zookeeper --data-dir " + directory + "/zk --port 0 --port-file " + portFile);
        await().atMost(PATIENCE).until(() -> Files.exists(portFile));
        int port = freePort();
        Process broker = start("broker", "tidemark-server --config " + config(Files.readString(portFile), port));
        awaitLog("is registered");
        assertThat(spare).as("unpacked libraries").isEmptyDirectory();
        String at = " --timeout 60 -b " + HOST + ":" + port;

        run("topic create t" + at);
        for (String codec : List.of("lz4", "snappy", "zstd")) {
            Path records = Files.writeString(directory.resolve("records"), codec.repeat(100) + "\n");
            run("produce t -z " + codec + " --from-file " + records + at);
        }
        assertThat(run("consume t -o start -e" + at)).contains("lz4lz4", "snappysnappy", "zstdzstd");

        assertThat(terminate(broker)).isZero();
        assertThat(directory.resolve("data/clean-shutdown")).exists();
        assertThat(terminate(zooKeeper)).isEqualTo(143);
        assertThat(directory.resolve("broker.out")).isEmptyFile();
        assertThat(Files.readAllLines(directory.resolve("zookeeper.out"))).hasSize(1);
        assertThat(Files.readString(directory.resolve("logs/server.log"))).doesNotContain("cannot load");
    }

    @Test
    @Tag("slow")
    void shouldSayWhyAProduceWaitsOnAFullDiskAndWhenItIsInterrupted() throws Exception {
        Path portFile = directory.resolve("port");
        start("zookeeper", "tidemark-zookeeper --data-dir " + directory + "/zk --port 0 --port-file " + portFile);
        await().atMost(PATIENCE).until(() -> Files.exists(portFile));
        int port = freePort();
        Path config = config(Files.readString(portFile), port);
        Process broker = start("broker", "tidemark-server --config " + config);
        String at = " --timeout 60 -b " + HOST + ":" + port;
        awaitLog("is registered");
        run("topic create t" + at);
        terminate(broker);
        Files.write(
                config,
                List.of("log.dir.min.free.bytes=" + (1L << 60), "log.dir.min.free.ratio=1"),
                StandardOpenOption.APPEND);
        start("broker", "tidemark-server --config " + config);
        awaitLog("DISK_LOW");

        Process produce = start("produce", "tidemark produce t --from-file " + directory.resolve("hosts") + at);
        Path printed = directory.resolve("produce.out");
        await().atMost(PATIENCE).until(() -> Files.readString(printed).contains("are being retried: DISK_LOW"));

        assertThat(terminate(produce)).isEqualTo(1);
        assertThat(Files.readString(printed)).contains("sent 1, acknowledged 0", "1 records failed");
    }

    @Test
    void shouldExitWithZeroWhenStoppedDuringTheStart() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process broker = start("broker", "tidemark-server --config " + config("" + silent.getLocalPort(), 0));
            awaitLog("starting ZooKeeper session");

            assertThat(terminate(broker)).isZero();
        }
    }

    @Test
    void shouldRunWithoutTheBase64IntrinsicAndWarnOfAHeapThatCannotFit() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process broker = start(
                    "broker", "tidemark-server --config " + config("" + silent.getLocalPort(), 0), "-XX:MaxRAM=300m");
            awaitLog("starting ZooKeeper session");

            assertThat(Files.readString(Path.of("/proc/" + broker.pid() + "/cmdline")))
                    .contains("-XX:-UseBASE64Intrinsics");
            assertThat(Files.readString(directory.resolve("logs/server.log")))
                    .contains("256 MiB of heap, 256 MiB of direct memory", "do not fit in the 300 MiB");
        }
    }

    /** Without the launcher, which would find another directory. snappy and lz4 fall back to Java code; zstd has none. */
    @Test
    void shouldRefuseToStartWithoutACodec() throws Exception {
        Process broker = start(
                "broker",
                new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Djava.io.tmpdir=" + directory.resolve("hosts/impossible"),
                        "-cp",
                        HOME + "/lib/*",
                        "io.tidemark.server.boot.Main",
                        "--config",
                        config("1", 0).toString()));

        assertThat(exitStatus(broker)).isEqualTo(78);
        assertThat(Files.readString(directory.resolve("broker.out")))
                .contains("tidemark-server: cannot load the native library of zstd", "hosts/impossible", "noexec");
    }

    private Path config(String zooKeeperPort, int port) throws IOException {
        boolean ipv6 = NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null;
        return Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "broker.id=1",
                        "log.dirs=" + directory.resolve("data"),
                        "security.protocol=plaintext",
                        "zookeeper.connect=" + HOST + ":" + zooKeeperPort.strip(),
                        "listeners=client://" + HOST + ":" + port,
                        "peer.listeners=peer://" + HOST + ":0",
                        "http.listeners=http://" + (ipv6 ? "[::1]" : HOST) + ":0"));
    }

    private void awaitLog(String text) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        Files.readString(directory.resolve("logs/server.log")).contains(text));
    }

    private String run(String arguments) throws Exception {
        int status = exitStatus(start("command", "tidemark " + arguments));
        String printed = Files.readString(directory.resolve("command.out"));
        assertThat(status).as("%s: %s", arguments, printed).isZero();
        assertThat(printed).doesNotContain("WARNING", "warning");
        return printed;
    }

    private Process start(String name, String command, String... flags) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command.split(" ", -1));
        builder.command()
                .set(0, HOME.resolve("bin").resolve(builder.command().get(0)).toString());
        builder.environment().put("JAVA_HOME", newestJava().toString());
        builder.environment().put("TMPDIR", spare.toString());
        builder.environment().put("TIDEMARK_ARCHIVE", "off");
        builder.environment().put("TIDEMARK_HEAP_OPTS", "-Xmx256m");
        builder.environment().put("TIDEMARK_LOG_DIR", directory.resolve("logs").toString());
        builder.environment()
                .put(
                        "TIDEMARK_OPTS",
                        "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + directory.resolve("missing")
                                + " -Djdk.net.hosts.file=" + directory.resolve("hosts") + " "
                                + String.join(" ", flags));
        return start(name, builder);
    }

    private Process start(String name, ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".out").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private static int terminate(Process process) throws InterruptedException {
        process.destroy();
        return exitStatus(process);
    }

    private static int exitStatus(Process process) throws InterruptedException {
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    /** Among the installations beside the one that runs this test. */
    private static Path newestJava() throws IOException {
        try (Stream<Path> homes =
                Files.list(Path.of(System.getProperty("java.home")).getParent())) {
            return homes.filter(home -> Files.isExecutable(home.resolve("bin/java")))
                    .max(Comparator.comparing(RealHostsIT::majorVersion))
                    .orElseThrow();
        }
    }

    private static int majorVersion(Path home) {
        try {
            return Integer.parseInt(
                    Files.readString(home.resolve("release")).replaceFirst("(?s).*\\bJAVA_VERSION=\"(\\d+).*", "$1"));
        } catch (IOException | NumberFormatException notAJava) {
            return 0;
        }
    }

    private static int freePort() throws IOException {
        return FreePorts.of(new SystemRandomness()).find(1).get(0);
    }
}
