package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.ZkCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a set after a change. Entries keep their order, and new ones go last. Only chunks that the change touches are replaced:
 * a large one is split, and a small one joins its neighbour. One with a newer version's fields keeps its entries to itself. Pure.
 */
final class ChunkPlan<K, V> {
    static final int MAX_ENTRIES = 256;
    static final int MAX_BYTES = 64 << 10;

    private final SetKind<K, V> kind;
    private final Supplier<String> names;
    private final List<Chunk<K, V>> chunks = new ArrayList<>();
    private final Map<String, String> newTexts = new LinkedHashMap<>();

    /** @param unchanged the chunk that has just these entries, if there is one */
    private record Part<K, V>(
            Map<K, V> entries, String carry, @Nullable Chunk<K, V> unchanged) {
        Part<K, V> with(Map<K, V> more) {
            Map<K, V> all = new LinkedHashMap<>(entries);
            all.putAll(more);
            return new Part<>(all, carry, null);
        }
    }

    /** @param names gives a new name at each call */
    ChunkPlan(SetKind<K, V> kind, List<Chunk<K, V>> before, SetDraft<K, V> draft, Supplier<String> names) {
        this.kind = kind;
        this.names = names;
        Predicate<Chunk<K, V>> isChanged = draft.changedChunks();
        List<Part<K, V>> parts = new ArrayList<>();
        for (Chunk<K, V> chunk : before) {
            Part<K, V> part = isChanged.test(chunk) || chunk.name().equals(Chunk.IN_ROOT)
                    ? new Part<>(draft.remainsOf(List.of(chunk)), chunk.carry(), null)
                    : new Part<>(chunk.entries(), chunk.carry(), chunk);
            append(parts, part, MAX_ENTRIES / 2);
        }
        append(parts, new Part<>(draft.added(), ZkCodec.NOTHING_CARRIED, null), MAX_ENTRIES);
        for (Part<K, V> part : parts) {
            if (part.unchanged() != null) {
                chunks.add(part.unchanged());
            } else {
                List<Map.Entry<K, V>> entries = List.copyOf(part.entries().entrySet());
                write(entries, part.carry());
            }
        }
    }

    List<Chunk<K, V>> chunks() {
        return chunks;
    }

    /** Of the chunks that must be created, by name. */
    Map<String, String> newTexts() {
        return newTexts;
    }

    /** Joins it to the last part if one of them is written anyway, and they have at most {@code limit} entries together. */
    private void append(List<Part<K, V>> parts, Part<K, V> part, int limit) {
        if (part.entries().isEmpty() && part.carry().isEmpty()) {
            return;
        }
        Part<K, V> last = parts.isEmpty() ? null : parts.getLast();
        if (last != null
                && (last.unchanged() == null || part.unchanged() == null)
                && last.carry().isEmpty()
                && part.carry().isEmpty()
                && last.entries().size() + part.entries().size() <= limit) {
            parts.set(parts.size() - 1, last.with(part.entries()));
        } else {
            parts.add(part);
        }
    }

    private void write(List<Map.Entry<K, V>> entries, String carry) {
        boolean maySplit = carry.isEmpty() && entries.size() > 1;
        if (!maySplit || entries.size() <= MAX_ENTRIES) {
            Map<K, V> content = new LinkedHashMap<>();
            entries.forEach(entry -> content.put(entry.getKey(), entry.getValue()));
            String text = kind.encode(entries, carry, true);
            int bytes = Chunk.bytesOf(text);
            if (!maySplit || bytes <= MAX_BYTES) {
                Chunk<K, V> chunk = new Chunk<>(names.get(), bytes, content, carry);
                chunks.add(chunk);
                newTexts.put(chunk.name(), text);
                return;
            }
        }
        write(entries.subList(0, entries.size() / 2), carry);
        write(entries.subList(entries.size() / 2, entries.size()), carry);
    }
}
