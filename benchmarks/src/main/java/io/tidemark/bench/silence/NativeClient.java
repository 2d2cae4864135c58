package io.tidemark.bench.silence;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tidemark's client, with its default settings. */
final class NativeClient implements LoadClient {
    private final String topic;
    private final Listener listener;
    private final Producer producer = Tidemark.producer(ProducerConfig.of(Operator.BOOTSTRAP));
    private final Consumer consumer = Tidemark.consumer(ConsumerConfig.of(Operator.BOOTSTRAP));

    NativeClient(String topic, Listener listener) {
        this.topic = topic;
        this.listener = listener;
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        Operator.PARTITIONS.forEach(each -> offsets.put(new TopicPartition(topic, each), 0L));
        consumer.assign(offsets);
    }

    static ProducerRecord record(String topic, int partition, int id) {
        return new ProducerRecord(topic, partition, null, null, ByteBuffer.wrap(Ledger.value(id)), List.of());
    }

    @Override
    public void send(int partition, int id) {
        producer.send(record(topic, partition, id), (written, offset, failure) -> {
            if (failure == null) {
                listener.on(Ledger.Event.ACKNOWLEDGED, partition, id);
            }
        });
    }

    @Override
    public void poll() {
        for (var each : consumer.poll(POLL)) {
            int id = Objects.requireNonNull(each.record().value()).duplicate().getInt();
            listener.on(Ledger.Event.READ, each.partition().partition(), id);
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close();
    }
}
