package io.tidemark.systemtests.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Writes a record with acks=all to each partition twice a second, and reads some of them. A record holds its own offset. */
final class PacedLoad implements AutoCloseable {
    private static final int RECORD_BYTES = 150;

    private final List<Endpoint> bootstrap;
    private final List<TopicPartition> partitions;
    private final Producer producer;
    private final List<Consumer> readers = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong rounds = new AtomicLong();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> running;

    PacedLoad(List<Endpoint> bootstrap, String topic, int count) {
        this.bootstrap = bootstrap;
        this.partitions = IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        this.producer = Tidemark.producer(ProducerConfig.of(bootstrap));
        this.running = thread.scheduleWithFixedDelay(this::round, 0, 500, TimeUnit.MILLISECONDS);
    }

    long rounds() {
        return rounds.get();
    }

    /** One more consumer follows these partitions from now on. */
    void follow(List<TopicPartition> followed) {
        long from = rounds();
        producer.flush();
        readers.add(consumer(followed, from));
    }

    void endAndRequireNothingLost() throws InterruptedException {
        assertThat(running).isNotDone();
        thread.shutdown();
        assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        producer.flush();
        assertThat(failures).isEmpty();
        try (Consumer consumer = consumer(partitions, 0)) {
            long left = rounds() * partitions.size();
            while (left > 0) {
                List<ConsumerRecord> records = consumer.poll(Duration.ofSeconds(30));
                assertThat(records)
                        .isNotEmpty()
                        .allMatch(each ->
                                value(each.offset()).equals(each.record().value()));
                left -= records.size();
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        producer.close(Duration.ofSeconds(1));
        readers.forEach(Consumer::close);
    }

    private void round() {
        for (TopicPartition each : partitions) {
            var record = new ProducerRecord(each.topic(), each.partition(), null, null, value(rounds()), List.of());
            producer.send(
                    record,
                    (written, offset, failure) -> Optional.ofNullable(failure).ifPresent(failures::add));
        }
        rounds.incrementAndGet();
        readers.forEach(reader -> reader.poll(Duration.ofMillis(1)));
    }

    private Consumer consumer(List<TopicPartition> assigned, long from) {
        SortedMap<TopicPartition, Long> positions = new TreeMap<>();
        assigned.forEach(each -> positions.put(each, from));
        Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap));
        consumer.assign(positions);
        return consumer;
    }

    private static ByteBuffer value(long offset) {
        return ByteBuffer.allocate(RECORD_BYTES).putLong(0, offset);
    }
}
