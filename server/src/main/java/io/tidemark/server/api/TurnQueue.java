package io.tidemark.server.api;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A bounded queue whose owners take turns, so that one with many items neither delays the others nor shuts them out. Not thread-safe. */
final class TurnQueue<T> {
    private final int capacity;
    /** In the order of their turns. No queue is empty. */
    private final Map<String, Deque<T>> byOwner = new LinkedHashMap<>();

    private int size;

    TurnQueue(int capacity) {
        this.capacity = capacity;
    }

    /** Returns what found no room: the newest item of the owner that has most, which may be this one. */
    Optional<T> add(String owner, T item) {
        Deque<T> own = byOwner.computeIfAbsent(owner, _ -> new ArrayDeque<>());
        own.add(item);
        if (size < capacity) {
            size++;
            return Optional.empty();
        }
        Deque<T> longest = Collections.max(byOwner.values(), Comparator.comparingInt(Deque::size));
        T dropped = (longest.size() > own.size() ? longest : own).removeLast();
        if (own.isEmpty()) {
            byOwner.remove(owner);
        }
        return Optional.of(dropped);
    }

    /** The queue must not be empty. */
    T remove() {
        Map.Entry<String, Deque<T>> first = byOwner.entrySet().iterator().next();
        String owner = first.getKey();
        Deque<T> items = first.getValue();
        byOwner.remove(owner);
        T item = items.removeFirst();
        if (!items.isEmpty()) {
            byOwner.put(owner, items);
        }
        size--;
        return item;
    }
}
