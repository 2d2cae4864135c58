package io.tidemark.bench.flood;

import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends small records at a fixed rate, whether or not the earlier ones are acknowledged. */
final class LightClient implements AutoCloseable {
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int VALUE_BYTES = 100;
    private static final int DIGITS = 3;

    private final KafkaProducer<byte[], byte[]> producer;
    private final ProducerRecord<byte[], byte[]> record;
    private final Clock clock;

    LightClient(String bootstrap, int partition, Clock clock) {
        this.clock = clock;
        record = new ProducerRecord<>(Site.TOPIC, partition, new byte[0], new byte[VALUE_BYTES]);
        // The default linger of 5 ms would be most of the time, and hide a change of the rest.
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "client.id", "light", "acks", "all", "linger.ms", "0"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Sends one record after the other, so that the code on both sides is compiled. */
    void warmUp(Duration duration) throws ExecutionException, InterruptedException {
        long endNs = clock.monotonicNs() + duration.toNanos();
        while (clock.monotonicNs() < endNs) {
            producer.send(record).get();
        }
    }

    /** Returns the latencies in nanoseconds, when all records are acknowledged. */
    Histogram run(Duration duration) throws ExecutionException, InterruptedException {
        Histogram latencies = new ConcurrentHistogram(DIGITS);
        List<Future<?>> sent = new ArrayList<>();
        long startNs = clock.monotonicNs();
        for (long afterNs = 0; afterNs < duration.toNanos(); afterNs += PERIOD_NS) {
            Site.sleepUntil(clock, startNs + afterNs);
            long sentNs = clock.monotonicNs();
            sent.add(producer.send(record, (done, error) -> latencies.recordValue(clock.monotonicNs() - sentNs)));
        }
        for (Future<?> each : sent) {
            each.get();
        }
        return latencies;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
