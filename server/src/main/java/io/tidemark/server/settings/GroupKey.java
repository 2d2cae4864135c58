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
 * A numeric setting of a group, with the default and the bounds that this broker gives it.
 *
 * @param inherited the broker's setting, for groups without an override
 */
record GroupKey(String name, String doc, ConfigEntry inherited, int byDefault, int min, int max) {
    /**
     * The bounds are widened to include the default, which they do not limit.
     *
     * @param broker the broker's settings by key
     */
    static GroupKey of(String name, String doc, Map<String, ConfigEntry> broker) {
        ConfigEntry inherited = Objects.requireNonNull(broker.get("group." + name));
        int byDefault = number(inherited);
        return new GroupKey(
                name,
                doc,
                inherited,
                byDefault,
                Math.min(byDefault, number(Objects.requireNonNull(broker.get(boundKey(name, "min"))))),
                Math.max(byDefault, number(Objects.requireNonNull(broker.get(boundKey(name, "max"))))));
    }

    /** With the description of the broker's setting. If the broker has no bounds for it, it is only not negative. */
    static GroupKey of(String name, Map<String, ConfigEntry> broker) {
        ConfigEntry inherited = Objects.requireNonNull(broker.get("group." + name));
        return broker.containsKey(boundKey(name, "min"))
                ? of(name, inherited.doc(), broker)
                : new GroupKey(name, inherited.doc(), inherited, number(inherited), 0, Integer.MAX_VALUE);
    }

    private static String boundKey(String name, String side) {
        return "group." + name.replaceFirst("\\.", "." + side + ".");
    }

    static int number(ConfigEntry validated) {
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
        if (value < min || value > max) {
            String bounds = min == 0
                    ? ""
                    : ", as the broker's " + boundKey(name, "min") + " and " + boundKey(name, "max") + " allow";
            throw new SettingRefusal(
                    ErrorCode.INVALID_CONFIG,
                    name + " must be an integer from " + min + " to " + max + bounds + ", not \"" + text + "\"");
        }
        return Integer.toString(value);
    }

    /** An override may have been stored under other bounds; then the nearer bound applies. */
    int valueOf(Map<String, String> overrides) {
        String text = overrides.get(name);
        return text == null
                ? byDefault
                : Math.max(min, Math.min(max, parse(name, text).orElse(byDefault)));
    }

    ConfigEntry entry(Map<String, String> overrides, int inForce) {
        SortedMap<Source, String> values = new TreeMap<>(inherited.values());
        if (!overrides.getOrDefault(name, "").isEmpty() || inForce != byDefault) {
            values.put(Source.GROUP, Integer.toString(inForce));
        }
        return new ConfigEntry(name, Source.GROUP, values, doc);
    }
}
