package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.client.typed.Serdes;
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
import java.util.function.IntConsumer;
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

    /** The short form of QueueFailoverIT. */
    @Test
    void shouldKeepAWorkersRecordsWhenTheirLeaderStopsOrDies(TidemarkCluster cluster) {
        cluster.createTopic("jobs", 1);
        try (QueueConsumer<String, String> queue = worker(cluster, "jobs")) {
            for (IntConsumer end : List.<IntConsumer>of(cluster::stop, cluster::kill)) {
                Clients.produce(cluster, "jobs", "job");
                QueueRecord<String, String> job = next(queue);
                assertThat(job.deliveryCount()).isOne();
                int leader = cluster.leaderOf("jobs", 0);
                end.accept(leader);
                try {
                    queue.accept(job);
                    queue.commit();
                } finally {
                    cluster.start(leader);
                }
            }
        }
    }

    @Test
    void shouldDeliverAJobAgainUntilItIsFinished(TidemarkCluster cluster) {
        cluster.createTopic("retries", 1);
        Clients.produce(cluster, "retries", "first");
        try (QueueConsumer<String, String> queue = worker(cluster, "retries")) {
            QueueRecord<String, String> job = next(queue);
            long releasedNs = System.nanoTime();
            queue.release(job, Duration.ofMillis(201));
            assertThatThrownBy(() -> queue.accept(job)).hasMessage("offset 0 of retries-0 is already acknowledged");
            assertThat(next(queue).deliveryCount()).isEqualTo(2);
            assertThat(Duration.ofNanos(System.nanoTime() - releasedNs)).isGreaterThan(Duration.ofMillis(200));
        }
        try (QueueConsumer<String, String> queue = worker(cluster, "retries")) {
            QueueRecord<String, String> job = next(queue);
            assertThat(job.deliveryCount()).as("the close has released it").isEqualTo(3);
            queue.reject(job);
            queue.commit();
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> next(queue)).hasMessageContaining("interrupted");
            assertThat(Thread.interrupted()).isTrue();
            Clients.produce(cluster, "retries", "second");
            assertThat(next(queue))
                    .extracting(QueueRecord::value, QueueRecord::deliveryCount)
                    .containsExactly("second", 1);
        }
    }

    @Test
    void shouldRefuseAWorkerInAConsumerGroup(TidemarkCluster cluster) {
        cluster.createTopic("taken", 1);
        Clients.produce(cluster, "taken", "one");
        Clients.consume(cluster, "taken", "taken", 1);
        try (QueueConsumer<String, String> queue = worker(cluster, "taken")) {
            assertThatThrownBy(() -> next(queue)).hasMessageStartingWith("INCONSISTENT_GROUP_PROTOCOL");
        }
    }

    private static QueueConsumer<String, String> worker(TidemarkCluster cluster, String name) {
        return Tidemark.builder()
                .bootstrap(cluster.bootstrap())
                .group(name)
                .queue(Serdes.string(), Serdes.string(), name);
    }

    private static QueueRecord<String, String> next(QueueConsumer<String, String> queue) {
        List<QueueRecord<String, String>> records = queue.poll(Duration.ofSeconds(25));
        assertThat(records).hasSize(1);
        return records.get(0);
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
