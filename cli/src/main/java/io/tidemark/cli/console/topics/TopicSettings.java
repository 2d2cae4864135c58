package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.support.Units;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic's settings. Pure.
 *
 * @param changed those that the topic sets, and those for which the cluster's value is not the built-in one
 * @param all empty if the defaults are not known
 */
record TopicSettings(List<Row> changed, List<Row> all) {
    /** @param replaced the value that would be in force without this one; null if there is none, or it is not known */
    record Row(String key, Value value, @Nullable Value replaced, String doc) {}

    /** @param meaning a time or a size for people; else empty */
    record Value(String text, String meaning, String source) {}

    /**
     * @param own from the metadata, which has them also for a user who may not describe settings
     * @param entries as {@code config describe} has them; empty if they are not known
     */
    static TopicSettings of(SortedMap<String, String> own, List<ConfigEntry> entries) {
        SortedMap<String, Row> changed = new TreeMap<>();
        own.forEach((key, text) -> changed.put(key, new Row(key, value(key, Map.entry(Source.TOPIC, text)), null, "")));
        entries.stream()
                .filter(entry -> entry.source() == Source.TOPIC
                        || !entry.value().equals(entry.values().get(Source.DEFAULT)))
                .forEach(entry -> changed.put(entry.key(), row(entry)));
        return new TopicSettings(
                List.copyOf(changed.values()),
                entries.stream().map(TopicSettings::row).toList());
    }

    static Row row(ConfigEntry entry) {
        List<Value> values = entry.values().entrySet().stream()
                .map(each -> value(entry.key(), each))
                .toList();
        return new Row(entry.key(), values.get(0), values.size() > 1 ? values.get(1) : null, entry.doc());
    }

    private static Value value(String key, Map.Entry<Source, String> value) {
        String source = switch (value.getKey()) {
            case TOPIC -> "this topic";
            case BROKER -> "broker";
            case CLUSTER -> "cluster";
            case FILE -> "broker's file";
            case DEFAULT -> "built in";
            case GROUP -> "group";
        };
        return new Value(value.getValue(), meaning(key, value.getValue()), source);
    }

    private static String meaning(String key, String text) {
        if (text.equals("-1") || text.equals(Long.toString(Long.MAX_VALUE))) {
            return "no limit";
        }
        // A shorter number is read as easily as its meaning, and a longer one may not be a long.
        if (!text.matches("\\d{4,18}")) {
            return "";
        }
        long number = Long.parseLong(text);
        if (key.endsWith(".ms")) {
            return time(Duration.ofMillis(number));
        }
        return key.endsWith(".bytes") ? Units.bytes(number) : "";
    }

    /** Empty if it would have to be rounded. */
    private static String time(Duration time) {
        if (time.toMillisPart() != 0) {
            return "";
        }
        long days = time.toDays();
        Duration rest = time.minusDays(days);
        return ((days == 0 ? "" : Figures.count(days, "day")) + " "
                        + (rest.isZero() ? "" : Units.seconds(rest.toSeconds())))
                .strip();
    }
}
