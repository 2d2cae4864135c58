package io.tidemark.cli.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.schema.Walk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JSON Schema. Decoding only parses, so it works even with a schema that the validator cannot use. */
public final class JsonSchema implements Schema {
    private final Document root;
    private final List<Document> references;
    private @Nullable Validation validation;

    private JsonSchema(Document root, List<Document> references) {
        this.root = root;
        this.references = references;
    }

    public static Schema parse(SchemaText schema, List<SchemaText> references) throws SchemaException {
        SchemaSize.check(schema, references);
        SchemaSize size = new SchemaSize();
        Walk paths = new Walk();
        List<Document> documents = new ArrayList<>();
        for (SchemaText reference : references) {
            documents.add(new Document(reference, size, paths));
        }
        return new JsonSchema(new Document(schema, size, paths), documents);
    }

    /** The other documents that its {@code $ref}s name, resolved against its own name and without fragments. */
    public static List<String> references(SchemaText schema) throws SchemaException {
        SchemaSize.check(schema, List.of());
        return new Document(schema, new SchemaSize(), new Walk()).targets();
    }

    @Override
    public String name() {
        String title = root.attribute("title");
        return title.length() <= Limits.MAX_NAME_LENGTH ? title : "";
    }

    @Override
    public JsonElement decode(ByteBuffer bytes) throws SchemaException {
        return StrictJson.parse(Scalars.utf8(Walk.bytesOf(bytes), new Walk()));
    }

    @Override
    public synchronized byte[] encode(JsonElement value) throws SchemaException {
        if (validation == null) {
            validation = new Validation(root, references);
        }
        validation.check(value);
        byte[] bytes = value.toString().getBytes(UTF_8);
        new Walk().addSize(bytes.length);
        return bytes;
    }
}
