package io.tidemark.cli.console.sample;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** A {@link History} for each of many things. One thread adds; any may read. */
public final class Histories<K> {
    /** About 22 MB. */
    static final int MAX_KEYS = 10_000;

    private final Map<K, History> byKey = new ConcurrentHashMap<>();
    private final Duration gap;

    public Histories() {
        this(History.GAP);
    }

    /** @param gap the longest time between two samples that a chart draws a line across */
    public Histories(Duration gap) {
        this.gap = gap;
    }

    /** A thing that finds no room gets no history. */
    public void add(K key, long atMs, double value) {
        History history = byKey.get(key);
        if (history == null && byKey.size() < MAX_KEYS) {
            history = byKey.computeIfAbsent(key, _ -> new History(gap));
        }
        if (history != null) {
            history.add(atMs, value);
        }
    }

    /** Forgets the things that no longer exist. */
    public void retain(Predicate<K> exists) {
        byKey.keySet().removeIf(exists.negate());
    }

    public List<History.Point> points(K key) {
        History history = byKey.get(key);
        return history == null ? List.of() : history.points();
    }
}
