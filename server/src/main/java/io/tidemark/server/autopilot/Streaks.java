package io.tidemark.server.autopilot;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;

/** Since when a condition has held for each subject, in every reading. */
final class Streaks<T> {
    private final Map<T, Long> sinceNanos = new HashMap<>();

    /** The condition holds for exactly these now. */
    void update(Collection<T> subjects, long nanos) {
        sinceNanos.keySet().retainAll(new HashSet<>(subjects));
        subjects.forEach(subject -> sinceNanos.putIfAbsent(subject, nanos));
    }

    boolean hasLasted(T subject, Duration time, long nanos) {
        Long since = sinceNanos.get(subject);
        return since != null && nanos - since >= time.toNanos();
    }
}
