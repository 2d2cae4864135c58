package io.tidemark.client.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import java.time.Duration;
import java.util.List;

/** Measures the polls of one consumer. Thread-safe. */
public final class ConsumerMeters {
    private final Consumer consumer;
    private final MeterSet meters;

    ConsumerMeters(MeterRegistry registry, String clientId, Consumer consumer) {
        this.consumer = consumer;
        this.meters = new MeterSet(registry, "tidemark.consumer.", clientId, "lag", consumer::lag);
        meters.gauge("partitions", () -> consumer.assignment().size());
    }

    /** As {@link Consumer#poll(Duration, int)}; counts its failures. */
    public List<ConsumerRecord> poll(Duration timeout, int maxRecords) {
        try {
            return consumer.poll(timeout, maxRecords);
        } catch (TidemarkException e) {
            failed(e);
            throw e;
        }
    }

    /** Counts a record that the application gets. */
    public void returned(ConsumerRecord record) {
        meters.count(
                record.partition().topic(),
                MeterSet.sizeOf(record.record().key(), record.record().value()));
    }

    public void failed(TidemarkException failure) {
        meters.count(failure);
    }

    /** Removes the meters from their registry. */
    public void close() {
        meters.close();
    }
}
