package io.tidemark.cli.schema.json;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.regex.RegularExpression;
import io.tidemark.cli.schema.Limits;
import io.tidemark.mirror.BoundedPatterns;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Counts the validator's work, keyword by keyword, and ends it at the limit. Not thread-safe. */
final class Meter {
    private static final int STEPS_PER_KEYWORD = 20;
    private static final int MAX_SCHEMA_DEPTH = 5 * Limits.MAX_DEPTH;
    private static final Set<String> COMPARE_VALUES = Set.of("const", "enum", "uniqueItems");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");
    private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[msU]*+i");

    private final Map<String, RegularExpression> patterns = new HashMap<>();
    private long compiling;
    private long steps;
    private @Nullable NodePath field;

    void startValue() {
        steps = 0;
        field = null;
    }

    /** The field that was checked last. */
    @Nullable
    NodePath field() {
        return field;
    }

    void add(long count) {
        steps += count;
        requireWithinLimit(steps);
    }

    /** What is compiled stays in memory, so this count is never reset. */
    void addCompiling(long count) {
        compiling += count;
        requireWithinLimit(compiling);
    }

    RegularExpression pattern(String source) {
        return patterns.computeIfAbsent(source, this::compile);
    }

    KeywordValidator counted(KeywordValidator validator, JsonNode argument) {
        return new Counted(validator, argument);
    }

    /** Before the library builds a keyword's validator. */
    void addKeyword(String keyword, JsonNode argument) {
        addCompiling(5 * STEPS_PER_KEYWORD);
        if (keyword.equals("enum")) {
            addHashing(argument);
        } else if (keyword.equals("pattern")) {
            // The library would log a pattern that fails to compile.
            pattern(argument.asString(""));
        }
    }

    private RegularExpression compile(String source) {
        if (IGNORE_CASE.matcher(source).find()) {
            // JSON Schema has no such flag, and RE2/J folds ranges one character at a time.
            throw new Unusable("the pattern has the flag i: " + source);
        }
        addCompiling(200L * source.length());
        String inRe2 = ESCAPE.matcher(source).replaceAll(escape -> escape.group(1) == null ? "$0" : "\\\\x{$1}");
        com.google.re2j.Pattern pattern;
        try {
            pattern = BoundedPatterns.compile(inRe2);
        } catch (IllegalArgumentException e) {
            throw new Unusable(e.getMessage() + ": " + source);
        }
        addCompiling(20L * pattern.programSize());
        return text -> {
            add(STEPS_PER_KEYWORD + (text.length() + 1L) * pattern.programSize());
            return pattern.matcher(text).find();
        };
    }

    /** A hash set compares an item with all others of the same hash. */
    private void addHashing(JsonNode items) {
        Map<Integer, Integer> seen = new HashMap<>();
        for (JsonNode item : items) {
            add(deepWeight(item) * seen.merge(item.hashCode(), 1, Integer::sum));
        }
    }

    private static long weight(JsonNode node) {
        if (node.isNumber()) {
            BigDecimal number = node.decimalValue();
            long digits = number.precision() + Math.abs((long) number.scale());
            return digits * digits / 16;
        }
        long characters = node.isString() ? node.stringValue().length() : 0;
        for (Map.Entry<String, JsonNode> property : node.properties()) {
            characters += property.getKey().length();
        }
        return characters / 8 + 2L * node.size();
    }

    private static long deepWeight(JsonNode node) {
        long sum = 4 + weight(node);
        for (JsonNode child : node) {
            sum += deepWeight(child);
        }
        return sum;
    }

    private static void requireWithinLimit(long count) {
        if (count > Limits.MAX_STEPS) {
            throw new Unusable("too complex: it takes more than " + Limits.MAX_STEPS + " steps");
        }
    }

    private final class Counted implements KeywordValidator {
        private final KeywordValidator validator;
        private final boolean compares;
        private final long ownSteps;

        Counted(KeywordValidator validator, JsonNode argument) {
            this.validator = validator;
            String keyword = validator.getKeyword();
            compares = COMPARE_VALUES.contains(keyword);
            boolean readsAll = keyword.equals("const") || keyword.equals("required") || keyword.startsWith("dependen");
            ownSteps = STEPS_PER_KEYWORD + (readsAll ? deepWeight(argument) : weight(argument));
        }

        @Override
        public void validate(ExecutionContext context, JsonNode node, JsonNode root, NodePath location) {
            field = location;
            long depth = context.getEvaluationSchema().size();
            if (depth > MAX_SCHEMA_DEPTH) {
                throw new Unusable("the schema refers to itself without end, or is nested too deeply");
            }
            add(ownSteps + (compares ? deepWeight(node) : weight(node)));
            if (context.isUnevaluatedItemsPresent() || context.isUnevaluatedPropertiesPresent()) {
                // The library then compares the paths of all earlier results for this field.
                add(depth
                        * context.getAnnotations()
                                .asMap()
                                .getOrDefault(location, List.of())
                                .size());
            }
            if (getKeyword().equals("uniqueItems")) {
                addHashing(node);
            } else if (getKeyword().equals("format")) {
                // A parser that fails fills a stack trace.
                add(30 * (depth + weight(node)));
            }
            // For multipleOf the library would round an integer to a double.
            boolean needsDecimal = node.isIntegralNumber() && getKeyword().equals("multipleOf");
            JsonNode exact = needsDecimal ? JsonNodeFactory.instance.numberNode(node.decimalValue()) : node;
            validator.validate(context, exact, root, location);
        }

        @Override
        public String getKeyword() {
            return validator.getKeyword();
        }

        @Override
        public SchemaLocation getSchemaLocation() {
            return validator.getSchemaLocation();
        }
    }
}
