package io.tidemark.core.config;

import io.tidemark.model.ClosestName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keys that belong together in one file or request. Immutable. */
public final class ConfigDef {
    private final SortedMap<String, ConfigKey<?>> keys;
    private final List<String> otherNames;

    /** A wrong value that may hold a secret. */
    static final class UnquotedValue extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        UnquotedValue(String expected) {
            super(expected);
        }
    }

    ConfigDef(List<ConfigKey<?>> keys) {
        this(new TreeMap<>(), keys, List.of());
    }

    private ConfigDef(SortedMap<String, ConfigKey<?>> known, List<ConfigKey<?>> more, List<String> otherNames) {
        this.keys = more.isEmpty() ? known : new TreeMap<>(known);
        this.otherNames = otherNames;
        more.forEach(key -> this.keys.put(key.name(), key));
    }

    /** The keys that documentation shows, by name. */
    public List<ConfigKey<?>> keys() {
        return keys.values().stream().filter(key -> !key.isHidden()).toList();
    }

    /** The key of that name, hidden or not. */
    Optional<ConfigKey<?>> find(String name) {
        return Optional.ofNullable(keys.get(name));
    }

    /** These keys and {@code more}. */
    ConfigDef with(List<ConfigKey<?>> more) {
        return new ConfigDef(keys, more, List.of());
    }

    /** These keys and {@code more}, which documentation and suggestions leave out. */
    ConfigDef withHidden(List<ConfigKey<?>> more) {
        return with(more.stream().<ConfigKey<?>>map(ConfigKey::hidden).toList());
    }

    /** The same keys, with more names to suggest for an unknown one. */
    ConfigDef suggesting(List<String> names) {
        return new ConfigDef(keys, List.of(), names);
    }

    /** Whether a key has that name, hidden or not. */
    public boolean defines(String name) {
        return keys.containsKey(name);
    }

    /** Whether there is such a key, and it accepts the text. */
    public boolean accepts(String name, String text) {
        return find(name).filter(key -> key.accepts(text)).isPresent();
    }

    /** Reads the values; adds a line to {@code errors} for each that is unknown, missing or wrong. */
    Config parse(Map<String, String> texts, List<String> errors) {
        Config values = parseGiven(texts, errors);
        for (ConfigKey<?> key : keys.values()) {
            if (key.isRequired() && !texts.containsKey(key.name())) {
                errors.add("\"" + key.name() + "\" is missing: " + key.doc());
            }
        }
        return values;
    }

    /** Reads some of the values; adds a line to {@code errors} for each that is unknown or wrong. */
    Config parseGiven(Map<String, String> texts, List<String> errors) {
        Map<String, Object> values = new HashMap<>();
        for (Map.Entry<String, String> entry : new TreeMap<>(texts).entrySet()) {
            ConfigKey<?> key = keys.get(entry.getKey());
            if (key == null) {
                unknown(entry.getKey()).ifPresent(errors::add);
            } else {
                parseValue(key, entry.getValue(), values, errors);
            }
        }
        return new Config(values);
    }

    /** Leaves out what is unknown or wrong. Finding the closest key for an error is too slow for each decision of the controller. */
    Config parseKnown(Map<String, String> texts) {
        Map<String, String> known = new HashMap<>(texts);
        known.keySet().retainAll(keys.keySet());
        return parseGiven(known, new ArrayList<>());
    }

    /** The error for a name that is no key; empty if it is one. */
    Optional<String> unknown(String name) {
        return keys.containsKey(name)
                ? Optional.empty()
                : Optional.of("unknown key \"" + name + "\"" + suggestion(name));
    }

    private static void parseValue(ConfigKey<?> key, String text, Map<String, Object> values, List<String> errors) {
        try {
            values.put(key.name(), key.parse(text));
        } catch (UnquotedValue e) {
            errors.add("\"" + key.name() + "\" is not valid: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            errors.add("\"" + key.name() + "\" is \"" + text + "\": " + e.getMessage()
                    + Quantities.hint(key.name(), text));
        }
    }

    /** Never a key with another unit: with the same value, it could delete records. */
    private String suggestion(String unknown) {
        String unit = Quantities.unitOfName(unknown);
        List<String> known = new ArrayList<>();
        keys().forEach(key -> known.add(key.name()));
        known.addAll(otherNames);
        known.removeIf(
                name -> name.endsWith("*") || !Quantities.unitOfName(name).equals(unit));
        boolean isSize = unit.matches(".*b(ytes?)?");
        String sibling = unknown.substring(0, unknown.lastIndexOf('.') + 1) + (isSize ? "bytes" : "ms");
        boolean isTypo = known.contains(unknown.substring(0, unknown.lastIndexOf('.') + 1) + unit);
        if (!unit.isEmpty() && !isTypo && keys.containsKey(sibling)) {
            return "; use \"" + sibling + "\" with a unit in the value, such as " + (isSize ? "512MiB" : "12h or 7d");
        }
        return ClosestName.of(unknown, known)
                .map(name -> "; did you mean \"" + name + "\"?")
                .orElse("");
    }
}
