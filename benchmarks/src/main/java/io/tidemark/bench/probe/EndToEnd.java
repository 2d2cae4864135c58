package io.tidemark.bench.probe;

import io.tidemark.bench.probe.ProbeTarget.Batching;
import io.tidemark.bench.probe.ProbeTarget.SinkSettings;
import io.tidemark.runtime.Clock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/**
 * Producers and consumers at once. Every consumer gets every record, whose value begins with the time at which it was due. The
 * window counts the first consumer's records, and times those of all. Runs once.
 */
public final class EndToEnd {
    /** Marks the records that open the connections, which are not measured. */
    private static final long NEVER_DUE = Long.MIN_VALUE;

    /** How far each producer may be ahead of the slowest consumer at full speed. */
    private static final int BATCHES_AHEAD = 5;

    private static final long BUFFER_BYTES = 32 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(1);

    private final Load load;
    private final Window window;
    private final Clock clock;
    private final LongConsumer pauseNs;
    private final AtomicInteger subscribed = new AtomicInteger();
    private final AtomicLongArray received;
    private volatile boolean isDone;
    private long sent;

    /**
     * What is written and read.
     *
     * @param partitions that each consumer reads
     * @param written so many of them get records in turn, each always from the same producer
     * @param recordsPerTurn that a partition gets before the next one does
     * @param groups each with one member; 0 for one consumer outside any group
     * @param perSecond 0 for as many as all consumers keep up with
     */
    public record Load(
            String topic,
            int partitions,
            int written,
            int recordsPerTurn,
            int producers,
            int groups,
            Produce.Shape shape,
            int perSecond) {}

    /** @param pauseNs waits for so many nanoseconds, or less */
    EndToEnd(Load load, Window window, Clock clock, LongConsumer pauseNs) {
        this.load = load;
        this.window = window;
        this.clock = clock;
        this.pauseNs = pauseNs;
        this.received = new AtomicLongArray(Math.max(1, load.groups));
    }

    /** Sends until the window is over. Fails it unless each consumer then gets as many records as were sent. */
    void run(Function<SinkSettings, RecordSink> open, IntFunction<Subscriber> subscribe) throws InterruptedException {
        Workers consumers = new Workers(window);
        for (int i = 0; i < received.length(); i++) {
            int consumer = i;
            consumers.start(() -> consume(consumer, subscribe));
        }
        List<RecordSink> sinks = new ArrayList<>();
        try {
            Batching batching = new Batching(load.shape.batchBytes(), BUFFER_BYTES / load.producers, false);
            while (sinks.size() < load.producers) {
                sinks.add(open.apply(SinkSettings.ordinary(batching)));
            }
            await("the consumers to start", () -> subscribed.get() == received.length());
            produce(sinks);
        } finally {
            isDone = true;
            sinks.forEach(RecordSink::close);
            consumers.join();
        }
        for (int i = 0; i < received.length(); i++) {
            if (received.get(i) != sent) {
                window.fail(
                        new IllegalStateException("a consumer got " + received.get(i) + " of " + sent + " records"));
            }
        }
    }

    private void produce(List<RecordSink> sinks) {
        List<byte[]> values = Payloads.of(load.shape.recordBytes());
        for (int partition = 0; partition < load.written; partition++) {
            send(sinks, partition, values, NEVER_DUE);
        }
        await("the first records to arrive", () -> lag() <= 0);
        long maxLag = (long) BATCHES_AHEAD * load.producers * load.shape.recordsPerBatch();
        long startNs = clock.monotonicNs();
        for (long number = 0; ; number++) {
            long dueNs;
            if (load.perSecond == 0) {
                await("the consumers to catch up", () -> lag() < maxLag);
                dueNs = clock.monotonicNs();
            } else {
                dueNs = startNs + number * 1_000_000_000L / load.perSecond;
                for (long nowNs = clock.monotonicNs(); nowNs < dueNs; nowNs = clock.monotonicNs()) {
                    pauseNs.accept(dueNs - nowNs);
                }
            }
            if (window.isOverAt(dueNs)) {
                break;
            }
            send(sinks, (int) (number / load.recordsPerTurn % load.written), values, dueNs);
        }
        await("the last records to arrive", () -> lag() <= 0);
    }

    private void send(List<RecordSink> sinks, int partition, List<byte[]> values, long dueNs) {
        byte[] value = values.get((int) (sent++ % values.size())).clone();
        ByteBuffer.wrap(value).putLong(dueNs);
        sinks.get(partition % sinks.size()).send(load.topic, partition, value, window::failIf);
    }

    private void consume(int consumer, IntFunction<Subscriber> subscribe) {
        try (Subscriber subscriber = subscribe.apply(consumer)) {
            subscribed.incrementAndGet();
            while (!isDone) {
                subscriber.poll(value -> {
                    long dueNs = ByteBuffer.wrap(value).getLong();
                    if (dueNs != NEVER_DUE) {
                        window.time(dueNs);
                        if (consumer == 0) {
                            window.received(1);
                        }
                    }
                    received.incrementAndGet(consumer);
                });
            }
        }
    }

    /** Of the slowest consumer, in records. */
    private long lag() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < received.length(); i++) {
            least = Math.min(least, received.get(i));
        }
        return sent - least;
    }

    private void await(String what, BooleanSupplier condition) {
        long startNs = clock.monotonicNs();
        while (!condition.getAsBoolean() && !window.hasFailed()) {
            if (clock.monotonicNs() - startNs > PATIENCE.toNanos()) {
                window.fail(new IllegalStateException("waited " + PATIENCE.toSeconds() + " s for " + what));
            }
            pauseNs.accept(LOOK_AGAIN.toNanos());
        }
    }
}
