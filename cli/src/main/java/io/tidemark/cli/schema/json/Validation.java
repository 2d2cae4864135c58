package io.tidemark.cli.schema.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.resource.SchemaLoader;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Checks values against one schema. Not thread-safe. */
final class Validation {
    private static final int STEPS_PER_ERROR = 100;
    private static final ObjectMapper EXACT = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private final Meter meter = new Meter();
    private final Drafts drafts = new Drafts(meter);
    private final Schema schema;

    Validation(Document root, List<Document> references) throws SchemaException {
        String draft = draftOf(root, Drafts.DEFAULT);
        try {
            // The library ignores a keyword of the wrong type, such as "required": "id". This registry reads only its
            // own copies of the drafts.
            SchemaRegistry standards = registry(draft, SchemaLoader.getDefault(), false);
            for (Document document :
                    Stream.concat(references.stream(), Stream.of(root)).toList()) {
                String id = drafts.named(draftOf(document, draft)).getId();
                validate(standards.getSchema(SchemaLocation.of(id)), document.json());
            }
            schema = registry(draft, new GivenSchemas(root, references, meter), true)
                    .getSchema(SchemaLocation.of(GivenSchemas.BASE + "-"), tree(root.json(), new Walk()));
        } catch (SchemaException | RuntimeException | StackOverflowError e) {
            throw new SchemaException("not a usable JSON Schema: " + reason(e));
        }
    }

    void check(JsonElement value) throws SchemaException {
        meter.startValue();
        try {
            validate(schema, value);
        } catch (RuntimeException | StackOverflowError e) {
            throw SchemaException.at(Walk.pathOf(partsOf(meter.field())), "cannot be checked: " + reason(e));
        }
    }

    private SchemaRegistry registry(String draft, SchemaLoader loader, boolean checksFormats) {
        return SchemaRegistry.builder()
                .defaultDialectId(draft)
                .dialectRegistry((id, registry) -> drafts.named(id))
                .schemaLoader(loader)
                .nodeReader(reader -> reader.jsonMapper(EXACT))
                .schemaRegistryConfig(SchemaRegistryConfig.builder()
                        .regularExpressionFactory(meter::pattern)
                        .formatAssertionsEnabled(checksFormats)
                        .preloadSchema(false)
                        .locale(Locale.ENGLISH)
                        .build())
                .build();
    }

    private void validate(Schema against, JsonElement value) throws SchemaException {
        ExecutionContext context =
                new ExecutionContext(against.createExecutionContext().getExecutionConfig()) {
                    @Override
                    public void addError(com.networknt.schema.Error error) {
                        meter.add(STEPS_PER_ERROR);
                        super.addError(error);
                    }
                };
        against.validate(context, tree(value, new Walk()));
        // Of the alternatives that failed, the one that got furthest is most likely the one that was meant.
        var deepest = context.getErrors().stream()
                .max(Comparator.comparingInt(error -> fieldOf(error).size()));
        if (deepest.isPresent()) {
            throw SchemaException.at(
                    Walk.pathOf(fieldOf(deepest.get())), deepest.get().getMessage());
        }
    }

    private static Deque<Object> fieldOf(com.networknt.schema.Error error) {
        Deque<Object> parts = partsOf(error.getInstanceLocation());
        if (error.getProperty() != null) {
            parts.addLast(error.getProperty());
        }
        return parts;
    }

    private static Deque<Object> partsOf(@Nullable NodePath path) {
        Deque<Object> parts = new ArrayDeque<>();
        for (NodePath at = path; at != null && at.getParent() != null; at = at.getParent()) {
            parts.addFirst(at.getElement(-1));
        }
        return parts;
    }

    private static JsonNode tree(JsonElement value, Walk walk) throws SchemaException {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        if (value instanceof JsonObject object) {
            ObjectNode node = nodes.objectNode();
            for (String key : object.keySet()) {
                walk.enter(key);
                node.set(Scalars.wellFormed(key, walk), tree(object.get(key), walk));
                walk.leave();
            }
            return node;
        }
        if (value instanceof JsonArray array) {
            ArrayNode node = nodes.arrayNode();
            for (JsonElement item : array) {
                walk.enter(node.size());
                node.add(tree(item, walk));
                walk.leave();
            }
            return node;
        }
        if (Scalars.isNumber(value)) {
            // Jackson's numbers are equal only if their classes are, so each value gets the class that its parser would
            // choose.
            BigDecimal number = Scalars.decimal(value.getAsString(), walk);
            BigInteger whole = number.toBigInteger();
            if (new BigDecimal(whole).compareTo(number) != 0) {
                return nodes.numberNode(number);
            }
            return whole.bitLength() < Integer.SIZE
                    ? nodes.numberNode(whole.intValue())
                    : whole.bitLength() < Long.SIZE ? nodes.numberNode(whole.longValue()) : nodes.numberNode(whole);
        }
        if (Scalars.isString(value)) {
            return nodes.stringNode(Scalars.string(value, walk));
        }
        return value.isJsonNull() ? nodes.nullNode() : nodes.booleanNode(value.getAsBoolean());
    }

    private static String draftOf(Document document, String otherwise) {
        return document.attribute("$schema").isEmpty() ? otherwise : document.attribute("$schema");
    }

    /**
     * The library wraps what our hooks throw.
     *
     * @throws IllegalStateException if the failure is a bug of ours, which must not be blamed on the schema or the value
     */
    private static String reason(Throwable failure) {
        if (failure instanceof com.networknt.schema.SchemaException && failure.getCause() != null) {
            return reason(failure.getCause());
        }
        if (failure instanceof RuntimeException && !(failure instanceof Unusable) && isOurs(failure)) {
            throw new IllegalStateException("internal error in the JSON Schema check: " + failure, failure);
        }
        return failure instanceof StackOverflowError ? "it is nested too deeply" : String.valueOf(failure.getMessage());
    }

    /** The library fails in many ways on a bad schema, and it calls our hooks, so only the innermost caller tells whose failure it is. */
    private static boolean isOurs(Throwable failure) {
        return Stream.of(failure.getStackTrace())
                .map(StackTraceElement::getClassName)
                .takeWhile(name -> !name.startsWith("com.networknt."))
                .anyMatch(name -> name.startsWith("io.tidemark."));
    }
}
