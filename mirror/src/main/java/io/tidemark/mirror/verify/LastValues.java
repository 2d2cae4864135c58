package io.tidemark.mirror.verify;

import io.tidemark.model.mirror.Digests.Entry;
import io.tidemark.model.mirror.Digests.Kind;
import io.tidemark.model.mirror.Digests.Side;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the last committed value of each key of a compacted partition, for one range of the keys' hashes. Used once.
 *
 * <p>The two sides compact at different times, so a record that only one has is no difference yet. The first walk keeps the keys whose
 * last record is such a one; when they are too many, it gives up the highest hashes to a later range. The second walk finds the last values
 * of those keys. It goes on to each log's present end, since a record beyond the compared offsets may have replaced one within them.
 */
final class LastValues {
    private final long lowestKey;
    private final int maxKeys;
    private final NavigableMap<Long, Suspect> suspects = new TreeMap<>();
    private long highestKey = Long.MAX_VALUE;

    /** The offsets of a key's last values; -1 if it has none, or is deleted. */
    private static final class Suspect {
        private long mirror = -1;
        private long source = -1;
    }

    /**
     * The offsets of a key's last values, as in a {@link Suspect}.
     *
     * @param mirrorEnd up to which the mirror was read
     */
    record Unequal(long mirrorOffset, long sourceOffset, long mirrorEnd) {}

    LastValues(long lowestKey, int maxKeys) {
        this.lowestKey = lowestKey;
        this.maxKeys = maxKeys;
    }

    /** In the first walk. */
    void onPair(@Nullable Entry mirror, @Nullable Entry source) {
        Entry committed = isCommitted(mirror) ? mirror : source;
        if (committed == null
                || !isCommitted(committed)
                || committed.key() < lowestKey
                || committed.key() > highestKey) {
            return;
        }
        if (mirror != null && source != null) {
            if (isCommitted(mirror) && isCommitted(source)) {
                suspects.remove(committed.key());
            }
            return;
        }
        suspects.putIfAbsent(committed.key(), new Suspect());
        if (suspects.size() > maxKeys) {
            highestKey = suspects.pollLastEntry().getKey() - 1;
        }
    }

    /** After the first walk. Returns the lowest hash of the next range, if there is one. */
    OptionalLong resolve(Window window, long end, Consumer<Unequal> unequal) {
        long mirrorEnd = 0;
        long sourceEnd = 0;
        // The last walk reads only what was written meanwhile, which a cleaner may have preferred to a record of the
        // walk before.
        for (int walk = 0; walk < 2 && !suspects.isEmpty(); walk++) {
            Window.Span own =
                    new Window.Span(mirrorEnd, window.refresh(Side.MIRROR).lastStableOffset());
            Window.Span other =
                    new Window.Span(sourceEnd, window.refresh(Side.SOURCE).lastStableOffset());
            window.walk(own, other, (mirror, source) -> {
                onRecord(Side.MIRROR, mirror, end);
                onRecord(Side.SOURCE, source, end);
            });
            suspects.values().removeIf(key -> key.mirror == key.source);
            mirrorEnd = own.to();
            sourceEnd = other.to();
        }
        for (Suspect key : suspects.values()) {
            if (Math.max(key.mirror, key.source) >= window.start()) {
                unequal.accept(new Unequal(key.mirror, key.source, mirrorEnd));
            }
        }
        return highestKey == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(highestKey + 1);
    }

    private void onRecord(Side side, @Nullable Entry record, long end) {
        Suspect key = record != null && isCommitted(record) ? suspects.get(record.key()) : null;
        if (record == null || key == null) {
            return;
        }
        long value = record.kind() == Kind.VALUE ? record.offset() : -1;
        if (record.offset() >= end) {
            suspects.remove(record.key());
        } else if (side == Side.MIRROR) {
            key.mirror = value;
        } else {
            key.source = value;
        }
    }

    private static boolean isCommitted(@Nullable Entry entry) {
        return entry != null && (entry.kind() == Kind.VALUE || entry.kind() == Kind.TOMBSTONE);
    }
}
