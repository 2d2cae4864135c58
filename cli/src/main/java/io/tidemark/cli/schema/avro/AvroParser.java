package io.tidemark.cli.schema.avro;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.StrictJson;
import java.util.List;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/** Gives Avro's parser only the attributes that decide the encoding. Like registries, it tolerates invalid names and defaults. */
final class AvroParser {
    /** The property of a field that holds its default as JSON text. Avro's own check of defaults can take exponential time. */
    static final String DEFAULT = "defaultJson";

    private final SchemaSize size = new SchemaSize();

    private AvroParser() {}

    static Schema parse(SchemaText schema, List<SchemaText> references) throws SchemaException {
        SchemaSize.check(schema, references);
        AvroParser parser = new AvroParser();
        // As the fields of one record, because Avro resolves all known types again after each document.
        JsonArray fields = new JsonArray();
        for (SchemaText text :
                Stream.concat(references.stream(), Stream.of(schema)).toList()) {
            JsonObject field = new JsonObject();
            field.addProperty("name", "schema" + fields.size());
            field.add("type", parser.reduced(StrictJson.parseSchema(text), false));
            fields.add(field);
        }
        try {
            return new Schema.Parser(NameValidator.NO_VALIDATION)
                    .parse("{\"type\":\"record\",\"name\":\"(all)\",\"fields\":" + fields + "}")
                    .getFields()
                    .get(references.size())
                    .schema();
        } catch (RuntimeException e) {
            // Avro throws many kinds, among them NullPointerException.
            throw new SchemaException("not a valid Avro schema: " + e.getMessage());
        } catch (StackOverflowError e) {
            throw new SchemaException("the schema's types are nested too deeply");
        }
    }

    private JsonElement reduced(JsonElement node, boolean isField) throws SchemaException {
        if (node instanceof JsonArray array) {
            JsonArray kept = new JsonArray();
            for (JsonElement item : array) {
                size.addDeclaration();
                kept.add(reduced(item, isField));
            }
            return kept;
        }
        if (node instanceof JsonObject object) {
            JsonObject kept = new JsonObject();
            for (String key : object.keySet()) {
                JsonElement value = object.get(key);
                switch (key) {
                    case "type", "name", "namespace", "fields", "items", "values", "symbols", "size" ->
                        kept.add(key, reduced(value, key.equals("fields")));
                    case "logicalType", "precision", "scale" -> {
                        // On a field they mean nothing, and Avro would log a warning for each.
                        if (!isField) {
                            kept.add(key, value);
                        }
                    }
                    case "default" -> kept.addProperty(DEFAULT, value.toString());
                    default -> {}
                }
            }
            return kept;
        }
        SchemaSize.checkName(Scalars.isString(node) ? node.getAsString().length() : 0);
        return node;
    }
}
