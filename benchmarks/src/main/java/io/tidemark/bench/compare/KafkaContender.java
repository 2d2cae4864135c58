package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Address;
import io.tidemark.cli.dev.FreePorts;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Kafka: brokers that are controllers too (KRaft). Its jars include no logging backend. */
final class KafkaContender implements Contender {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final String LOOPBACK = "127.0.0.1:";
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
        List<Integer> ports = FreePorts.of(new SystemRandomness()).find(2 * Workload.REPLICAS);
        for (int i = 0; i < Workload.REPLICAS; i++) {
            brokerAddresses.add(LOOPBACK + ports.get(2 * i));
            controllerAddresses.add(LOOPBACK + ports.get(2 * i + 1));
        }
        for (int id = 1; id <= Workload.REPLICAS; id++) {
            Files.createDirectories(node(id));
            Files.write(config(id), properties(id));
            tool.run(
                    "kafka-format",
                    kafka(
                            List.of("-XX:TieredStopAtLevel=1"),
                            "kafka.tools.StorageTool",
                            "format",
                            "-t",
                            CLUSTER_ID,
                            "-c",
                            config(id).toString()),
                    START_LIMIT);
        }
        for (int id = 1; id <= Workload.REPLICAS; id++) {
            launch(id);
        }
        awaitReady();
    }

    @Override
    public void restart(int broker) throws IOException, InterruptedException {
        Detached before = brokers.get(broker);
        if (before != null) {
            before.kill(proc);
        }
        launch(broker);
        awaitReady();
    }

    private void awaitReady() throws IOException, InterruptedException {
        new ClusterAdmin(address(false), clock).awaitBrokers();
    }

    private void launch(int id) throws IOException {
        List<String> flags = new ArrayList<>(List.of(
                "-Xms" + plan.heap(),
                "-Xmx" + plan.heap(),
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-Djava.awt.headless=true"));
        flags.addAll(plan.jvmFlags());
        List<String> command = kafka(flags, "kafka.Kafka", config(id).toString());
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
        String protocol = plan.certificates() == null ? "PLAINTEXT" : "SSL";
        List<String> lines = new ArrayList<>(List.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "controller.quorum.voters=" + voters,
                "listeners=BROKER://" + brokerAddresses.get(at) + ",CONTROLLER://" + controllerAddresses.get(at),
                "advertised.listeners=BROKER://" + brokerAddresses.get(at),
                "controller.listener.names=CONTROLLER",
                "inter.broker.listener.name=BROKER",
                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,BROKER:" + protocol,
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
        Path certificates = plan.certificates();
        if (certificates != null) {
            lines.addAll(List.of(
                    "ssl.client.auth=required",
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
        return new Address(grpc, String.join(",", brokerAddresses), Objects.toString(plan.certificates(), null));
    }

    @Override
    public List<Path> logDirectories() {
        return brokers.keySet().stream().map(id -> node(id).resolve("data")).toList();
    }

    private List<String> kafka(List<String> flags, String mainClass, String... arguments) {
        return JavaCommands.java(flags, plan.kafkaJars() + "/*", mainClass, List.of(arguments));
    }

    private Path node(int id) {
        return directory.resolve("node-" + id);
    }

    private Path config(int id) {
        return node(id).resolve("server.properties");
    }
}
