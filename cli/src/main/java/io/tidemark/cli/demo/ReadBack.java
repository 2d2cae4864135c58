package io.tidemark.cli.demo;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Consumes a demonstration's topic, whose records are numbered in the order of their sends, and counts what is wrong. */
final class ReadBack {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int VALUE_BYTES = 100;

    private final BitSet seen = new BitSet();
    private final AtomicLong consumed = new AtomicLong();
    private final int[] highest;
    private long duplicated;
    private long outOfOrder;

    ReadBack(int partitions) {
        highest = new int[partitions];
    }

    static ProducerRecord record(int partition, int index) {
        ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES).putInt(0, index);
        return new ProducerRecord(Demo.TOPIC, partition, null, null, value, List.of());
    }

    void consume(List<Endpoint> bootstrap) {
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap))) {
            SortedMap<TopicPartition, Long> start = new TreeMap<>();
            long total = 0;
            for (int i = 0; i < highest.length; i++) {
                TopicPartition partition = new TopicPartition(Demo.TOPIC, i);
                start.put(partition, 0L);
                total += consumer.endOf(partition, Wire.LogPosition.LATEST, PATIENCE);
            }
            consumer.assign(start);
            while (consumed() < total) {
                List<ConsumerRecord> polled = consumer.poll(PATIENCE);
                if (polled.isEmpty()) {
                    break;
                }
                polled.forEach(record -> count(record.partition().partition(), index(record)));
            }
        }
    }

    void count(int partition, int index) {
        consumed.incrementAndGet();
        duplicated += seen.get(index) ? 1 : 0;
        outOfOrder += !seen.get(index) && index < highest[partition] ? 1 : 0;
        seen.set(index);
        highest[partition] = Math.max(highest[partition], index);
    }

    /** Any thread may ask. */
    long consumed() {
        return consumed.get();
    }

    long lostOf(BitSet acked) {
        return acked.stream().filter(index -> !seen.get(index)).count();
    }

    long duplicated() {
        return duplicated;
    }

    /** Within a partition. */
    long outOfOrder() {
        return outOfOrder;
    }

    private static int index(ConsumerRecord record) {
        ByteBuffer value = record.record().value();
        if (value == null || value.remaining() < Integer.BYTES) {
            throw new CommandFailure(
                    ExitCode.FAILED, "consumed a record that was never produced: offset " + record.offset());
        }
        return value.getInt(value.position());
    }
}
