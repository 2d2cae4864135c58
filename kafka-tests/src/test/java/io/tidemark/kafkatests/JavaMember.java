package io.tidemark.kafkatests;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The loop of a {@link Member} with Kafka's Java client. Public, because it is called across class loaders. */
public final class JavaMember implements ConsumerRebalanceListener {
    private final List<String> output;

    private JavaMember(List<String> output) {
        this.output = output;
    }

    /** @param subscription a topic, or a pattern for the broker if it has a star */
    public static void run(Map<String, Object> own, String subscription, List<String> output, AtomicBoolean stopped) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.putAll(
                Map.of("auto.offset.reset", "earliest", "auto.commit.interval.ms", 100, "fetch.max.wait.ms", 20));
        if (!"consumer".equals(own.get("group.protocol"))) {
            settings.putAll(Map.of("heartbeat.interval.ms", 100, "session.timeout.ms", 120_000));
        }
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            if (subscription.contains("*")) {
                consumer.subscribe(new SubscriptionPattern(subscription), new JavaMember(output));
            } else {
                consumer.subscribe(List.of(subscription), new JavaMember(output));
            }
            while (!stopped.get()) {
                consumer.poll(Duration.ofMillis(20))
                        .forEach(read -> output.add(read.partition() + "@" + read.offset()));
            }
        }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(each -> output.add("revoked " + each.partition()));
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
}
