package io.tidemark.cli.serde;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A condition on a field of a key or value, such as {@code customer.id=42}. A record without the field never matches. Thread-safe. */
public final class FieldFilter {
    private static final Pattern STEP =
            Pattern.compile("(?:^|(?<!^)\\.)(?:\"([^\"]*+)\"|([^\\s.\\[\\]\"=!~<>]++))|\\[(\\d{1,9})]");
    private static final Pattern COMPARISON = Pattern.compile("(?s)\\s*+(==|!=|<=|>=|[=~<>])(?![=~>])\\s*+(.*)");

    /** Bounded, because parsing a number takes quadratic time. Leading zeros make a code, which is text. */
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,399})(\\.\\d{1,400})?([eE][+-]?\\d{1,4})?");

    private static final Set<String> WRAPPERS = Set.of("int", "long", "float", "double", "string", "bytes");

    private final Part part;
    private final List<Step> path;
    private final String operator;
    private final String operand;
    private final @Nullable BigDecimal number;
    private final boolean isQuoted;

    /** A field, or an item of an array if there is no name. */
    private record Step(@Nullable String name, int index) {}

    private FieldFilter(Part part, List<Step> path, String operator, String operand) {
        this.part = part;
        this.path = path;
        this.operator = operator;
        this.isQuoted = operand.length() > 1 && operand.startsWith("\"") && operand.endsWith("\"");
        this.operand = isQuoted ? operand.substring(1, operand.length() - 1) : operand;
        this.number = number(operand);
    }

    /** @throws IllegalArgumentException with a message for users */
    public static FieldFilter parse(String condition) {
        String text = condition.strip();
        List<Step> path = new ArrayList<>();
        Part part = Part.VALUE;
        int at = 0;
        Matcher step = STEP.matcher(text).useAnchoringBounds(false).useTransparentBounds(true);
        while (step.region(at, text.length()).lookingAt()) {
            if (step.group().equals(Part.KEY.word())) {
                part = Part.KEY;
            } else if (step.group(3) != null) {
                path.add(new Step(null, Integer.parseInt(step.group(3))));
            } else if (!step.group().equals(Part.VALUE.word())) {
                path.add(new Step(step.group(1) == null ? step.group(2) : step.group(1), 0));
            }
            at = step.end();
        }
        Matcher comparison = COMPARISON.matcher(text.substring(at));
        if (at == 0 || !comparison.matches()) {
            throw new IllegalArgumentException(
                    "a filter is a field, one of = != ~ < <= > >=, and a value, such as customer.id=42");
        }
        return new FieldFilter(part, path, comparison.group(1), comparison.group(2));
    }

    public Part part() {
        return part;
    }

    /** Whether the field is looked for in bytes that have neither a schema nor JSON, such as Avro without a prefix. */
    public boolean cannotRead(DecodedRecord record) {
        return (!path.isEmpty() || record.isTooLarge(part))
                && record.get(part) instanceof Decoded.Raw
                && part.of(record.source().record()) != null
                && record.json(part) == null;
    }

    /** Plain text counts as one string. */
    public boolean matches(DecodedRecord record) {
        JsonElement json = record.json(part);
        if (json == null && record.get(part) instanceof Decoded.Raw && !record.isTooLarge(part)) {
            String text = record.text(part);
            json = text == null ? JsonNull.INSTANCE : new JsonPrimitive(text);
        }
        return json != null && matchesFrom(json, 0);
    }

    private boolean matchesFrom(JsonElement json, int depth) {
        Step step = depth < path.size() ? path.get(depth) : null;
        if (json instanceof JsonArray items) {
            return (step != null && step.name() == null)
                    ? step.index() < items.size() && matchesFrom(items.get(step.index()), depth + 1)
                    : items.asList().stream().anyMatch(item -> matchesFrom(item, depth));
        } else if (step == null) {
            return holdsFor(unwrapped(json));
        }
        JsonElement field = step.name() != null && json instanceof JsonObject object ? object.get(step.name()) : null;
        return field != null && matchesFrom(field, depth + 1);
    }

    /** An Avro union can wrap a value in the name of its type. */
    private static JsonElement unwrapped(JsonElement json) {
        return json instanceof JsonObject object && object.size() == 1 && WRAPPERS.containsAll(object.keySet())
                ? object.asMap().values().iterator().next()
                : json;
    }

    /** A string that holds a number counts as one, because 64-bit integers and decimals can be strings in JSON. */
    private boolean holdsFor(JsonElement json) {
        String text = json.isJsonPrimitive() ? json.getAsString() : json.toString();
        BigDecimal found = number == null ? null : number(text);
        int order = found == null ? text.compareTo(operand) : found.compareTo(number);
        boolean isOrdered = json.isJsonPrimitive() && (number == null || found != null);
        boolean isEqual = order == 0 && !(isQuoted && json.isJsonNull());
        return switch (operator) {
            case "~" -> !json.isJsonNull() && text.contains(operand);
            case "!=" -> !isEqual;
            case "<" -> isOrdered && order < 0;
            case "<=" -> isOrdered && order <= 0;
            case ">" -> isOrdered && order > 0;
            case ">=" -> isOrdered && order >= 0;
            default -> isEqual;
        };
    }

    private static @Nullable BigDecimal number(String text) {
        return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
    }
}
