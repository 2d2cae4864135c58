package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the transactions of Kafka's clients make of a read-only topic, and of a mirror. The link has no source, so nothing is copied. */
@Tag("slow")
final class ClosedTopicsIT {
    private static final String LINK = "old";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static TidemarkCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = new TidemarkCluster(directory, 2, Map.of("transaction.state.log.num.partitions", "1"));
        admin = Tidemark.builder().bootstrap(cluster.local().bootstrap()).admin();
        admin.alterMirror(new MirrorChange.CreateLink(new MirrorLink(LINK, "id", MirrorLink.Scope.of(".*"), 0, true)))
                .join();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            admin.close();
            cluster.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_NEWEST, PolicyViolationException",
        "JAVA_OLDEST, KafkaException",
        "CONFLUENT_KAFKA, POLICY_VIOLATION",
        "KAFKAJS, POLICY_VIOLATION"
    })
    void shouldFailOnAReadOnlyTopicAndWaitForAMirrorsFailover(Client client, String refusal) throws Exception {
        String topic = client.name();
        try (var kafka = cluster.admin()) {
            kafka.createTopics(List.of(new NewTopic(topic, 2, (short) 2).configs(Map.of("read.only", "true"))))
                    .all()
                    .get();
        }
        Driver driver = client.driver(cluster.bootstrap());
        List<String> transact = List.of("transact " + topic + " 2 init begin send=a commit");
        assertThat(driver.run(transact)).containsExactly(refusal);

        admin.alterMirror(new MirrorChange.Reverse(LINK, topic, new UUID(1, 1), new TreeMap<>(Map.of(0, 0L, 1, 0L))))
                .join();
        MirrorChange failover = new MirrorChange.Switch(LINK, List.of(topic), true);
        // Refused until both leaders have reported their reset.
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() ->
                        admin.alterMirror(failover, Wire.Effect.VALIDATE_ONLY).join());
        CompletableFuture<List<String>> waiting = CompletableFuture.supplyAsync(() -> driver.run(transact));
        assertThatThrownBy(() -> waiting.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

        admin.alterMirror(failover).join();

        assertThat(waiting.get(1, TimeUnit.MINUTES)).containsExactly("ok");
        assertThat(TextRecord.parse(driver.run(List.of(Driver.read(new TopicPartition(topic, 0), "read_uncommitted")))
                        .get(0)))
                .map(record -> new String(record.value(), UTF_8))
                .containsExactly("a");
    }
}
