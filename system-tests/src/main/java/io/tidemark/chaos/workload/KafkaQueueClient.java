package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Kafka's share consumer. It runs only with the newest client on the class path. */
final class KafkaQueueClient implements QueueClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final List<TopicPartition> partitions;
    private final KafkaShareConsumer<ByteBuffer, ByteBuffer> consumer;
    private final List<ConsumerRecord<ByteBuffer, ByteBuffer>> held = new ArrayList<>();

    KafkaQueueClient(Map<String, Object> settings, WorkloadPlan plan) {
        partitions = plan.partitions();
        consumer = new KafkaShareConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
        consumer.subscribe(plan.topics());
    }

    @Override
    public List<Job> poll(Duration timeout) {
        held.clear();
        consumer.poll(timeout).forEach(held::add);
        return held.stream().map(this::job).toList();
    }

    @Override
    public Set<Integer> acknowledge(Function<Job, QueueEventType> how) {
        held.forEach(record -> consumer.acknowledge(
                record, AcknowledgeType.valueOf(how.apply(job(record)).name())));
        try {
            return consumer.commitSync(TIMEOUT).entrySet().stream()
                    .filter(failure -> failure.getValue().isEmpty())
                    .map(Map.Entry::getKey)
                    .map(partition -> key(partition.topic(), partition.partition()))
                    .collect(Collectors.toSet());
        } catch (TimeoutException unknown) {
            // The client reports its timeout either for each partition, or for the whole call.
            return Set.of();
        }
    }

    @Override
    public void close() {
        consumer.close(TIMEOUT);
    }

    private Job job(ConsumerRecord<ByteBuffer, ByteBuffer> record) {
        return new Job(
                key(record.topic(), record.partition()),
                record.offset(),
                Payloads.valueOf(record.value()),
                deliveryCount(record));
    }

    private int key(String topic, int partition) {
        return partitions.indexOf(new TopicPartition(topic, partition));
    }

    /** The client that the harness is compiled with lacks this method. */
    private static int deliveryCount(ConsumerRecord<?, ?> record) {
        try {
            Optional<?> count = (Optional<?>)
                    ConsumerRecord.class.getMethod("deliveryCount").invoke(record);
            return ((Number) count.orElseThrow()).intValue();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Kafka client has no delivery counts", e);
        }
    }
}
