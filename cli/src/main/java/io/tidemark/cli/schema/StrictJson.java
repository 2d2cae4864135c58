package io.tidemark.cli.schema;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** Reads one JSON value within the {@link Limits}. Numbers keep their digits, and a key may not occur twice. */
public final class StrictJson {
    private static final JsonFactory PLAIN = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();
    private static final JsonFactory COMMENTED =
            PLAIN.rebuild().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    /** Where Jackson's messages start to address programmers. */
    private static final Pattern ADVICE =
            Pattern.compile(": enable `| \\((start marker|for \\w+ starting|not recognized|consider)|, from `");

    private final JsonParser parser;
    private final Walk walk = new Walk();

    private StrictJson(JsonParser parser) {
        this.parser = parser;
    }

    /** An error names the line only if the text has several, since a caller that reads lines has its own count. */
    public static JsonElement parse(String text) throws SchemaException {
        return read(PLAIN, text, text.indexOf('\n') >= 0 ? "line " : "");
    }

    /** Allows comments, as Avro's parser does. An error names the schema and the line. */
    public static JsonElement parseSchema(SchemaText schema) throws SchemaException {
        return read(COMMENTED, schema.text(), schema.name().isEmpty() ? "line " : schema.name() + ", line ");
    }

    private static JsonElement read(JsonFactory factory, String text, String lineLabel) throws SchemaException {
        new Walk().addSize(text.length());
        String content = text.startsWith("\uFEFF") ? text.substring(1) : text;
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), content)) {
            try {
                return new StrictJson(parser).document();
            } catch (SchemaException e) {
                TokenStreamLocation at = parser.currentLocation();
                String line = lineLabel.isEmpty() ? "" : lineLabel + at.getLineNr() + ", ";
                throw new SchemaException(line + "column " + at.getColumnNr() + ": " + e.getMessage());
            }
        }
    }

    private JsonElement document() throws SchemaException {
        try {
            if (parser.nextToken() == null) {
                throw walk.refuse("not valid JSON: the text is empty");
            }
            JsonElement value = value();
            if (parser.nextToken() != null) {
                throw walk.refuse("not valid JSON: more text follows the value");
            }
            return value;
        } catch (JacksonException e) {
            throw walk.refuse("not valid JSON: " + ADVICE.split(e.getOriginalMessage(), 2)[0]);
        }
    }

    private JsonElement value() throws SchemaException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> array();
            case VALUE_STRING -> new JsonPrimitive(Scalars.wellFormed(parser.getString(), walk));
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Scalars.ofNumber(parser.getString(), walk);
            case VALUE_TRUE, VALUE_FALSE -> new JsonPrimitive(parser.getBooleanValue());
            case VALUE_NULL -> JsonNull.INSTANCE;
            default -> throw walk.refuse("not valid JSON: a value is missing");
        };
    }

    private JsonObject object() throws SchemaException {
        JsonObject object = new JsonObject();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = Scalars.wellFormed(parser.currentName(), walk);
            walk.enter(key);
            if (object.has(key)) {
                throw walk.refuse("occurs twice");
            }
            parser.nextToken();
            object.add(key, value());
            walk.leave();
        }
        return object;
    }

    private JsonArray array() throws SchemaException {
        JsonArray array = new JsonArray();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            walk.enter(array.size());
            array.add(value());
            walk.leave();
        }
        return array;
    }
}
