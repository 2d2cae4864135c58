package io.tidemark.groups;

import java.util.Comparator;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** At most one deadline for each timer, in order of time. Each operation takes logarithmic time. */
public class Deadlines<T> {
    private record Entry<T>(long atMs, T timer) {}

    private final SortedMap<T, Entry<T>> entries;
    private final SortedSet<Entry<T>> byTime;

    /** @param order of timers that have the same deadline */
    public Deadlines(Comparator<T> order) {
        entries = new TreeMap<>(order);
        byTime = new TreeSet<>(Comparator.<Entry<T>>comparingLong(Entry::atMs).thenComparing(Entry::timer, order));
    }

    public void set(T timer, long atMs) {
        cancel(timer);
        Entry<T> entry = new Entry<>(atMs, timer);
        entries.put(timer, entry);
        byTime.add(entry);
    }

    public void cancel(T timer) {
        Entry<T> entry = entries.remove(timer);
        if (entry != null) {
            byTime.remove(entry);
        }
    }

    public OptionalLong next() {
        return byTime.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(byTime.first().atMs());
    }

    public @Nullable T pollDue(long nowMs) {
        if (byTime.isEmpty() || byTime.first().atMs() > nowMs) {
            return null;
        }
        T timer = byTime.first().timer();
        cancel(timer);
        return timer;
    }
}
