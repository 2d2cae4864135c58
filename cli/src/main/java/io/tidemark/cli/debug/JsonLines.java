package io.tidemark.cli.debug;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes the client's records as one line of JSON each, with every string redacted. Pure. */
final class JsonLines {
    private static final Gson GSON = gson();

    private JsonLines() {}

    static String of(Object value) {
        return GSON.toJson(value);
    }

    private static Gson gson() {
        JsonSerializer<Object> text = (value, type, context) -> new JsonPrimitive(Redaction.text(value.toString()));
        JsonSerializer<Optional<?>> optional = (value, type, context) -> context.serialize(value.orElse(null));
        JsonSerializer<ConfigEntry> setting = (entry, type, context) -> setting(entry);
        GsonBuilder builder = new GsonBuilder()
                .disableHtmlEscaping()
                .registerTypeAdapter(Optional.class, optional)
                .registerTypeAdapter(ConfigEntry.class, setting);
        List.of(String.class, Endpoint.class, TopicPartition.class, TopicId.class, DailyWindow.class, Duration.class)
                .forEach(type -> builder.registerTypeAdapter(type, text));
        return builder.create();
    }

    /** The first value is the effective one. */
    private static JsonElement setting(ConfigEntry entry) {
        Map<ConfigEntry.Source, String> values = new TreeMap<>(entry.values());
        values.replaceAll((source, value) -> Redaction.value(entry.key(), value));
        return GSON.toJsonTree(Map.of(entry.key(), values));
    }
}
