package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The autopilot from end to end: settings, readings over gRPC, the controller, the status, health and the audit log. */
final class RebuildIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Cruise Control's report 1367: a failure while healing was disabled was forgotten. */
    @Test
    void shouldAdviseAndThenRebuildTheReplicasOfALostController(@TempDir Path audit) throws IOException {
        try (TidemarkCluster cluster = TidemarkCluster.builder()
                        .brokers(4)
                        .set("audit.log.dir", audit.toString())
                        .start();
                Admin admin = Tidemark.admin(new Admin.Settings(Clients.endpoints(cluster.bootstrap()), PATIENCE))) {
            cluster.createTopic("orders", 3);
            Clients.produce(cluster, "orders", "one");
            set(
                    admin,
                    Map.of(
                            "autopilot.broker.gone.ms",
                            "1000",
                            "autopilot.settle.ms",
                            "500",
                            "autopilot.disk.percent",
                            "95"));
            int lost = admin.describeLiveBrokers().join().controllerId();
            int held = admin.describeCluster().join().replicasByBroker().get(lost);

            cluster.kill(lost);
            eventually(() -> assertThat(status(admin).plan()).hasSize(held));
            assertThat(status(admin).duties().get(0).state()).isEqualTo(State.ADVISED);
            assertThat(admin.listReassignments().join()).isEmpty();
            assertThat(findings(admin)).isEmpty();

            set(admin, Map.of("autopilot.mode", "repair"));
            eventually(() -> assertThat(status(admin).history())
                    .anyMatch(each ->
                            each.action().equals("rebuild") && each.outcome().matches("(\\d+) of \\1 moves done")));
            eventually(() -> assertThat(admin.describeCluster().join().topics().values())
                    .flatMap(topic -> topic.partitions().values())
                    .allSatisfy(
                            partition -> assertThat(partition.isr()).hasSize(3).doesNotContain(lost)));
            eventually(() -> assertThat(findings(admin)).containsExactly(Finding.Kind.BROKER_GONE));

            admin.removeBroker(lost).join();
            eventually(() -> assertThat(findings(admin)).isEmpty());
            set(admin, Map.of("autopilot.mode", "off"));
            eventually(() -> assertThat(status(admin).readAtMs()).isZero());
        }
        try (Stream<Path> files = Files.list(audit)) {
            assertThat(files)
                    .anySatisfy(file -> assertThat(file)
                            .content()
                            .contains("StartReassignment", "reassignment:autopilot-rebuild-"));
        }
    }

    private static void eventually(Runnable assertion) {
        await().atMost(PATIENCE).untilAsserted(assertion::run);
    }

    private static AutopilotStatus status(Admin admin) {
        return admin.describeAutopilot(true).join();
    }

    private static List<Finding.Kind> findings(Admin admin) {
        return admin.describeLiveBrokers().join().brokers().values().stream()
                .flatMap(broker -> admin.describeHealth(broker.client()).join().stream())
                .map(Finding::kind)
                .toList();
    }

    private static void set(Admin admin, Map<String, String> settings) {
        admin.alterBrokerConfigs(
                        new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(settings), new TreeSet<>()),
                        Wire.Effect.APPLIED)
                .join();
    }
}
