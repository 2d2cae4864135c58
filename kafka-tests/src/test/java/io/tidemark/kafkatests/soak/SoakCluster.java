package io.tidemark.kafkatests.soak;

import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.FreePorts;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.Tidemark;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Three brokers that expire within about a minute what clients leave behind, and their ZooKeeper. */
final class SoakCluster implements AutoCloseable {
    private static final String SETTINGS = """
            auto.create.topics.enable=false
            min.insync.replicas=2
            group.initial.rebalance.delay.ms=0
            group.consumer.heartbeat.interval.ms=500
            group.consumer.session.timeout.ms=10000
            group.share.heartbeat.interval.ms=500
            group.share.session.timeout.ms=10000
            offsets.retention.minutes=1
            offsets.retention.check.interval.ms=5000
            offsets.topic.num.partitions=6
            transaction.state.log.num.partitions=6
            transactional.id.expiration.ms=60000
            producer.id.expiration.ms=60000
            log.roll.ms=20000
            log.retention.ms=60000
            log.retention.check.interval.ms=2000
            log.segment.delete.delay.ms=1000
            log.cleaner.backoff.ms=2000
            log.cleaner.delete.retention.ms=10000
            """;

    final Endpoint zooKeeperAddress;
    final LocalCluster local;

    private final Process zooKeeper;

    SoakCluster(Path directory) throws IOException {
        Map<String, String> settings = new TreeMap<>();
        SETTINGS.lines().map(line -> line.split("=")).forEach(pair -> settings.put(pair[0], pair[1]));
        // A histogram can stop a broker for seconds, and steps of the load would fail while it has no session.
        settings.put("zookeeper.session.timeout.ms", "30000");
        int port = FreePorts.of(new SystemRandomness()).find(1).get(0);
        zooKeeperAddress = new Endpoint("127.0.0.1", port);
        var plan = new LocalCluster.Plan(3, "512m", settings, zooKeeperAddress.toString());
        local = LocalCluster.openOrCreate(directory, plan, System.out::println);
        zooKeeper = startZooKeeper(directory.resolve(LocalCluster.ZOOKEEPER), port);
    }

    /** Runs ZooKeeper's own main class, because {@code tidemark-zookeeper} does not serve {@code mntr}. */
    private static Process startZooKeeper(Path directory, int port) throws IOException {
        Path config = Files.writeString(directory.resolve("zoo.cfg"), """
                dataDir=%s
                clientPortAddress=127.0.0.1
                clientPort=%d
                tickTime=2000
                admin.enableServer=false
                4lw.commands.whitelist=mntr
                """.formatted(directory, port));
        return new ProcessBuilder(java("org.apache.zookeeper.server.ZooKeeperServerMain", config.toString()))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("out.log").toFile())
                .start();
    }

    /** The command for a small JVM with the tests' class path. */
    static List<String> java(String... mainAndArguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(mainAndArguments));
        return command;
    }

    /** Starts the brokers, turns the autopilot on, and returns their addresses. */
    Metadata start() {
        local.start();
        var autopilot = new TreeMap<>(Map.of("autopilot.mode", "on", "autopilot.settle.ms", "60000"));
        // A histogram can stop a broker for seconds, and a new controller's classes and meters would look like a leak.
        autopilot.put("broker.silence.timeout.ms", "5000");
        try (var admin = Tidemark.builder().bootstrap(local.bootstrap()).admin()) {
            var change = new ConfigChange(BrokerPolicy.CLUSTER, autopilot, new TreeSet<>());
            admin.alterBrokerConfigs(change, Wire.Effect.APPLIED).join();
            return await().atMost(Visit.PATIENCE)
                    .until(
                            () -> admin.describeCluster().join(),
                            all -> all.brokers().size() == 3);
        }
    }

    @Override
    public void close() {
        try {
            local.killAll();
        } finally {
            zooKeeper.destroyForcibly().onExit().join();
        }
    }
}
