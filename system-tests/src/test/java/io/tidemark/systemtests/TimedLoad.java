package io.tidemark.systemtests;

import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Writes to each partition at a steady rate with acks=all, however slow the brokers are, and keeps each record's latency. */
final class TimedLoad implements AutoCloseable {
    private static final int TICK_MS = 20;

    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
    private final Producer producer;
    private final LongSupplier clockNs;
    private final LoadedTopic.Patience patience;

    private record Sent(long atNs, CompletableFuture<Duration> latency) {}

    TimedLoad(
            List<Endpoint> bootstrap,
            String topic,
            int partitions,
            LongSupplier clockNs,
            LoadedTopic.Patience patience) {
        this.clockNs = clockNs;
        this.patience = patience;
        producer = Tidemark.producer(ProducerConfig.of(bootstrap));
        var unused = ticks.scheduleAtFixedRate(() -> send(topic, partitions), 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void send(String topic, int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            long nowNs = clockNs.getAsLong();
            ProducerRecord record =
                    new ProducerRecord(topic, partition, null, null, ByteBuffer.allocate(100), List.of());
            sent.add(new Sent(
                    nowNs, producer.send(record).thenApply(where -> Duration.ofNanos(clockNs.getAsLong() - nowNs))));
        }
    }

    /** Of the records that are sent in that span. Waits for them, and throws if one fails. */
    Duration percentile(int percent, long fromNs, Duration span) {
        long untilNs = fromNs + span.toNanos();
        patience.until(() -> clockNs.getAsLong() - untilNs > 0);
        List<Duration> latencies = sent.stream()
                .filter(each -> each.atNs - fromNs >= 0 && each.atNs - untilNs < 0)
                .map(each -> each.latency.join())
                .sorted()
                .toList();
        return latencies.get((latencies.size() - 1) * percent / 100);
    }

    /** Stops sending. Returns the number of records once all are acknowledged. */
    long finish() {
        ticks.shutdown();
        patience.until(ticks::isTerminated);
        sent.forEach(each -> each.latency.join());
        return sent.size();
    }

    @Override
    public void close() {
        ticks.shutdownNow();
        producer.close(Duration.ofSeconds(1));
    }
}
