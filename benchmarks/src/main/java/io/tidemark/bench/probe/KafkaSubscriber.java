package io.tidemark.bench.probe;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Kafka's consumer with its default settings, which starts at the end of each partition. */
record KafkaSubscriber(KafkaConsumer<byte[], byte[]> consumer) implements Subscriber {
    /**
     * Returns when it has its position in every partition, or the window has failed.
     *
     * @param group a new one, of which it is the only member; null for none
     */
    static Subscriber open(Address address, String topic, int partitions, @Nullable String group, Window window) {
        Map<String, Object> config = address.kafkaConfig();
        if (group != null) {
            config.put("group.id", group);
        }
        var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            if (group == null) {
                consumer.assign(IntStream.range(0, partitions)
                        .mapToObj(each -> new TopicPartition(topic, each))
                        .toList());
            } else {
                consumer.subscribe(List.of(topic));
            }
            while (consumer.assignment().size() < partitions && !window.hasFailed()) {
                consumer.poll(ProbeTarget.POLL);
            }
            consumer.assignment().forEach(consumer::position);
            return new KafkaSubscriber(consumer);
        } catch (RuntimeException e) {
            consumer.close();
            throw e;
        }
    }

    @Override
    public void poll(Consumer<byte[]> handler) {
        for (var each : consumer.poll(ProbeTarget.POLL)) {
            handler.accept(each.value());
        }
    }

    @Override
    public void close() {
        consumer.close();
    }
}
