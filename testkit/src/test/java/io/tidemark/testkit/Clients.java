package io.tidemark.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Clients of a cluster, with text as values. */
final class Clients {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int MAX_POLLS = 1_200;

    private Clients() {}

    static List<Endpoint> endpoints(String bootstrap) {
        return Stream.of(bootstrap.split(",")).map(Endpoint::parse).toList();
    }

    static Producer producer(TidemarkCluster cluster) {
        return Tidemark.producer(ProducerConfig.of(endpoints(cluster.bootstrap())));
    }

    static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, UTF_8.encode(value));
    }

    static void produce(TidemarkCluster cluster, String topic, String value) {
        try (Producer producer = producer(cluster)) {
            producer.send(record(topic, value)).join();
        }
    }

    /** Joins the group with Tidemark's client, reads at least {@code count} values, commits and leaves. */
    static List<String> consume(TidemarkCluster cluster, String topic, String group, int count) {
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(endpoints(cluster.bootstrap())))) {
            consumer.subscribe(GroupConfig.of(group), List.of(topic));
            List<String> values = collect(
                    count,
                    () -> consumer.poll(POLL).stream()
                            .map(each -> UTF_8.decode(each.record().value()).toString())
                            .toList());
            consumer.commit();
            return values;
        }
    }

    static KafkaConsumer<String, String> kafkaMember(TidemarkCluster cluster, String topic) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.kafkaBootstrap(),
                        "group.id",
                        "kafka-" + topic,
                        "fetch.max.wait.ms",
                        "50",
                        "auto.offset.reset",
                        "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Reads at least {@code count} values and commits. */
    static List<String> consume(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = collect(count, () -> {
            List<String> polled = new ArrayList<>();
            consumer.poll(POLL).forEach(record -> polled.add(record.value()));
            return polled;
        });
        consumer.commitSync();
        return values;
    }

    private static List<String> collect(int count, Supplier<List<String>> poll) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < MAX_POLLS && values.size() < count; i++) {
            values.addAll(poll.get());
        }
        return values;
    }
}
