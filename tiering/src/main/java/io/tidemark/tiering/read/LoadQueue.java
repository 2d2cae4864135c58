package io.tidemark.tiering.read;

import io.tidemark.tiering.format.TierKeys;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The loads that wait for memory or for the rate limit. Partitions take turns. Not thread-safe, but for {@link #isEmpty}. */
final class LoadQueue {
    private final Map<TierKeys, Set<Load>> byPartition = new LinkedHashMap<>();
    private volatile boolean isEmpty = true;

    boolean isEmpty() {
        return isEmpty;
    }

    void add(Load load) {
        byPartition
                .computeIfAbsent(load.item.keys(), _ -> new LinkedHashSet<>())
                .add(load);
        isEmpty = false;
    }

    /** The queue must not be empty. */
    Load first() {
        return byPartition.values().iterator().next().iterator().next();
    }

    /** Removes the first load; its partition goes to the back. */
    void removeFirst() {
        Load first = first();
        remove(first);
        Set<Load> others = byPartition.remove(first.item.keys());
        if (others != null) {
            byPartition.put(first.item.keys(), others);
        }
    }

    /** Returns whether it was queued. */
    boolean remove(Load load) {
        Set<Load> loads = byPartition.get(load.item.keys());
        if (loads == null || !loads.remove(load)) {
            return false;
        }
        if (loads.isEmpty()) {
            byPartition.remove(load.item.keys());
            isEmpty = byPartition.isEmpty();
        }
        return true;
    }
}
