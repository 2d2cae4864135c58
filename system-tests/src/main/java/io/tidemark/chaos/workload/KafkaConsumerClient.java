package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Login;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Kafka's consumer, without a group. */
final class KafkaConsumerClient implements ConsumerClient {
    private final Consumer<ByteBuffer, ByteBuffer> consumer;

    /** Kafka's own {@code position} blocks until a new leader has validated the offset. */
    private final Map<TopicPartition, Long> positions = new TreeMap<>();

    private final Set<TopicPartition> readSinceAssignment = new TreeSet<>();

    KafkaConsumerClient(Consumer<ByteBuffer, ByteBuffer> consumer) {
        this.consumer = consumer;
    }

    static ConsumerClient open(List<Endpoint> bootstrap, Login login, String rack) {
        return new KafkaConsumerClient(new KafkaConsumer<>(
                KafkaSettings.inRack(login.kafka(KafkaSettings.consumer(bootstrap)), rack),
                new ByteBufferDeserializer(),
                new ByteBufferDeserializer()));
    }

    @Override
    public void assign(SortedMap<TopicPartition, Long> offsets) {
        consumer.assign(
                offsets.keySet().stream().map(KafkaConsumerClient::toKafka).toList());
        offsets.forEach((partition, offset) -> consumer.seek(toKafka(partition), offset));
        positions.clear();
        positions.putAll(offsets);
        readSinceAssignment.clear();
    }

    @Override
    public Polled poll(Duration timeout) {
        List<Fetched> records = new ArrayList<>();
        if (positions.isEmpty()) {
            return new Records(records);
        }
        try {
            for (ConsumerRecord<ByteBuffer, ByteBuffer> read : consumer.poll(timeout)) {
                TopicPartition partition = new TopicPartition(read.topic(), read.partition());
                records.add(new Fetched(partition, read.offset(), Payloads.valueOf(read.value())));
                positions.put(partition, read.offset() + 1);
                readSinceAssignment.add(partition);
            }
            return new Records(records);
        } catch (KafkaException failure) {
            return new Failure(
                    failure.getClass().getSimpleName() + ": " + failure.getMessage(),
                    failure instanceof OffsetOutOfRangeException outOfRange ? truncated(outOfRange) : Map.of());
        }
    }

    @Override
    public long position(TopicPartition partition) {
        return Objects.requireNonNull(positions.get(partition));
    }

    @Override
    public OptionalLong highWatermark(TopicPartition partition) {
        try {
            return consumer.endOffsets(List.of(toKafka(partition)), REQUEST_TIMEOUT).values().stream()
                    .mapToLong(Long::longValue)
                    .findAny();
        } catch (KafkaException unavailable) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void close() {
        consumer.close(Duration.ZERO);
    }

    /**
     * A position that is out of range after a record was read means that this record is gone. One that was only assigned proves
     * nothing: it may come from an acknowledgement with acks=1.
     */
    private Map<TopicPartition, Long> truncated(OffsetOutOfRangeException failure) {
        Map<TopicPartition, Long> truncated = new TreeMap<>();
        failure.offsetOutOfRangePartitions().forEach((named, position) -> {
            TopicPartition partition = new TopicPartition(named.topic(), named.partition());
            OffsetAndMetadata divergent = failure instanceof LogTruncationException truncation
                    ? truncation.divergentOffsets().get(named)
                    : null;
            if (divergent != null) {
                truncated.put(partition, divergent.offset());
            } else if (readSinceAssignment.contains(partition)) {
                truncated.put(partition, position - 1);
            }
        });
        return truncated;
    }

    static org.apache.kafka.common.TopicPartition toKafka(TopicPartition partition) {
        return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
    }
}
