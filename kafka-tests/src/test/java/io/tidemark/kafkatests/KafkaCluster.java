package io.tidemark.kafkatests;

import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.FreePorts;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/** Kafka, to compare with or to move from. Without ZooKeeper, broker 1 is also the only controller. */
public final class KafkaCluster implements Cluster {
    private static final String CLUSTER_ID = "dGlkZW1hcmstcGVlci0wMQ";
    private static final String LOOPBACK = "127.0.0.1";
    private static final int ZOOKEEPER_ID = 0;

    /** Which Kafka it is. */
    public enum Kind {
        NEWEST,
        /** With ACLs, and a second listener for SCRAM-SHA-512. Clients of the first listener are super users. */
        NEWEST_WITH_SCRAM,
        OLDEST_WITH_ZOOKEEPER
    }

    private final Path directory;
    private final int brokers;
    private final Kind kind;
    private final List<String> jvmOptions;
    private final Map<Integer, Process> processes = new TreeMap<>();
    /** The controller's or ZooKeeper's, then each broker's, then each broker's for SCRAM. */
    private final List<Integer> ports;

    public KafkaCluster(Path directory, int brokers, Map<String, String> settings) {
        this(directory, brokers, Kind.NEWEST, settings);
    }

    public KafkaCluster(Path directory, int brokers, Kind kind, Map<String, String> settings) {
        this(directory, brokers, kind, settings, List.of());
    }

    /** @param jvmOptions of the servers; they override the defaults */
    public KafkaCluster(Path directory, int brokers, Kind kind, Map<String, String> settings, List<String> jvmOptions) {
        this.jvmOptions = jvmOptions;
        this.directory = directory;
        this.brokers = brokers;
        this.kind = kind;
        try {
            ports = FreePorts.of(new SystemRandomness()).find(1 + 2 * brokers);
            if (kind == Kind.OLDEST_WITH_ZOOKEEPER) {
                launchZooKeeper();
            }
            for (int id = 1; id <= brokers; id++) {
                install(id, settings);
                launch(id);
            }
            awaitBrokers();
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private void launchZooKeeper() throws IOException {
        write(
                ZOOKEEPER_ID,
                Map.of(
                        "dataDir",
                        home(ZOOKEEPER_ID).resolve("data").toString(),
                        "clientPortAddress",
                        LOOPBACK,
                        "clientPort",
                        ports.get(0).toString(),
                        "admin.enableServer",
                        "false"));
        launch(ZOOKEEPER_ID, "org.apache.zookeeper.server.ZooKeeperServerMain");
    }

    private void install(int id, Map<String, String> overrides) throws IOException {
        Map<String, String> settings = new TreeMap<>();
        settings.put("listeners", "PLAINTEXT://" + address(id));
        settings.put("log.dirs", home(id).resolve("data").toString());
        settings.put("log.cleaner.dedupe.buffer.size", "4194304");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.min.isr", "1");
        settings.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "100");
        if (kind == Kind.OLDEST_WITH_ZOOKEEPER) {
            settings.put("broker.id", Integer.toString(id));
            settings.put("zookeeper.connect", address(0));
        } else {
            addQuorum(id, settings);
        }
        if (kind == Kind.NEWEST_WITH_SCRAM) {
            addScram(id, settings);
        }
        settings.putAll(overrides);
        write(id, settings);
        if (kind != Kind.OLDEST_WITH_ZOOKEEPER) {
            Program.run(Clients.kafka(
                            Clients.NEWEST,
                            "kafka.tools.StorageTool",
                            "format",
                            "-t",
                            CLUSTER_ID,
                            "-c",
                            file(id).toString()))
                    .succeeded();
        }
    }

    private void addQuorum(int id, Map<String, String> settings) {
        settings.put("node.id", Integer.toString(id));
        settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
        settings.put("controller.quorum.voters", "1@" + address(0));
        settings.put("controller.listener.names", "CONTROLLER");
        if (id == 1) {
            settings.merge("listeners", ",CONTROLLER://" + address(0), String::concat);
        }
    }

    private void addScram(int id, Map<String, String> settings) {
        settings.merge("listeners", ",SASL_PLAINTEXT://" + address(brokers + id), String::concat);
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put(
                "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
    }

    private void write(int id, Map<String, String> settings) throws IOException {
        Files.createDirectories(home(id));
        Files.write(file(id), settings.entrySet().stream().map(Object::toString).toList());
    }

    /** Starts a broker that does not run; does not wait. */
    public void launch(int id) throws IOException {
        launch(id, "kafka.Kafka");
    }

    private void launch(int id, String mainClass) throws IOException {
        String version = kind == Kind.OLDEST_WITH_ZOOKEEPER ? Clients.OLDEST : Clients.NEWEST;
        List<String> command = new ArrayList<>(Clients.kafka(version, mainClass, file(id).toString()));
        command.addAll(command.indexOf("-cp"), jvmOptions);
        processes.put(
                id,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                home(id).resolve("out.log").toFile()))
                        .start());
    }

    /** SIGKILL. */
    public void kill(int id) {
        processes.remove(id).destroyForcibly().onExit().join();
    }

    private void awaitBrokers() {
        try (Admin admin = admin()) {
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> admin.describeCluster().nodes().get().size() == brokers);
        }
    }

    @Override
    public String bootstrap() {
        return addresses(1);
    }

    /** The listeners that {@link Kind#NEWEST_WITH_SCRAM} adds. */
    public String scramBootstrap() {
        return addresses(1 + brokers);
    }

    private String addresses(int first) {
        return IntStream.range(first, first + brokers).mapToObj(this::address).collect(Collectors.joining(","));
    }

    private String address(int index) {
        return LOOPBACK + ":" + ports.get(index);
    }

    private Path home(int id) {
        return directory.resolve(id == ZOOKEEPER_ID ? "zookeeper" : "kafka-" + id);
    }

    private Path file(int id) {
        return home(id).resolve("server.properties");
    }

    @Override
    public void close() {
        List.copyOf(processes.keySet()).forEach(this::kill);
    }
}
