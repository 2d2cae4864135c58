package io.tidemark.bench.compare;

import io.tidemark.bench.disk.Workspace;
import io.tidemark.bench.probe.Address;
import io.tidemark.cli.dev.FreePorts;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Kafka: brokers that are controllers too (KRaft). Its jars include no logging backend. */
final class KafkaContender implements Contender {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final String LOOPBACK = "127.0.0.1:";
    private static final Set<String> QUORUM_FILES =
            Set.of("__cluster_metadata-0", "bootstrap.checkpoint", "meta.properties");
    /** Sixteen bytes, as Kafka wants them. */
    private static final String CLUSTER_ID = Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString("tidemark-compare".getBytes(StandardCharsets.US_ASCII));

    private final Path directory;
    private final ClusterPlan plan;
    private final Clock clock;
    private final Tool tool;
    private final ProcFs proc;
    private final List<String> brokerAddresses = new ArrayList<>();
    private final List<String> controllerAddresses = new ArrayList<>();
    private final List<String> saslAddresses = new ArrayList<>();
    /** Concurrent, because an interrupted comparison kills them from another thread. */
    private final SortedMap<Integer, Detached> brokers = new ConcurrentSkipListMap<>();

    private volatile boolean killed;

    /** @param directory of the cluster, which does not exist yet */
    KafkaContender(Path directory, ClusterPlan plan, Tool tool, ProcFs proc, Clock clock) {
        this.directory = directory;
        this.plan = plan;
        this.clock = clock;
        this.tool = tool;
        this.proc = proc;
    }

    @Override
    public String name() {
        return Settings.KAFKA;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.of(new SystemRandomness()).find(3 * Workload.REPLICAS);
        for (int i = 0; i < Workload.REPLICAS; i++) {
            brokerAddresses.add(LOOPBACK + ports.get(3 * i));
            controllerAddresses.add(LOOPBACK + ports.get(3 * i + 1));
            saslAddresses.add(LOOPBACK + ports.get(3 * i + 2));
        }
        for (int id = 1; id <= Workload.REPLICAS; id++) {
            Files.createDirectories(node(id));
            Files.write(config(id), properties(id));
            format(id);
        }
        for (int id = 1; id <= Workload.REPLICAS; id++) {
            launch(id, List.of());
        }
        awaitReady();
    }

    private void format(int id) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(
                List.of("format", "-t", CLUSTER_ID, "-c", config(id).toString()));
        if (plan.usesSasl()) {
            words.add("--add-scram");
            words.add("%s=[name=%s,password=%s]".formatted(Address.MECHANISM, Address.USER, Address.PASSWORD));
        }
        tool.run(
                "kafka-format",
                kafka(List.of("-XX:TieredStopAtLevel=1"), "kafka.tools.StorageTool", words),
                START_LIMIT);
    }

    @Override
    public void restart(int broker) throws IOException, InterruptedException {
        killBroker(broker);
        launch(broker, List.of());
        awaitReady();
    }

    @Override
    public void killBroker(int broker) {
        Objects.requireNonNull(brokers.get(broker)).kill(proc);
    }

    /** The node is also a member of the controllers' quorum, and keeps that log as Tidemark's ZooKeeper does. */
    @Override
    public void wipe(int broker) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(node(broker).resolve("data"))) {
            for (Path file : files) {
                if (!QUORUM_FILES.contains(file.getFileName().toString())) {
                    Workspace.remove(file);
                }
            }
        }
    }

    private void awaitReady() throws IOException, InterruptedException {
        new ClusterAdmin(address(false), clock).awaitBrokers();
    }

    @Override
    public void launch(int id, List<String> jvmFlags) throws IOException {
        List<String> flags = new ArrayList<>(List.of(
                "-Xms" + plan.heap(),
                "-Xmx" + plan.heap(),
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-Djava.awt.headless=true"));
        flags.addAll(plan.jvmFlags());
        flags.addAll(jvmFlags);
        List<String> command = kafka(flags, "kafka.Kafka", List.of(config(id).toString()));
        Detached broker = Detached.start(command, node(id), config(id).toString());
        brokers.put(id, broker);
        if (killed) {
            broker.kill(proc);
        }
    }

    private List<String> properties(int id) {
        int at = id - 1;
        StringBuilder voters = new StringBuilder();
        for (int i = 0; i < controllerAddresses.size(); i++) {
            voters.append(i == 0 ? "" : ",").append(i + 1).append('@').append(controllerAddresses.get(i));
        }
        String protocol = plan.tls() == null ? "PLAINTEXT" : "SSL";
        String listeners =
                "BROKER://" + brokerAddresses.get(at) + (plan.usesSasl() ? ",CLIENT://" + saslAddresses.get(at) : "");
        List<String> lines = new ArrayList<>(List.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "controller.quorum.voters=" + voters,
                "listeners=" + listeners + ",CONTROLLER://" + controllerAddresses.get(at),
                "advertised.listeners=" + listeners,
                "controller.listener.names=CONTROLLER",
                "inter.broker.listener.name=BROKER",
                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,CLIENT:SASL_SSL,BROKER:" + protocol,
                "log.dirs=" + node(id).resolve("data"),
                "default.replication.factor=" + Workload.REPLICAS,
                "min.insync.replicas=2",
                "offsets.topic.replication.factor=" + Workload.REPLICAS,
                "transaction.state.log.replication.factor=" + Workload.REPLICAS,
                "transaction.state.log.min.isr=2",
                "group.initial.rebalance.delay.ms=0",
                // Else no deleted topic is removed from the disk in the first 30 s.
                "log.initial.task.delay.ms=1000",
                "auto.create.topics.enable=false"));
        lines.addAll(plan.settings());
        if (plan.usesSasl()) {
            lines.add("sasl.enabled.mechanisms=" + Address.MECHANISM);
            lines.add("listener.name.client.%s.sasl.jaas.config=%s required;"
                    .formatted(Address.MECHANISM.toLowerCase(Locale.ROOT), Address.LOGIN_MODULE));
        }
        ClusterPlan.Tls tls = plan.tls();
        if (tls != null) {
            Path certificates = tls.certificates();
            lines.addAll(List.of(
                    "ssl.client.auth=required",
                    "ssl.cipher.suites=" + Address.CIPHER,
                    "ssl.truststore.type=PEM",
                    "ssl.truststore.location=" + certificates.resolve("ca.crt"),
                    "ssl.keystore.type=PEM",
                    "ssl.keystore.location=" + certificates.resolve("broker-" + id + ".pem")));
        }
        return lines;
    }

    @Override
    public void kill() {
        killed = true;
        brokers.values().forEach(broker -> broker.kill(proc));
    }

    @Override
    public SortedMap<Integer, Long> brokerPids() {
        SortedMap<Integer, Long> pids = new TreeMap<>();
        brokers.forEach((id, process) -> pids.put(id, process.pid()));
        return pids;
    }

    @Override
    public Duration betweenDeaths() {
        return Duration.ZERO;
    }

    @Override
    public Collection<Long> coordinationPids() {
        return List.of();
    }

    @Override
    public Address address(boolean grpc) {
        return plan.address(grpc, String.join(",", plan.usesSasl() ? saslAddresses : brokerAddresses));
    }

    @Override
    public List<Path> logDirectories() {
        return brokers.keySet().stream().map(id -> node(id).resolve("data")).toList();
    }

    private List<String> kafka(List<String> flags, String mainClass, List<String> arguments) {
        return JavaCommands.java(flags, plan.kafkaJars() + "/*", mainClass, arguments);
    }

    private Path node(int id) {
        return directory.resolve("node-" + id);
    }

    private Path config(int id) {
        return node(id).resolve("server.properties");
    }
}
