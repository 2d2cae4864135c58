package io.tidemark.model;

import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One setting, as a broker sees it.
 *
 * @param scope the narrowest source at which the key can be set; {@link Source#FILE} means that a change needs a restart
 * @param values what each source says that says anything; the first is in force. Never empty
 * @param doc what it is for
 */
public record ConfigEntry(String key, Source scope, SortedMap<Source, String> values, String doc) {
    private static final Comparator<Source> PRECEDENCE =
            Comparator.comparing((Source source) -> source != Source.GROUP).thenComparing(Comparator.naturalOrder());

    /** Where a value comes from; each overrides those after it, but {@link #GROUP} overrides all. */
    public enum Source {
        TOPIC,
        BROKER,
        CLUSTER,
        FILE,
        DEFAULT,
        GROUP
    }

    public ConfigEntry {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("no value of " + key);
        }
        SortedMap<Source, String> ordered = new TreeMap<>(PRECEDENCE);
        ordered.putAll(values);
        values = Collections.unmodifiableSortedMap(ordered);
    }

    /** Where the value in force comes from. */
    public Source source() {
        return values.firstKey();
    }

    /** The value in force. */
    public String value() {
        return values.values().iterator().next();
    }
}
