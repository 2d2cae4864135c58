package io.tidemark.bench.costs;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Fetches the batches of {@link LoneProducer} from the start, one with each request. */
final class LoneConsumer implements AutoCloseable {
    private final KafkaConsumer<byte[], byte[]> consumer;

    LoneConsumer(String bootstrap, TopicPartition partition) {
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "max.partition.fetch.bytes", LoneProducer.BATCH_BYTES),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
    }

    /** Returns the number of requests. */
    long fetch(int batches) throws IOException {
        for (int batch = 0; batch < batches; batch++) {
            int records = consumer.poll(Duration.ofMinutes(1)).count();
            if (records != LoneProducer.BATCH_RECORDS) {
                throw new IOException("a fetch returned " + records + " records, which is not one batch");
            }
        }
        return batches;
    }

    @Override
    public void close() {
        consumer.close();
    }
}
