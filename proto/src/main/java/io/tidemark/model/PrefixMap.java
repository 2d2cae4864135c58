package io.tidemark.model;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Values by prefix. A search takes at most one hash look-up for each character of the text, however many prefixes there are. */
final class PrefixMap<V> {
    private final Map<String, V> values = new HashMap<>();
    private final BitSet lengths = new BitSet();

    V getOrCreate(String prefix, Supplier<V> create) {
        lengths.set(prefix.length());
        return values.computeIfAbsent(prefix, _ -> create.get());
    }

    Map<String, V> byPrefix() {
        return values;
    }

    /** Visits the value of each prefix of the text, the empty one and the whole text included. */
    void forEachPrefixOf(String text, Consumer<V> visit) {
        for (int n = lengths.nextSetBit(0); n >= 0 && n <= text.length(); n = lengths.nextSetBit(n + 1)) {
            V value = values.get(text.substring(0, n));
            if (value != null) {
                visit.accept(value);
            }
        }
    }
}
