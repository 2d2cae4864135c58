package io.tidemark.bench.silence;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java client. */
final class JavaClient implements LoadClient {
    /** As in docs/kafka.md. */
    static final Map<String, Object> TUNED = Map.of(
            "request.timeout.ms",
            "3000",
            "socket.connection.setup.timeout.ms",
            "1000",
            "socket.connection.setup.timeout.max.ms",
            "3000");

    private final String topic;
    private final Listener listener;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;

    JavaClient(String topic, Map<String, Object> settings, Listener listener) {
        this.topic = topic;
        this.listener = listener;
        Map<String, Object> config = new HashMap<>(Operator.KAFKA_BOOTSTRAP);
        config.putAll(settings);
        producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        consumer = consumer(topic, config);
    }

    static KafkaConsumer<byte[], byte[]> consumer(String topic, Map<String, Object> config) {
        var opened = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        opened.assign(Operator.PARTITIONS.stream()
                .map(each -> new TopicPartition(topic, each))
                .toList());
        opened.assignment().forEach(each -> opened.seek(each, 0));
        return opened;
    }

    @Override
    public void send(int partition, int id) {
        var _ = producer.send(new ProducerRecord<>(topic, partition, null, Ledger.value(id)), (written, failure) -> {
            if (failure == null) {
                listener.on(Ledger.Event.ACKNOWLEDGED, partition, id);
            }
        });
    }

    @Override
    public void poll() {
        for (var each : consumer.poll(POLL)) {
            listener.on(
                    Ledger.Event.READ,
                    each.partition(),
                    ByteBuffer.wrap(each.value()).getInt());
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close(Duration.ZERO);
    }
}
