package io.tidemark.sim;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;

/** Decodes one kind of ZooKeeper's nodes for whoever polls them, and does so again only when a text has changed. For one run. */
public final class NodeReader<T> {
    private final BiFunction<String, String, T> decoder;
    private final Map<String, Known<T>> byName = new LinkedHashMap<>();

    private record Known<V>(String text, V value) {}

    /** @param decoder a pure function of a name and a text, whose result nobody changes */
    public NodeReader(BiFunction<String, String, T> decoder) {
        this.decoder = decoder;
    }

    public T read(String name, String text) {
        Known<T> known = byName.get(name);
        if (known == null || !known.text().equals(text)) {
            known = new Known<>(text, decoder.apply(name, text));
            byName.put(name, known);
        }
        return known.value();
    }
}
