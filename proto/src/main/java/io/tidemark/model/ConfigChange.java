package io.tidemark.model;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of the overrides of brokers' settings. Keys that it does not name stay, so concurrent changes lose nothing.
 *
 * @param brokerId whose overrides, or {@link BrokerPolicy#CLUSTER}
 * @param unset overrides to take away
 */
public record ConfigChange(int brokerId, SortedMap<String, String> set, SortedSet<String> unset) {
    public ConfigChange {
        set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
        unset = Collections.unmodifiableSortedSet(new TreeSet<>(unset));
    }
}
