package io.tidemark.cli.console.sample;

import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Reads the details of single things while a page shows them, and keeps those of the last few. Thread-safe. */
public final class Lookup<K, T> {
    static final int MAX_KEYS = 8;

    /** Lets most pages show a read that they started themselves; a slower one is shown by the next refresh. */
    private static final Duration WAIT = Duration.ofMillis(500);

    private final Clock clock;
    private final Executor threads;
    private final Duration period;
    private final Sample<T> initial;
    private final BiFunction<K, Sample<T>, Sample<T>> read;

    /** Guarded by this; the one that was used last is last. */
    private final Map<K, Entry> entries = new LinkedHashMap<>();

    private final class Entry {
        private final Pace pace = Pace.adaptive(period);
        private volatile Sample<T> latest = initial;
        private volatile long dueAtNs = clock.monotonicNs();
        private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);

        /** Whether the cluster has changed since the last read began. */
        private boolean isOutdated;
    }

    Lookup(
            Clock clock,
            Executor threads,
            Duration period,
            Sample<T> initial,
            BiFunction<K, Sample<T>, Sample<T>> read) {
        this.clock = clock;
        this.threads = threads;
        this.period = period;
        this.initial = initial;
        this.read = read;
    }

    /** Starts a read if one is due and none is under way. */
    public Sample<T> get(K key) {
        Entry entry;
        CompletableFuture<?> started = CompletableFuture.completedFuture(null);
        synchronized (this) {
            entry = use(key);
            if (entry.reading.isDone() && (entry.isOutdated || clock.monotonicNs() - entry.dueAtNs >= 0)) {
                entry.isOutdated = false;
                entry.reading = CompletableFuture.runAsync(() -> read(key, entry), threads);
                started = entry.reading.copy();
            }
        }
        started.completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS).join();
        return entry.latest;
    }

    synchronized void refresh() {
        entries.values().forEach(entry -> entry.isOutdated = true);
    }

    private Entry use(K key) {
        Entry known = entries.remove(key);
        Entry entry = known == null ? new Entry() : known;
        entries.put(key, entry);
        if (entries.size() > MAX_KEYS) {
            entries.remove(entries.keySet().iterator().next());
        }
        return entry;
    }

    private void read(K key, Entry entry) {
        long startNs = clock.monotonicNs();
        entry.latest = read.apply(key, entry.latest);
        long endNs = clock.monotonicNs();
        entry.dueAtNs = endNs
                + entry.pace
                        .pause(entry.latest, Duration.ofNanos(endNs - startNs))
                        .toNanos();
    }
}
