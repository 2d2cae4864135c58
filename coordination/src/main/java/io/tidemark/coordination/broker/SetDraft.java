package io.tidemark.coordination.broker;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A {@link WatchedSet} with changes that are not written yet. It holds only those, so its cost does not depend on the set's size. */
final class SetDraft<K, V> {
    private final ChunkIndex<K, V> stored;
    /** Only what differs from the stored set; empty for a deletion. */
    private final Map<K, Optional<V>> changes = new LinkedHashMap<>();

    SetDraft(ChunkIndex<K, V> stored) {
        this.stored = stored;
    }

    Optional<V> get(K key) {
        return changes.containsKey(key) ? changes.get(key) : storedValue(key);
    }

    void put(K key, V value) {
        set(key, Optional.of(value));
    }

    void remove(K key) {
        set(key, Optional.empty());
    }

    private void set(K key, Optional<V> value) {
        if (value.equals(storedValue(key))) {
            changes.remove(key);
        } else {
            changes.put(key, value);
        }
    }

    private Optional<V> storedValue(K key) {
        return stored.chunkOf(key).map(chunk -> chunk.entries().get(key));
    }

    int countBefore() {
        return stored.count();
    }

    int countAfter(Predicate<K> counts) {
        int count = stored.count();
        for (Map.Entry<K, Optional<V>> change : changes.entrySet()) {
            if (counts.test(change.getKey())) {
                count += (change.getValue().isPresent() ? 1 : 0)
                        - (stored.chunkOf(change.getKey()).isPresent() ? 1 : 0);
            }
        }
        return count;
    }

    /** The entries that no chunk has yet, in order. */
    Map<K, V> added() {
        Map<K, V> added = new LinkedHashMap<>();
        changes.forEach((key, value) ->
                value.filter(any -> stored.chunkOf(key).isEmpty()).ifPresent(found -> added.put(key, found)));
        return added;
    }

    /** Tells the chunks that may have a changed entry. */
    Predicate<Chunk<K, V>> changedChunks() {
        Set<String> names = changes.keySet().stream()
                .flatMap(key -> stored.chunkOf(key).stream())
                .map(Chunk::name)
                .collect(Collectors.toSet());
        return stored.hasDuplicates() ? chunk -> true : chunk -> names.contains(chunk.name());
    }

    /** What the entries of these chunks become, in order. A key that two chunks have stays in one. */
    Map<K, V> remainsOf(List<Chunk<K, V>> chunks) {
        Map<K, V> remains = new LinkedHashMap<>();
        chunks.forEach(chunk -> chunk.entries().keySet().stream()
                .filter(key -> stored.chunkOf(key).orElseThrow().name().equals(chunk.name()))
                .forEach(key -> get(key).ifPresent(value -> remains.put(key, value))));
        return remains;
    }
}
