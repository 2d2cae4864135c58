package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Kafka's consumer in a group of either protocol. */
final class KafkaMemberClient implements MemberClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Consumer<ByteBuffer, ByteBuffer> consumer;

    KafkaMemberClient(Map<String, Object> settings, List<String> topics, Listener listener) {
        consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
        consumer.subscribe(topics, new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<org.apache.kafka.common.TopicPartition> partitions) {
                listener.changed(EventType.ASSIGNED, fromKafka(partitions));
            }

            @Override
            public void onPartitionsRevoked(Collection<org.apache.kafka.common.TopicPartition> partitions) {
                listener.changed(EventType.REVOKED, fromKafka(partitions));
            }

            @Override
            public void onPartitionsLost(Collection<org.apache.kafka.common.TopicPartition> partitions) {
                listener.changed(EventType.LOST, fromKafka(partitions));
            }
        });
    }

    @Override
    public List<ConsumerClient.Fetched> poll(Duration timeout) {
        List<ConsumerClient.Fetched> records = new ArrayList<>();
        for (ConsumerRecord<ByteBuffer, ByteBuffer> read : consumer.poll(timeout)) {
            records.add(new ConsumerClient.Fetched(
                    new TopicPartition(read.topic(), read.partition()), read.offset(), Payloads.valueOf(read.value())));
        }
        return records;
    }

    @Override
    public Outcome commit(SortedMap<TopicPartition, Long> offsets) {
        Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> named = new HashMap<>();
        offsets.forEach((partition, offset) ->
                named.put(KafkaConsumerClient.toKafka(partition), new OffsetAndMetadata(offset)));
        try {
            consumer.commitSync(named, TIMEOUT);
            return Outcome.OK;
        } catch (CommitFailedException | RebalanceInProgressException e) {
            return new Outcome(EventType.COMMIT_FAILED, e.getClass().getSimpleName());
        } catch (KafkaException e) {
            return new Outcome(EventType.COMMIT_UNKNOWN, e.toString());
        }
    }

    @Override
    public void close() {
        consumer.close(TIMEOUT);
    }

    private static List<TopicPartition> fromKafka(Collection<org.apache.kafka.common.TopicPartition> partitions) {
        return partitions.stream()
                .map(named -> new TopicPartition(named.topic(), named.partition()))
                .toList();
    }
}
