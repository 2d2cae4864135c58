package io.tidemark.core.config;

import java.util.SortedMap;
import java.util.TreeMap;

/** The topic settings under which no record expires or is compacted, whatever the broker's defaults are. */
public final class KeepEverything {
    private KeepEverything() {}

    /** A new map with those overrides, for a topic whose own settings are unknown. */
    public static SortedMap<String, String> overrides() {
        SortedMap<String, String> overrides = new TreeMap<>();
        overrides.put("cleanup.policy", "delete");
        overrides.put("retention.bytes", "-1");
        overrides.put("retention.ms", "-1");
        return overrides;
    }
}
