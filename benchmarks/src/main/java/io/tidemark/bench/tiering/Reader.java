package io.tidemark.bench.tiering;

import io.tidemark.bench.compare.Site;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One consumer that reads a topic's records below an offset, and fails if one is skipped or repeated. */
final class Reader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Site site;
    private final Site.Topic topic;
    private final long endOffset;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final long[] next;

    Reader(Site site, Site.Topic topic, long endOffset) {
        this.site = site;
        this.topic = topic;
        this.endOffset = endOffset;
        this.next = new long[topic.partitions()];
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        site.brokers.kafkaBootstrap(),
                        "auto.offset.reset",
                        "none",
                        "max.poll.records",
                        10_000,
                        "receive.buffer.bytes",
                        -1),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(topic.all());
        rewind();
    }

    /** Reads all partitions to the end, and returns the MiB/s. */
    double readAll() {
        long startNs = site.clock.monotonicNs();
        long records = 0;
        while (!isAtEnd()) {
            records += poll();
        }
        return Site.mibPerSecond(records, site.clock.monotonicNs() - startNs);
    }

    /** Reads for so long, from the start again at the end, and returns the MiB/s. */
    double readFor(Duration duration) {
        long startNs = site.clock.monotonicNs();
        long records = 0;
        while (site.clock.monotonicNs() - startNs < duration.toNanos()) {
            if (isAtEnd()) {
                rewind();
            }
            records += poll();
        }
        return Site.mibPerSecond(records, site.clock.monotonicNs() - startNs);
    }

    private boolean isAtEnd() {
        return consumer.paused().size() == topic.partitions();
    }

    private void rewind() {
        for (TopicPartition partition : topic.all()) {
            consumer.seek(partition, 0);
            next[partition.partition()] = 0;
        }
        consumer.resume(topic.all());
    }

    /** Waits for records, and returns how many lie below the end. */
    private long poll() {
        long deadlineNs = site.clock.monotonicNs() + PATIENCE.toNanos();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        while (records.isEmpty()) {
            if (site.clock.monotonicNs() > deadlineNs) {
                throw new IllegalStateException(site.system + " sends no more of " + topic.name());
            }
            records = consumer.poll(POLL);
        }
        long count = 0;
        for (TopicPartition partition : records.partitions()) {
            for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                if (record.offset() != next[record.partition()]++ || record.value().length != Site.RECORD_BYTES) {
                    throw new IllegalStateException(site.system + " sent a wrong record: " + record);
                }
                count += record.offset() < endOffset ? 1 : 0;
            }
            if (next[partition.partition()] >= endOffset) {
                consumer.pause(List.of(partition));
            }
        }
        return count;
    }

    @Override
    public void close() {
        consumer.close();
    }
}
