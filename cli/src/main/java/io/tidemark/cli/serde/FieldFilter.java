package io.tidemark.cli.serde;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A condition on a field of a key or value, such as {@code customer.id=42}. A record without the field never matches. Thread-safe. */
public final class FieldFilter {
    private static final Pattern STEP =
            Pattern.compile("(?:^|(?<!^)\\.)(?:\"([^\"]*+)\"|([^\\s.\\[\\]\"=!~<>]++))|\\[(\\d{1,9})]");
    private static final Pattern COMPARISON = Pattern.compile("(?s)\\s*+(==|!=|<=|>=|[=~<>])(?![=~>])\\s*+(.*)");

    /** The second is JSONPath's. */
    private static final Set<String> WHOLE_VALUE = Set.of(Part.VALUE.word(), "$");

    private static final Set<String> WRAPPERS = Set.of("int", "long", "float", "double", "string", "bytes");

    private final Part part;
    private final List<Step> path;
    private final String field;
    private final Comparison comparison;

    /** A field, or an item of an array if there is no name. */
    private record Step(@Nullable String name, int index) {}

    private FieldFilter(Part part, List<Step> path, String field, Comparison comparison) {
        this.part = part;
        this.path = path;
        this.field = field;
        this.comparison = comparison;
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
            } else if (!WHOLE_VALUE.contains(step.group())) {
                path.add(new Step(step.group(1) == null ? step.group(2) : step.group(1), 0));
            }
            at = step.end();
        }
        Matcher comparison = COMPARISON.matcher(text.substring(at));
        if (at == 0 || !comparison.matches()) {
            throw new IllegalArgumentException(
                    "a filter is a field, one of = != ~ < <= > >=, and a value, such as customer.id=42");
        }
        return new FieldFilter(
                part, path, text.substring(0, at), new Comparison(comparison.group(1), comparison.group(2)));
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

    /** As it was typed. */
    public String field() {
        return field;
    }

    public boolean findsFieldIn(DecodedRecord record) {
        return hasField(record, value -> true);
    }

    public boolean matches(DecodedRecord record) {
        return hasField(record, comparison::holdsFor);
    }

    /** Plain text counts as one string. */
    private boolean hasField(DecodedRecord record, Predicate<JsonElement> test) {
        JsonElement json = record.json(part);
        if (json == null && record.get(part) instanceof Decoded.Raw && !record.isTooLarge(part)) {
            String text = record.text(part);
            json = text == null ? JsonNull.INSTANCE : new JsonPrimitive(text);
        }
        return json != null && matchesFrom(json, 0, test);
    }

    private boolean matchesFrom(JsonElement json, int depth, Predicate<JsonElement> test) {
        Step step = depth < path.size() ? path.get(depth) : null;
        if (json instanceof JsonArray items) {
            return (step != null && step.name() == null)
                    ? step.index() < items.size() && matchesFrom(items.get(step.index()), depth + 1, test)
                    : items.asList().stream().anyMatch(item -> matchesFrom(item, depth, test));
        } else if (step == null) {
            return test.test(unwrapped(json));
        }
        JsonElement member = step.name() != null && json instanceof JsonObject object ? object.get(step.name()) : null;
        return member != null && matchesFrom(member, depth + 1, test);
    }

    /** An Avro union can wrap a value in the name of its type. */
    private static JsonElement unwrapped(JsonElement json) {
        return json instanceof JsonObject object && object.size() == 1 && WRAPPERS.containsAll(object.keySet())
                ? object.asMap().values().iterator().next()
                : json;
    }
}
