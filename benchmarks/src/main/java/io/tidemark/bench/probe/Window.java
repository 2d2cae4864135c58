package io.tidemark.bench.probe;

import io.tidemark.runtime.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

/** The measured part of a load. The load's threads report to it; one other thread begins and ends it. */
public final class Window {
    private final Clock clock;
    private final AtomicLong completed = new AtomicLong();
    private final AtomicReference<Throwable> firstFailure = new AtomicReference<>();
    private final Histogram latencyNs = new SynchronizedHistogram(3);
    private volatile long beginNs = Long.MAX_VALUE;
    private volatile long endNs = Long.MAX_VALUE;
    private volatile boolean isEnded;
    private long records;

    /**
     * What was measured.
     *
     * @param records acknowledged or received within the window
     * @param p50Ms of the records that were due within the window, however late they were acknowledged; 0 at full speed
     */
    public record Result(long records, double seconds, double p50Ms, double p99Ms, double p999Ms, double maxMs) {}

    Window(Clock clock) {
        this.clock = clock;
    }

    void begin() {
        beginNs = clock.monotonicNs();
        records = -completed.get();
    }

    /** Ends the measurement, but not the load. */
    void pause() {
        if (endNs == Long.MAX_VALUE) {
            endNs = clock.monotonicNs();
            records += completed.get();
        }
    }

    void end() {
        pause();
        isEnded = true;
    }

    /** Whether the load is to stop now. */
    boolean isOver() {
        return isEnded || hasFailed();
    }

    /** Whether a record that is due then need not be sent. A sender that lags behind still sends what was due earlier. */
    boolean isOverAt(long dueNs) {
        return dueNs >= endNs || hasFailed();
    }

    boolean hasFailed() {
        return firstFailure.get() != null;
    }

    void received(int count) {
        completed.addAndGet(count);
    }

    void acknowledged(@Nullable Exception failure) {
        if (failure == null) {
            completed.incrementAndGet();
        } else {
            fail(failure);
        }
    }

    void acknowledged(long dueNs, @Nullable Exception failure) {
        acknowledged(failure);
        time(dueNs);
    }

    /** Notes the latency of a record that has just arrived. */
    void time(long dueNs) {
        if (dueNs >= beginNs && dueNs < endNs) {
            latencyNs.recordValue(Math.max(0, clock.monotonicNs() - dueNs));
        }
    }

    /** Records acknowledged or received since the load started. */
    long completed() {
        return completed.get();
    }

    void fail(Throwable failure) {
        firstFailure.compareAndSet(null, failure);
    }

    void failIf(@Nullable Exception failure) {
        if (failure != null) {
            fail(failure);
        }
    }

    /** @throws IllegalStateException if anything failed, before and after the window too */
    Result result() {
        Throwable failure = firstFailure.get();
        if (failure != null) {
            throw new IllegalStateException("the load failed", failure);
        }
        return new Result(records, (endNs - beginNs) / 1e9, ms(50), ms(99), ms(99.9), ms(100));
    }

    private double ms(double percentile) {
        return latencyNs.getValueAtPercentile(percentile) / 1e6;
    }
}
