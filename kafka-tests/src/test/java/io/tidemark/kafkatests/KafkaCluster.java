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
import org.apache.kafka.clients.admin.Admin;

/** The newest Kafka, to compare with. Broker 1 is also the only controller. */
public final class KafkaCluster implements Cluster {
    private static final String CLUSTER_ID = "dGlkZW1hcmstcGVlci0wMQ";

    private final List<Process> processes = new ArrayList<>();
    /** The controller's, then each broker's. */
    private final List<String> addresses;

    public KafkaCluster(Path directory, int brokers, Map<String, String> settings) {
        try {
            addresses = FreePorts.of(new SystemRandomness()).find(1 + brokers).stream()
                    .map(port -> "127.0.0.1:" + port)
                    .toList();
            for (int id = 1; id <= brokers; id++) {
                launch(Files.createDirectories(directory.resolve("kafka-" + id)), id, settings);
            }
            awaitBrokers(brokers);
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private void launch(Path home, int id, Map<String, String> overrides) throws IOException {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "node.id",
                Integer.toString(id),
                "process.roles",
                id == 1 ? "broker,controller" : "broker",
                "controller.quorum.voters",
                "1@" + addresses.get(0),
                "controller.listener.names",
                "CONTROLLER",
                "listeners",
                "PLAINTEXT://" + addresses.get(id) + (id == 1 ? ",CONTROLLER://" + addresses.get(0) : ""),
                "log.dirs",
                home.resolve("data").toString(),
                "log.cleaner.dedupe.buffer.size",
                "4194304",
                "offsets.topic.replication.factor",
                "1"));
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.min.isr", "1");
        settings.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "100");
        settings.putAll(overrides);
        String file = Files.write(
                        home.resolve("server.properties"),
                        settings.entrySet().stream().map(Object::toString).toList())
                .toString();
        Program.run(Clients.kafka(Clients.NEWEST, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file))
                .succeeded();
        processes.add(new ProcessBuilder(Clients.kafka(Clients.NEWEST, "kafka.Kafka", file))
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("out.log").toFile())
                .start());
    }

    private void awaitBrokers(int brokers) {
        try (Admin admin = admin()) {
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> admin.describeCluster().nodes().get().size() == brokers);
        }
    }

    @Override
    public String bootstrap() {
        return addresses.stream().skip(1).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
