package io.tidemark.server.settings;

import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A setting of a group that is no number, and whose default is the same on all brokers.
 *
 * @param expected describes the valid values
 */
record TextKey(String name, String byDefault, String expected, Predicate<String> isValid, String doc) {
    private static final String BOOLEAN = "true or false";

    static TextKey bool(String name, boolean byDefault, String doc) {
        return new TextKey(name, Boolean.toString(byDefault), BOOLEAN, List.of("true", "false")::contains, doc);
    }

    /** The value as it is stored. */
    String checked(String text) throws SettingRefusal {
        String value = expected.equals(BOOLEAN) ? text.trim().toLowerCase(Locale.ROOT) : text.trim();
        if (!isValid.test(value)) {
            throw new SettingRefusal(
                    ErrorCode.INVALID_CONFIG, name + " must be " + expected + ", not \"" + text + "\"");
        }
        return value;
    }

    /** Null if it is absent, or a value that this version does not know; empty if it was removed. */
    @Nullable
    String given(Map<String, String> overrides) {
        String text = overrides.get(name);
        return text != null && (text.isEmpty() || isValid.test(text)) ? text : null;
    }

    String valueOf(Map<String, String> overrides) {
        String text = given(overrides);
        return text == null || text.isEmpty() ? byDefault : text;
    }

    ConfigEntry entry(Map<String, String> overrides) {
        SortedMap<Source, String> values = new TreeMap<>();
        values.put(Source.DEFAULT, byDefault);
        String text = given(overrides);
        if (text != null && !text.isEmpty()) {
            values.put(Source.GROUP, text);
        }
        return new ConfigEntry(name, Source.GROUP, values, doc);
    }
}
