package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * What new replicas have yet to copy from this broker. Counting it reads logs, and a scrape must not wait for a disk: so each scrape
 * starts a count and is answered with the last one that ended. Thread-safe.
 */
public final class BytesLeftMeter {
    private final Supplier<List<Partition>> replicas;
    private final Clock clock;
    private final Executor disk;
    private final AtomicBoolean counting = new AtomicBoolean();
    private volatile long bytes;

    /** @param disk runs what may wait for a disk */
    public BytesLeftMeter(Supplier<List<Partition>> replicas, Clock clock, Executor disk) {
        this.replicas = replicas;
        this.clock = clock;
        this.disk = disk;
    }

    /** Serves it as {@code tidemark_reassignment_bytes_left}. */
    public void register(MeterRegistry registry) {
        Gauge.builder("tidemark.reassignment.bytes.left", this::scraped)
                .description("bytes that new replicas have yet to copy from this broker")
                .register(registry);
    }

    private long scraped() {
        if (counting.compareAndSet(false, true)) {
            disk.execute(this::count);
        }
        return bytes;
    }

    private void count() {
        try {
            bytes = replicas.get().stream().mapToLong(this::bytesLeft).sum();
        } finally {
            counting.set(false);
        }
    }

    private long bytesLeft(Partition replica) {
        PartitionState state = replica.state().orElse(null);
        if (state == null || !state.movement().isUnderWay() || !replica.view().leadsIn(state.leaderEpoch())) {
            return 0;
        }
        try {
            return replica.followerLags(clock.monotonicNs()).stream()
                    .filter(lag -> state.isCatchingUp(lag.brokerId()))
                    .mapToLong(lag -> Math.min(lag.bytes(), replica.tier().tailBytes()))
                    .sum();
        } catch (LogClosedException movedAway) {
            return 0;
        }
    }
}
