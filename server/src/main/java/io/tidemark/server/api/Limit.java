package io.tidemark.server.api;

import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One resource that the clients of a broker share. Thread-safe; never blocks. */
public final class Limit {
    private static final Logger LOG = LoggerFactory.getLogger(Limit.class);
    private static final long LOG_PAUSE_NS = Duration.ofSeconds(10).toNanos();

    private final String resource;
    private final long max;
    private final AtomicLong used;
    private final AtomicLong hits = new AtomicLong();
    private final Clock clock;
    private final AtomicLong nextLineNs;

    /** @param resource its name in metrics, errors and the log */
    public Limit(String resource, long max, AtomicLong used, Clock clock) {
        this.resource = resource;
        this.max = max;
        this.used = used;
        this.clock = clock;
        this.nextLineNs = new AtomicLong(clock.monotonicNs());
    }

    public String resource() {
        return resource;
    }

    public long max() {
        return max;
    }

    public long used() {
        return used.get();
    }

    public long hits() {
        return hits.get();
    }

    public boolean isFull() {
        return used.get() >= max;
    }

    /** Adds, whether there is room or not; a negative amount releases. */
    public void add(long amount) {
        used.addAndGet(amount);
    }

    /** Adds if the sum is within the limit. */
    public boolean tryAdd(long amount) {
        boolean fits = used.addAndGet(amount) <= max;
        if (!fits) {
            used.addAndGet(-amount);
        }
        return fits;
    }

    /** Adds if the limit is not reached yet, so that one amount, and never two, may exceed it. */
    public boolean addUnlessFull(long amount) {
        return used.getAndUpdate(before -> before < max ? before + amount : before) < max;
    }

    /**
     * Counts a refusal, and logs at most one in ten seconds.
     *
     * @return the message for the client
     */
    public String hit() {
        long count = hits.incrementAndGet();
        String message = "the broker is at its limit of " + resource + " (" + max + ")";
        long nowNs = clock.monotonicNs();
        long dueNs = nextLineNs.get();
        if (nowNs - dueNs >= 0 && nextLineNs.compareAndSet(dueNs, nowNs + LOG_PAUSE_NS)) {
            LOG.warn("{}; {} refusals since it started", message, count);
        }
        return message;
    }
}
