package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.model.Finding;
import io.tidemark.model.SettingsChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters on three broker processes. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class DeadLettersIT {
    private static final int RECORDS = 1_000;
    private static final int VALUE_BYTES = 50_000;
    private static final int TOO_LARGE = 500;

    // KAFKA-20672, KAFKA-20723, KAFKA-20771
    @Test
    void shouldCopyAllRejectedRecordsAfterAStallAndTheLeadersKill(@TempDir Path directory) {
        Map<String, String> settings =
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
        LocalCluster cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"),
                new LocalCluster.Plan(3, LocalCluster.DEFAULT_BROKER_HEAP, settings, ""),
                line -> {});
        cluster.start();
        try (Admin admin = client(cluster).admin()) {
            // given: the dead-letter topic is missing, so all records still wait when their leader dies
            fill(cluster, admin);
            drain(cluster, "jobs", QueueConsumer::reject);
            patiently()
                    .untilAsserted(() -> assertThat(admin.describeHealth(admin.describeTopic("jobs")
                                            .join()
                                            .brokers()
                                            .get(leader(admin))
                                            .client())
                                    .join())
                            .extracting(Finding::kind)
                            .contains(Finding.Kind.DEAD_LETTERS_STALLED));

            // when: no member is left
            cluster.kill(Integer.toString(leader(admin)));
            patiently().until(() -> admin.describeTopic("jobs").join().brokers().size() == 2);
            Map<String, String> optIn =
                    Map.of("errors.deadletterqueue.group.enable", "true", "max.message.bytes", "200000");
            admin.createTopic(new Wire.TopicCreation("dlq.jobs", 1, 2, new TreeMap<>(optIn)))
                    .join();

            // then
            Map<String, Integer> sizes = new TreeMap<>();
            drain(cluster, "dlq.jobs", (queue, letter) -> {
                String value = letter.value();
                sizes.put(String.valueOf(letter.key()), value == null ? 0 : value.length());
                queue.accept(letter);
            });
            assertThat(sizes.remove("null")).isZero();
            assertThat(sizes).hasSize(RECORDS - 1).doesNotContainKey("k" + TOO_LARGE);
            assertThat(sizes.values()).containsOnly(VALUE_BYTES);
        } finally {
            cluster.killAll();
        }
    }

    private static void fill(LocalCluster cluster, Admin admin) {
        Map<String, String> queue = Map.of(
                "errors.deadletterqueue.topic.name", "dlq.jobs", "errors.deadletterqueue.copy.record.enable", "true");
        admin.alterGroupSettings("jobs", new SettingsChange(new TreeMap<>(queue), new TreeSet<>()), Wire.Effect.APPLIED)
                .join();
        admin.createTopic(new Wire.TopicCreation("jobs", 1, 3, new TreeMap<>())).join();
        try (TypedProducer<String, String> producer =
                client(cluster).set("compression.type", "zstd").producer(Serdes.string(), Serdes.string())) {
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send("jobs", "k" + i, "x".repeat(i == TOO_LARGE ? 300_000 : VALUE_BYTES));
            }
            producer.flush();
        }
    }

    /** With a queue of the topic's name. */
    private static void drain(
            LocalCluster cluster,
            String topic,
            BiConsumer<QueueConsumer<String, String>, QueueRecord<String, String>> work) {
        TreeSet<String> keys = new TreeSet<>();
        try (QueueConsumer<String, String> queue =
                client(cluster).group(topic).queue(Serdes.string(), Serdes.string(), topic)) {
            patiently()
                    .until(
                            () -> {
                                for (QueueRecord<String, String> record : queue.poll(Duration.ofSeconds(1), 500)) {
                                    keys.add(String.valueOf(record.key()));
                                    work.accept(queue, record);
                                }
                                queue.commit();
                                return keys.size();
                            },
                            count -> count == RECORDS);
        }
    }

    private static int leader(Admin admin) {
        return admin.describeTopic("jobs")
                .join()
                .topics()
                .get("jobs")
                .partitions()
                .get(0)
                .leader();
    }

    private static ConditionFactory patiently() {
        return await().pollInSameThread().atMost(Duration.ofMinutes(2)).ignoreException(CompletionException.class);
    }

    private static ClientBuilder client(LocalCluster cluster) {
        return Tidemark.builder().bootstrap(cluster.bootstrap());
    }
}
