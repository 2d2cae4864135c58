package io.tidemark.bench.queues;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Kafka's share consumer. Unless it commits, its acknowledgements travel with the next fetch. */
final class JavaWorker implements Worker {
    private final KafkaShareConsumer<byte[], byte[]> consumer;
    private final @Nullable LongPredicate releases;

    private JavaWorker(Jobs jobs, String queue, Map<String, Object> settings, @Nullable LongPredicate releases) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", jobs.cluster.site.brokers.kafkaBootstrap());
        config.put("group.id", queue);
        this.releases = releases;
        consumer = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(jobs.topic));
    }

    static Worker withDefaults(Jobs jobs, String queue) {
        return new JavaWorker(jobs, queue, Map.of(), null);
    }

    static Worker limitedTo(int records, Jobs jobs, String queue) {
        return new JavaWorker(
                jobs, queue, Map.of("share.acquire.mode", "record_limit", "max.poll.records", records), null);
    }

    /** Releases the records at these offsets, and accepts the others. */
    static Worker releasing(LongPredicate offsets, Jobs jobs, String queue) {
        return new JavaWorker(jobs, queue, Map.of("share.acknowledgement.mode", "explicit"), offsets);
    }

    @Override
    public List<byte[]> poll() {
        List<byte[]> values = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
            values.add(record.value());
            if (releases != null) {
                consumer.acknowledge(
                        record, releases.test(record.offset()) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
            }
        }
        return values;
    }

    @Override
    public boolean commit() {
        var failures = consumer.commitSync().values();
        return !failures.isEmpty() && failures.stream().allMatch(Optional::isEmpty);
    }

    @Override
    public void close() {
        consumer.close(Duration.ofSeconds(5));
    }
}
