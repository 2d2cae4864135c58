package io.tidemark.model;

import java.util.Collections;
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
    /** Where a value comes from; each overrides those after it. */
    public enum Source {
        TOPIC,
        BROKER,
        CLUSTER,
        FILE,
        DEFAULT
    }

    public ConfigEntry {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("no value of " + key);
        }
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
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
