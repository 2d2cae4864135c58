package io.tidemark.server.audit;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.text.internal.Escapes;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** The text of the audit log's lines: JSON in ASCII, so that no client's text can end a line or act on a terminal. Pure. */
final class AuditLines {
    /** Of one list or map in the details. */
    static final int MAX_ELEMENTS = 1_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    /** No setting of ours holds a secret, but a tool for Kafka may try to set one. */
    private static final Pattern SECRET_KEY = Pattern.compile("(?i)password|secret|jaas|token|\\.key$");

    private AuditLines() {}

    /** @param count how many events the line stands for */
    static String of(long wallMs, int brokerId, AuditEvent event, long count, Map<String, ?> details) {
        JsonObject line = new JsonObject();
        line.addProperty("time", TIME.format(Instant.ofEpochMilli(wallMs)));
        line.addProperty("broker", brokerId);
        line.addProperty("principal", event.source().principal());
        line.addProperty("host", event.source().host());
        line.addProperty("clientId", event.source().clientId());
        line.addProperty("listener", event.source().listener());
        line.addProperty("api", event.source().api());
        line.addProperty("action", event.action());
        line.addProperty("resource", event.resource());
        line.addProperty("outcome", event.outcome().name().toLowerCase(Locale.ROOT));
        line.addProperty("count", count);
        if (!event.reason().isEmpty()) {
            line.addProperty("reason", event.reason());
        }
        if (!details.isEmpty()) {
            line.add("details", json(details));
        }
        return Escapes.asciiJson(line.toString()) + "\n";
    }

    private static JsonElement json(Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                JsonObject object = new JsonObject();
                map.entrySet().stream().limit(MAX_ELEMENTS).forEach(entry -> {
                    String key = String.valueOf(entry.getKey());
                    object.add(
                            AuditEvent.cut(key), json(SECRET_KEY.matcher(key).find() ? "(hidden)" : entry.getValue()));
                });
                if (map.size() > MAX_ELEMENTS) {
                    object.addProperty("...", more(map.size()));
                }
                yield object;
            }
            case Collection<?> list -> {
                JsonArray array = new JsonArray();
                list.stream().limit(MAX_ELEMENTS).forEach(each -> array.add(json(each)));
                if (list.size() > MAX_ELEMENTS) {
                    array.add(more(list.size()));
                }
                yield array;
            }
            case Number number when Double.isFinite(number.doubleValue()) -> new JsonPrimitive(number);
            case Boolean flag -> new JsonPrimitive(flag);
            case null, default -> new JsonPrimitive(AuditEvent.cut(String.valueOf(value)));
        };
    }

    private static String more(int size) {
        return "and " + (size - MAX_ELEMENTS) + " more";
    }
}
