package io.tidemark.bench.costs;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends one batch at a time. */
final class LoneProducer implements AutoCloseable {
    static final int BATCH_BYTES = 16 * 1024;
    static final int BATCH_RECORDS = 16;

    /** Leaves the batch just short of full, so that only the flush sends it. */
    private static final int VALUE_BYTES = 1000;

    private final KafkaProducer<byte[], byte[]> producer;
    private final ProducerRecord<byte[], byte[]> record;

    LoneProducer(String bootstrap, TopicPartition partition) {
        record = new ProducerRecord<>(partition.topic(), partition.partition(), new byte[0], new byte[VALUE_BYTES]);
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "acks", "all", "batch.size", BATCH_BYTES, "linger.ms", 60_000),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Returns the number of requests. */
    long send(int batches) throws ExecutionException, InterruptedException {
        Future<?>[] sent = new Future<?>[BATCH_RECORDS];
        for (int batch = 0; batch < batches; batch++) {
            for (int i = 0; i < sent.length; i++) {
                sent[i] = producer.send(record);
            }
            producer.flush();
            for (Future<?> each : sent) {
                each.get();
            }
        }
        return batches;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
