package io.tidemark.cli.demo;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a record to each partition at every tick, with acks=all, and times the acknowledgements. Thread-safe. */
final class SteadyLoad implements AutoCloseable {
    private static final long TICK_MS = 50;

    private final Clock clock;
    private final int partitions;
    private final Producer producer;
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(work -> new Thread(work, "tidemark-demo-load"));
    private final BitSet acked = new BitSet();
    private int sent;
    private long longestWaitNs;
    private @Nullable Exception failure;

    SteadyLoad(Clock clock, List<Endpoint> bootstrap, int partitions) {
        this.clock = clock;
        this.partitions = partitions;
        this.producer = Tidemark.producer(ProducerConfig.of(bootstrap));
    }

    void start() {
        var _ = ticker.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        for (int partition = 0; partition < partitions; partition++) {
            int index = next();
            long sentNs = clock.monotonicNs();
            try {
                producer.send(ReadBack.record(partition, index), (to, offset, why) -> ended(index, sentNs, why));
            } catch (RuntimeException e) {
                ended(index, sentNs, e);
            }
        }
    }

    private synchronized int next() {
        return sent++;
    }

    private synchronized void ended(int index, long sentNs, @Nullable Exception why) {
        if (why == null) {
            acked.set(index);
            longestWaitNs = Math.max(longestWaitNs, clock.monotonicNs() - sentNs);
        } else {
            failure = why;
        }
    }

    synchronized int sent() {
        return sent;
    }

    synchronized BitSet acked() {
        return (BitSet) acked.clone();
    }

    /** Whether the first so many records are all acknowledged. Fails the command once a send has failed. */
    synchronized boolean hasAcked(int records) {
        if (failure != null) {
            throw new CommandFailure(ExitCode.FAILED, "a send failed: " + failure.getMessage());
        }
        return acked.nextClearBit(0) >= records;
    }

    /** The longest time from a send to its acknowledgement, since the last call. */
    synchronized long takeLongestWaitMs() {
        long ms = TimeUnit.NANOSECONDS.toMillis(longestWaitNs);
        longestWaitNs = 0;
        return ms;
    }

    /** Sends no more. */
    void stop() {
        ticker.shutdown();
    }

    /** Whether it has stopped, and all that it sent is acknowledged. */
    boolean hasEnded() {
        return ticker.isTerminated() && hasAcked(sent());
    }

    @Override
    public void close() {
        ticker.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
