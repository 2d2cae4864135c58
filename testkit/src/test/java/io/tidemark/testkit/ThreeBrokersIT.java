package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.producer.Producer;
import io.tidemark.core.checkpoint.CleanShutdownMarker;
import io.tidemark.model.Endpoint;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ThreeBrokersIT {
    /** With sessions so long that a failover which waits for one fails the test. */
    @RegisterExtension
    static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(3)
            .kafkaListener("OUT", "PLAINTEXT")
            .set("zookeeper.session.timeout.ms", "60s");

    /** Each round kills another broker, so the controller and both groups' coordinators die too. */
    @Test
    void shouldKeepRecordsAndGroupsWhileEachBrokerIsKilled(TidemarkCluster cluster) {
        cluster.createTopic("orders", 3);
        try (Producer producer = Clients.producer(cluster);
                KafkaConsumer<String, String> kafka = Clients.kafkaMember(cluster, "orders")) {
            for (int id : cluster.brokerIds()) {
                List<String> values =
                        IntStream.range(0, 200).mapToObj(i -> id + "-" + i).toList();
                List<CompletableFuture<?>> sent = new ArrayList<>();
                values.forEach(value -> sent.add(producer.send(Clients.record("orders", value))));

                long beganNs = System.nanoTime();
                cluster.kill(id);

                assertThat(IntStream.range(0, 3).map(partition -> cluster.leaderOf("orders", partition)))
                        .doesNotContain(id);
                assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isLessThan(Duration.ofSeconds(20));
                sent.forEach(CompletableFuture::join);
                assertThat(Clients.consume(cluster, "orders", "own", 200)).containsExactlyInAnyOrderElementsOf(values);
                assertThat(Clients.consume(kafka, 200)).containsExactlyInAnyOrderElementsOf(values);
                cluster.start(id);
            }
        }
    }

    @Test
    void shouldGiveKafkasClientsTheAddressesOfTheirListener(TidemarkCluster cluster) throws Exception {
        cluster.createTopic("addresses", 1);
        Clients.produce(cluster, "addresses", "one");
        assertThat(Clients.consume(cluster, "addresses", "addresses", 1)).containsExactly("one");
        for (String bootstrap : List.of(cluster.kafkaBootstrap(), cluster.kafkaBootstrap("OUT"))) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
                Node coordinator = admin.describeConsumerGroups(List.of("addresses"))
                        .all()
                        .get()
                        .get("addresses")
                        .coordinator();

                assertThat(admin.describeCluster().nodes().get())
                        .extracting(node -> node.host() + ":" + node.port())
                        .containsExactlyInAnyOrder(bootstrap.split(",", -1))
                        .contains(coordinator.host() + ":" + coordinator.port());
            }
        }
    }

    @Test
    void shouldLeaveACleanLogAfterAStopButNotAfterAKill(TidemarkCluster cluster) {
        cluster.createTopic("ends", 1);
        int leader = cluster.leaderOf("ends", 0);
        Path marker = cluster.directory().resolve("broker-" + leader).resolve(CleanShutdownMarker.FILE_NAME);

        cluster.stop(leader);
        assertThat(marker).exists();
        assertThat(cluster.leaderOf("ends", 0)).isNotEqualTo(leader);

        cluster.start(leader);
        cluster.kill(leader);
        assertThat(marker).doesNotExist();
        for (String bootstrap : List.of(cluster.bootstrap(), cluster.kafkaBootstrap())) {
            Endpoint address = Clients.endpoints(bootstrap).get(leader - 1);
            assertThatThrownBy(() -> new Socket(address.host(), address.port()).close())
                    .isInstanceOf(ConnectException.class);
        }
        assertThatThrownBy(() -> cluster.createTopic("late", 1)).hasMessageContaining("INVALID_REPLICATION_FACTOR");
        cluster.start(leader);
    }
}
