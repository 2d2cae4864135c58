package io.tidemark.kafkatests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.Tidemark;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.kafkatests.Patience;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Paces the rounds, beside a producer and a consumer that stay for the whole run. The consumer reads every topic. */
final class MixedLoad implements AutoCloseable {
    private static final Duration STEADY_PERIOD = Duration.ofMillis(200);
    private static final Duration READ_PERIOD = Duration.ofSeconds(1);
    private static final Duration BETWEEN_KINDS = Duration.ofSeconds(3);

    final Tally tally = new Tally();

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(Rounds.Kind.values().length + 2);
    private final LocalCluster cluster;
    private final Admin admin;
    private final TypedProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private long newTopicReadNs = System.nanoTime();

    MixedLoad(LocalCluster cluster) {
        this.cluster = cluster;
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
        admin = Admin.create(settings);
        producer = Tidemark.builder().bootstrap(cluster.bootstrap()).producer(Serdes.string(), Serdes.string());
        settings.putAll(Map.of("group.id", "steady", "group.protocol", "consumer", "auto.offset.reset", "earliest"));
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    void start() throws Exception {
        NewTopic lasting = new NewTopic(Rounds.LASTING_TOPIC, 3, (short) 3);
        NewTopic deadLetters = new NewTopic(Rounds.DEAD_LETTERS, 1, (short) 3)
                .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        admin.createTopics(List.of(lasting, deadLetters)).all().get();
        consumer.subscribe(new SubscriptionPattern("soak-.*"));
        repeat("steady: producer", STEADY_PERIOD, () -> TidemarkVisits.send(producer, Rounds.LASTING_TOPIC));
        repeat("steady: consumer", READ_PERIOD, this::read);
        for (Rounds.Kind kind : Rounds.Kind.values()) {
            Rounds rounds = new Rounds(kind, cluster, admin, tally);
            long delayMs = kind.ordinal() * BETWEEN_KINDS.toMillis();
            threads.scheduleAtFixedRate(rounds, delayMs, kind.period.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** The lasting topic alone would hide a consumer that learns of no new topic. */
    private void read() {
        boolean readsNewTopic = Visit.firstRecords(() -> consumer.poll(Visit.POLL)).partitions().stream()
                .anyMatch(partition -> !partition.topic().equals(Rounds.LASTING_TOPIC));
        if (readsNewTopic) {
            newTopicReadNs = System.nanoTime();
        }
        assertThat(Duration.ofNanos(System.nanoTime() - newTopicReadNs))
                .as("the time without a record of a new topic")
                .isLessThan(Visit.PATIENCE);
    }

    private void repeat(String kind, Duration period, Tally.Step step) {
        threads.scheduleAtFixedRate(() -> tally.run(kind, period, step), 0, period.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Lets the running rounds end. One that hangs fails the test. */
    @Override
    public void close() {
        threads.shutdown();
        try (admin;
                producer;
                consumer) {
            Patience.until("the load has ended", threads::isTerminated);
        } finally {
            threads.shutdownNow();
        }
    }
}
