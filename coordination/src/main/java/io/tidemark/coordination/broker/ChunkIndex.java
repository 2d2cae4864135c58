package io.tidemark.coordination.broker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Which chunk holds a key. An update costs as much as the chunks that differ. Not thread-safe. */
final class ChunkIndex<K, V> {
    private final Predicate<K> counts;
    private final Map<K, Chunk<K, V>> byKey = new HashMap<>();
    private List<Chunk<K, V>> chunks = List.of();
    private int count;

    /** @param counts whether a key is part of the {@link #count} */
    ChunkIndex(Predicate<K> counts) {
        this.counts = counts;
    }

    Optional<Chunk<K, V>> chunkOf(K key) {
        return Optional.ofNullable(byKey.get(key));
    }

    int count() {
        return count;
    }

    /** Whether a key is in two chunks, as an operator's repair may leave it. Then only one of them is known here. */
    boolean hasDuplicates() {
        return byKey.size()
                != chunks.stream().mapToInt(chunk -> chunk.entries().size()).sum();
    }

    void update(List<Chunk<K, V>> next) {
        Set<String> kept = versions(hasDuplicates() ? List.of() : chunks);
        kept.retainAll(versions(next));
        for (Chunk<K, V> chunk : chunks) {
            if (!kept.contains(version(chunk))) {
                chunk.entries().keySet().forEach(key -> count -= byKey.remove(key) != null && counts.test(key) ? 1 : 0);
            }
        }
        for (Chunk<K, V> chunk : next) {
            if (!kept.contains(version(chunk))) {
                chunk.entries()
                        .keySet()
                        .forEach(key -> count += byKey.put(key, chunk) == null && counts.test(key) ? 1 : 0);
            }
        }
        chunks = next;
    }

    /** The root's own content has none. */
    private Set<String> versions(List<Chunk<K, V>> of) {
        return of.stream()
                .filter(chunk -> !chunk.name().equals(Chunk.IN_ROOT))
                .map(this::version)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private String version(Chunk<K, V> chunk) {
        return chunk.name() + " " + chunk.bytes();
    }
}
