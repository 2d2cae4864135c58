package io.tidemark.client.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Measures the sends of one producer. Thread-safe. */
public final class ProducerMeters {
    private final Producer producer;
    private final Clock clock;
    private final MeterSet meters;
    private final Timer latency;

    ProducerMeters(MeterRegistry registry, String clientId, Producer producer) {
        this.producer = producer;
        this.clock = registry.config().clock();
        this.meters = new MeterSet(registry, "tidemark.producer.", clientId, "buffered.bytes", producer::bufferedBytes);
        this.latency = meters.timer("latency");
    }

    /** As {@link Producer#send(ProducerRecord)}; the meters are updated before the future completes. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
        int sizeBytes = MeterSet.sizeOf(record.key(), record.value());
        long startNs = clock.monotonicTime();
        try {
            producer.send(record, (partition, offset, failure) -> {
                if (failure == null) {
                    latency.record(clock.monotonicTime() - startNs, TimeUnit.NANOSECONDS);
                    meters.count(partition.topic(), sizeBytes);
                    future.complete(new RecordMetadata(partition, offset));
                } else {
                    meters.count(failure);
                    future.completeExceptionally(failure);
                }
            });
        } catch (TidemarkException e) {
            meters.count(e);
            throw e;
        }
        return future;
    }

    /** Removes the meters from their registry. */
    public void close() {
        meters.close();
    }
}
