package io.tidemark.groups;

import java.util.Comparator;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The deadlines of a shard, in order of time. Each operation takes logarithmic time. */
final class Timers {
    enum Kind {
        SESSION,
        PENDING_MEMBER,
        REBALANCE,
        REVOCATION,
        RETENTION,
        /** Of no group; the member id is the producer id. */
        ENDED_TRANSACTION
    }

    /** The member id is empty for a timer of the whole group. */
    record Timer(String group, Kind kind, String memberId) {}

    private record Entry(long atMs, Timer timer) {}

    private static final Comparator<Timer> ORDER =
            Comparator.comparing(Timer::group).thenComparing(Timer::kind).thenComparing(Timer::memberId);

    private final SortedMap<Timer, Entry> entries = new TreeMap<>(ORDER);
    private final SortedSet<Entry> byTime =
            new TreeSet<>(Comparator.comparingLong(Entry::atMs).thenComparing(Entry::timer, ORDER));

    void set(Timer timer, long atMs) {
        cancel(timer);
        Entry entry = new Entry(atMs, timer);
        entries.put(timer, entry);
        byTime.add(entry);
    }

    void cancel(Timer timer) {
        Entry entry = entries.remove(timer);
        if (entry != null) {
            byTime.remove(entry);
        }
    }

    OptionalLong next() {
        return byTime.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(byTime.first().atMs());
    }

    @Nullable
    Timer pollDue(long nowMs) {
        if (byTime.isEmpty() || byTime.first().atMs() > nowMs) {
            return null;
        }
        Timer timer = byTime.first().timer();
        cancel(timer);
        return timer;
    }
}
