package io.tidemark.bench.probe;

import io.tidemark.bench.probe.ProbeTarget.Batching;
import io.tidemark.bench.probe.ProbeTarget.SinkSettings;
import io.tidemark.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * A producing load: acks=all, idempotent, linger 5 ms.
 *
 * @param partitions get a batch's worth of records in turn, each always from the same producer; 0 leaves the choice to the client
 * @param perSecond 0 for full speed
 * @param records after which it stops by itself
 */
public record Produce(String topic, int partitions, int producers, Shape shape, int perSecond, long records) {
    /** Of all producers together. */
    private static final long BUFFER_BYTES = 32 << 20;
    /** Far more than can be in flight. A longer queue would only take seconds to drain after the window. */
    private static final long BUFFERED_BATCHES = 256;

    private static final int BATCH_OVERHEAD_BYTES = 64;
    private static final int RECORD_OVERHEAD_BYTES = 10;

    /** The records and batches. */
    public record Shape(int recordBytes, int batchBytes, boolean zstd) {
        /** How many records fill a batch, uncompressed. */
        public int recordsPerBatch() {
            return (batchBytes - BATCH_OVERHEAD_BYTES) / (recordBytes + RECORD_OVERHEAD_BYTES);
        }
    }

    /**
     * Sends until the window is over, and waits for the responses.
     *
     * @param pauseNs waits for so many nanoseconds, or less
     */
    void run(Function<SinkSettings, RecordSink> open, Window window, Clock clock, LongConsumer pauseNs) {
        long bufferBytes = Math.min(BUFFER_BYTES / producers, BUFFERED_BATCHES * shape.batchBytes());
        Batching batching = new Batching(shape.batchBytes(), bufferBytes, shape.zstd());
        List<RecordSink> sinks = new ArrayList<>();
        long sent;
        try {
            while (sinks.size() < producers) {
                sinks.add(open.apply(SinkSettings.ordinary(batching)));
            }
            sent = send(sinks, window, clock, pauseNs);
        } finally {
            sinks.forEach(RecordSink::close);
        }
        if (window.completed() != sent) {
            window.fail(new IllegalStateException(window.completed() + " of " + sent + " records were acknowledged"));
        }
    }

    private long send(List<RecordSink> sinks, Window window, Clock clock, LongConsumer pauseNs) {
        List<byte[]> values = Payloads.of(shape.recordBytes());
        int perBatch = shape.recordsPerBatch();
        RecordSink.Answer answer = window::acknowledged;
        long startNs = clock.monotonicNs();
        long sent = 0;
        for (; sent < records; sent++) {
            long dueNs = perSecond == 0 ? 0 : startNs + sent * 1_000_000_000L / perSecond;
            if (perSecond == 0 ? window.isOver() : window.isOverAt(dueNs)) {
                break;
            }
            if (perSecond != 0) {
                for (long nowNs = clock.monotonicNs(); nowNs < dueNs; nowNs = clock.monotonicNs()) {
                    pauseNs.accept(dueNs - nowNs);
                }
                answer = failure -> window.acknowledged(dueNs, failure);
            }
            int partition = partitions == 0 ? RecordSink.ANY_PARTITION : (int) (sent / perBatch % partitions);
            byte[] value = values.get((int) (sent % values.size()));
            sinks.get(Math.floorMod(partition, producers)).send(topic, partition, value, answer);
        }
        return sent;
    }
}
