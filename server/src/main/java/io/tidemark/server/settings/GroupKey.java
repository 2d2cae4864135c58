package io.tidemark.server.settings;

import io.tidemark.core.config.Quantities;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.ErrorCode;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A setting of a group in milliseconds, with the default and the bounds that this broker gives it.
 *
 * @param inherited the broker's setting, for groups without an override
 */
record GroupKey(String name, String doc, ConfigEntry inherited, int defaultMs, int minMs, int maxMs) {
    /**
     * The bounds are widened to include the default, which they do not limit.
     *
     * @param broker the broker's settings by key
     */
    static GroupKey of(String name, String doc, Map<String, ConfigEntry> broker) {
        ConfigEntry inherited = Objects.requireNonNull(broker.get("group." + name));
        int defaultMs = millis(inherited);
        return new GroupKey(
                name,
                doc,
                inherited,
                defaultMs,
                Math.min(defaultMs, millis(Objects.requireNonNull(broker.get(boundKey(name, "min"))))),
                Math.max(defaultMs, millis(Objects.requireNonNull(broker.get(boundKey(name, "max"))))));
    }

    private static String boundKey(String name, String side) {
        return name.replace("consumer.", "group.consumer." + side + ".");
    }

    private static int millis(ConfigEntry validated) {
        return parse(validated.key(), validated.value()).orElseThrow();
    }

    private static OptionalInt parse(String key, String text) {
        try {
            return OptionalInt.of(Integer.parseInt(Quantities.plain(key, text).trim()));
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    /** The value as it is stored. */
    String checked(String text) throws SettingRefusal {
        int value = parse(name, text).orElse(-1);
        if (value < minMs || value > maxMs) {
            throw new SettingRefusal(
                    ErrorCode.INVALID_CONFIG,
                    name + " must be an integer from " + minMs + " to " + maxMs + ", as the broker's "
                            + boundKey(name, "min") + " and "
                            + boundKey(name, "max") + " allow, not \"" + text + "\"");
        }
        return Integer.toString(value);
    }

    /** An override may have been stored under other bounds; then the nearer bound applies. */
    int valueOf(Map<String, String> overrides) {
        String text = overrides.get(name);
        return text == null
                ? defaultMs
                : Math.max(minMs, Math.min(maxMs, parse(name, text).orElse(defaultMs)));
    }

    ConfigEntry entry(Map<String, String> overrides, int inForceMs) {
        SortedMap<Source, String> values = new TreeMap<>(inherited.values());
        if (overrides.containsKey(name) || inForceMs != defaultMs) {
            values.put(Source.GROUP, Integer.toString(inForceMs));
        }
        return new ConfigEntry(name, Source.GROUP, values, doc);
    }
}
