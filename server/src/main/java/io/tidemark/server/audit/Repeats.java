package io.tidemark.server.audit;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the lines of a flood: it lets the first of equal events through, and counts the others. Events that find no room are counted
 * by caller, and beyond that in one sum, so each is in exactly one line. Thread-safe; a repeat takes no lock.
 */
final class Repeats {
    /** So that one client's flood does not hide the events of others. */
    static final int MAX_EVENTS_OF_A_CALLER = 100;

    private final int linesOfAnEvent;
    private final int maxEvents;
    private final Map<AuditEvent, Tally> tallies = new ConcurrentHashMap<>();
    /** Guarded by this, as is {@link #overflow}. */
    private final Map<AuditEvent, Integer> eventsOfCallers = new HashMap<>();

    private final Map<AuditEvent, Long> overflow = new LinkedHashMap<>();

    private static final class Tally {
        /** Negative once the tally has ended. */
        final AtomicLong count = new AtomicLong();

        long countAtLastSweep;
    }

    Repeats(int linesOfAnEvent, int maxEvents) {
        this.linesOfAnEvent = linesOfAnEvent;
        this.maxEvents = maxEvents;
    }

    /** Whether the event gets a line of its own. Otherwise it is in a later sum. */
    boolean admit(AuditEvent event) {
        Tally tally = tallies.get(event);
        long count = tally == null ? 0 : tally.count.incrementAndGet();
        return count > 0 ? count <= linesOfAnEvent : admitNew(event);
    }

    private synchronized boolean admitNew(AuditEvent event) {
        Tally tally = tallies.get(event);
        if (tally == null) {
            AuditEvent caller = event.ofCaller();
            if (tallies.size() >= maxEvents || eventsOfCallers.getOrDefault(caller, 0) >= MAX_EVENTS_OF_A_CALLER) {
                boolean hasRoom = overflow.size() < maxEvents || overflow.containsKey(caller);
                overflow.merge(hasRoom ? caller : event.ofAnybody(), 1L, Long::sum);
                return false;
            }
            tally = new Tally();
            tallies.put(event, tally);
            eventsOfCallers.merge(caller, 1, Integer::sum);
        }
        return tally.count.incrementAndGet() <= linesOfAnEvent;
    }

    /** Forgets all events. Returns how many of each had no line. */
    Map<AuditEvent, Long> endAll() {
        return end(true);
    }

    /** The same for the events that have not occurred since the previous call. */
    Map<AuditEvent, Long> endIdle() {
        return end(false);
    }

    private synchronized Map<AuditEvent, Long> end(boolean all) {
        Map<AuditEvent, Long> sums = new LinkedHashMap<>(overflow);
        overflow.clear();
        tallies.forEach((event, tally) -> {
            if (all || tally.count.get() == tally.countAtLastSweep) {
                tallies.remove(event);
                eventsOfCallers.compute(event.ofCaller(), (caller, count) -> count == 1 ? null : count - 1);
                long unwritten = tally.count.getAndSet(Long.MIN_VALUE) - linesOfAnEvent;
                if (unwritten > 0) {
                    sums.merge(event, unwritten, Long::sum);
                }
            } else {
                tally.countAtLastSweep = tally.count.get();
            }
        });
        return sums;
    }
}
