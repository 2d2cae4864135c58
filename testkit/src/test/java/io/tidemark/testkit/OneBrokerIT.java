package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.SettingsChange;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

final class OneBrokerIT {
    @RegisterExtension
    static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(1);

    private final TidemarkCluster cluster = TIDEMARK.cluster();

    @Test
    void shouldKeepRecordsAndOffsetsAcrossAKill() {
        cluster.createTopic("kept", 1);
        Clients.produce(cluster, "kept", "before");
        assertThat(Clients.consume(cluster, "kept", "own", 1)).containsExactly("before");

        cluster.kill(1);
        assertThatThrownBy(() -> cluster.kill(1)).hasMessage("broker 1 is not running");
        assertThatThrownBy(() -> cluster.leaderOf("kept", 0)).hasMessage("no broker is running");
        cluster.start(1);

        Clients.produce(cluster, "kept", "after");
        assertThat(Clients.consume(cluster, "kept", "own", 1)).containsExactly("after");
        try (KafkaConsumer<String, String> kafka = Clients.kafkaMember(cluster, "kept")) {
            assertThat(Clients.consume(kafka, 2)).containsExactly("before", "after");
        }
    }

    @Test
    void shouldKeepTheSettingsOfAGroupAcrossAKillAndLeaveLoggingAlone() {
        List<Endpoint> brokers = Clients.endpoints(cluster.bootstrap());
        var change =
                new SettingsChange(new TreeMap<>(Map.of("consumer.heartbeat.interval.ms", "700")), new TreeSet<>());
        try (Admin admin = Tidemark.admin(new Admin.Settings(brokers, Duration.ofSeconds(30)))) {
            admin.alterGroupSettings("tuned", change, Wire.Effect.APPLIED).join();

            cluster.kill(1);
            cluster.start(1);

            assertThat(admin.describeGroupSettings("tuned").join().get(0).value())
                    .isEqualTo("700");
            assertThatThrownBy(() -> admin.describeLogLevels(brokers.get(0)).join())
                    .hasMessageContaining("embedded in another program");
        }
    }

    @Test
    void shouldHaveAStoreForTieredTopicsWithoutSetUp() {
        Path markers = cluster.directory().resolve("tier/clusters");
        List<Endpoint> brokers = Clients.endpoints(cluster.bootstrap());

        // The cluster's heartbeat appears beside its marker once it has run for a while.
        await().untilAsserted(() -> assertThat(markers.toFile().list())
                .filteredOn(name -> !name.endsWith(".alive"))
                .hasSize(1)
                .doesNotContain("next"));

        try (Admin admin = Tidemark.admin(new Admin.Settings(brokers, Duration.ofSeconds(30)))) {
            assertThat(admin.describeHealth(brokers.get(0)).join()).isEmpty();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldHoldAReservedPortUntilItIsReleased() throws Exception {
        try (Socket other = new Socket()) {
            InetSocketAddress address;
            try (Ports ports = new Ports()) {
                Endpoint reserved = Endpoint.parse(ports.reserve());
                address = new InetSocketAddress(reserved.host(), reserved.port());
                assertThatThrownBy(() -> other.bind(address)).isInstanceOf(BindException.class);
            }
            other.bind(address);
        }
    }

    @Test
    void shouldRunBesideAnotherCluster() {
        TidemarkCluster other = TidemarkCluster.builder().start();
        try (other) {
            cluster.createTopic("same", 1);
            other.createTopic("same", 1);
            Clients.produce(other, "same", "there");
        }
        other.close();

        Clients.produce(cluster, "same", "here");
        assertThat(Clients.consume(cluster, "same", "beside", 1)).containsExactly("here");
        assertThat(other.directory()).doesNotExist();
        assertThatThrownBy(() -> other.createTopic("late", 1)).hasMessage("the cluster is closed");
    }

    @Nested
    final class Misuse {
        @Test
        void shouldNameWhatIsWrongWithACall(TidemarkCluster resolved) {
            assertThat(resolved).isSameAs(cluster);
            cluster.createTopic("once", 1);

            assertThatThrownBy(() -> cluster.createTopic("once", 1)).hasMessageContaining("TOPIC_ALREADY_EXISTS");
            assertThatThrownBy(() -> cluster.createTopic("a b", 1)).hasMessageContaining("INVALID_TOPIC");
            assertThatThrownBy(() -> cluster.createTopic("none", 0)).hasMessageContaining("at least one partition");
            assertThatThrownBy(() -> cluster.createTopic("typo", 1, Map.of("cleanup.polcy", "compact")))
                    .hasMessageContaining("cleanup.policy");
            assertThatThrownBy(() -> cluster.leaderOf("once", 1)).hasMessage("there is no partition once-1");
            assertThatThrownBy(() -> cluster.kill(0)).hasMessage("there is no broker 0; the brokers are [1]");
            assertThatThrownBy(() -> cluster.start(1)).hasMessage("broker 1 is already running");
        }

        @Test
        void shouldNameWhatIsWrongWithASetting() {
            TidemarkCluster.Builder builder = TidemarkCluster.builder();

            assertThatThrownBy(() -> builder.brokers(0)).hasMessage("a cluster has 1 to 9 brokers, not 0");
            assertThatThrownBy(() -> builder.set("kafka.listeners", "")).hasMessageContaining("cannot be set");
            assertThatThrownBy(builder.set("num.partitons", "2")::start)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("num.partitions");
            assertThatThrownBy(() -> TIDEMARK.set("num.partitions", "2")).hasMessageContaining("has started");
            assertThatThrownBy(new TidemarkExtension()::cluster).hasMessageContaining("@RegisterExtension");
        }
    }
}
