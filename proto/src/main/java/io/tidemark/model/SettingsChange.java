package io.tidemark.model;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of a group's settings, or of a broker's log levels by logger name. Keys that it does not name stay.
 *
 * @param unset overrides to remove, unless {@code set} has them
 */
public record SettingsChange(SortedMap<String, String> set, SortedSet<String> unset) {
    public SettingsChange {
        set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
        unset = Collections.unmodifiableSortedSet(new TreeSet<>(unset));
    }

    /** The overrides after this change. */
    public SortedMap<String, String> appliedTo(Map<String, String> overrides) {
        SortedMap<String, String> after = new TreeMap<>(overrides);
        after.keySet().removeAll(unset);
        after.putAll(set);
        return after;
    }
}
