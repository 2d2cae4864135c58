package io.tidemark.cli.support;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Writes JSON as block YAML. Strings keep their quotes, so that no reader takes a topic "no" or "1e3" for something else. Pure. */
public final class Yaml {
    private static final Pattern PLAIN_KEY =
            Pattern.compile("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)[a-z][\\w.-]*");

    /** JSON may hold these as they are; YAML may not. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\x7f-\\x9f\\ufffe\\uffff]");

    private Yaml() {}

    /** One document with its start marker, so that several may follow each other. */
    public static String text(JsonElement element) {
        return "---\n" + String.join("\n", lines(element));
    }

    private static List<String> lines(JsonElement element) {
        List<String> lines = new ArrayList<>();
        if (isInline(element)) {
            lines.add(inline(element));
        } else if (element instanceof JsonArray items) {
            for (JsonElement item : items) {
                List<String> nested = lines(item);
                lines.add("- " + nested.getFirst());
                nested.stream().skip(1).forEach(line -> lines.add("  " + line));
            }
        } else {
            element.getAsJsonObject().asMap().forEach((name, value) -> {
                String key = PLAIN_KEY.matcher(name).matches() ? name : inline(new JsonPrimitive(name));
                if (isInline(value)) {
                    lines.add(key + ": " + inline(value));
                } else {
                    lines.add(key + ":");
                    lines(value).forEach(line -> lines.add("  " + line));
                }
            });
        }
        return lines;
    }

    private static boolean isInline(JsonElement element) {
        return element instanceof JsonArray items
                ? items.isEmpty()
                : !(element instanceof JsonObject object) || object.isEmpty();
    }

    private static String inline(JsonElement element) {
        if (element instanceof JsonPrimitive value && value.isNumber() && Double.isFinite(value.getAsDouble())) {
            // YAML 1.1 reads 1.0E7 as a string.
            return value.getAsBigDecimal().toPlainString();
        }
        return UNPRINTABLE
                .matcher(Printable.of(Output.Json.text(element)))
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }
}
