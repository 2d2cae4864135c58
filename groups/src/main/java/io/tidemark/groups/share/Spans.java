package io.tidemark.groups.share;

import io.tidemark.groups.share.Span.Phase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished records of a share partition, indexed so that an operation costs O(log n) for each span that it
 * touches. Spans never overlap, and equal neighbors are merged. Ranges are inclusive.
 */
final class Spans {
    private final NavigableMap<Long, Span> all = new TreeMap<>();
    private final NavigableMap<Long, Span> ready = new TreeMap<>();
    private final NavigableMap<Long, Span> dead = new TreeMap<>();
    private final NavigableSet<Span> timed = new TreeSet<>(
            Comparator.comparingLong((Span span) -> span.state().deadlineMs()).thenComparingLong(Span::first));
    private long records;
    private long heldRecords;
    private long delayedRecords;
    private long deadRecords;

    /** A view, ascending. */
    Collection<Span> all() {
        return all.values();
    }

    /** A view, ascending. */
    Collection<Span> dead() {
        return dead.values();
    }

    /** A copy, cut to the range. */
    List<Span> within(long first, long last) {
        List<Span> found = new ArrayList<>();
        for (Span span = firstOf(all, first, last); span != null; span = firstOf(all, span.last() + 1, last)) {
            found.add(span);
        }
        return found;
    }

    @Nullable
    Span firstReady(long first, long last) {
        return firstOf(ready, first, last);
    }

    @Nullable
    Span firstDead(long first, long last) {
        return firstOf(dead, first, last);
    }

    /** The end of the last ready span that begins at or below the offset, or -1. */
    long lastReadyOffset(long offset) {
        Map.Entry<Long, Span> entry = ready.floorEntry(offset);
        return entry == null ? -1 : entry.getValue().last();
    }

    /** The span with the earliest deadline. */
    @Nullable
    Span firstDue() {
        return timed.isEmpty() ? null : timed.first();
    }

    /** Replaces whatever is in the range. */
    void set(long first, long last, Span.State state) {
        clear(first, last);
        long from = first;
        long to = last;
        Span before = at(all, first - 1);
        if (before != null && before.state().equals(state)) {
            remove(before);
            from = before.first();
        }
        Span after = all.get(last + 1);
        if (after != null && after.state().equals(state)) {
            remove(after);
            to = after.last();
        }
        add(new Span(from, to, state));
    }

    void clear(long first, long last) {
        for (Span span = overlapping(all, first, last); span != null; span = overlapping(all, first, last)) {
            remove(span);
            if (span.first() < first) {
                add(span.within(span.first(), first - 1));
            }
            if (span.last() > last) {
                add(span.within(last + 1, span.last()));
            }
        }
    }

    long records() {
        return records;
    }

    long heldRecords() {
        return heldRecords;
    }

    long delayedRecords() {
        return delayedRecords;
    }

    long deadRecords() {
        return deadRecords;
    }

    private void add(Span span) {
        all.put(span.first(), span);
        if (span.state().phase() == Phase.READY) {
            ready.put(span.first(), span);
        } else if (span.state().phase() == Phase.DEAD) {
            dead.put(span.first(), span);
        } else if (span.state().deadlineMs() != Span.NEVER) {
            timed.add(span);
        }
        count(span.state().phase(), span.size());
    }

    private void remove(Span span) {
        all.remove(span.first());
        ready.remove(span.first());
        dead.remove(span.first());
        timed.remove(span);
        count(span.state().phase(), -span.size());
    }

    private void count(Phase phase, long change) {
        records += change;
        if (phase == Phase.DELAYED) {
            delayedRecords += change;
        } else if (phase == Phase.DEAD) {
            deadRecords += change;
        } else if (phase != Phase.READY) {
            heldRecords += change;
        }
    }

    private static @Nullable Span firstOf(NavigableMap<Long, Span> index, long first, long last) {
        Span span = overlapping(index, first, last);
        return span == null ? null : span.within(first, last);
    }

    private static @Nullable Span overlapping(NavigableMap<Long, Span> index, long first, long last) {
        if (first > last) {
            return null;
        }
        Span covering = at(index, first);
        if (covering != null) {
            return covering;
        }
        Map.Entry<Long, Span> later = index.higherEntry(first);
        return later != null && later.getKey() <= last ? later.getValue() : null;
    }

    private static @Nullable Span at(NavigableMap<Long, Span> index, long offset) {
        Map.Entry<Long, Span> entry = index.floorEntry(offset);
        return entry != null && entry.getValue().last() >= offset ? entry.getValue() : null;
    }
}
