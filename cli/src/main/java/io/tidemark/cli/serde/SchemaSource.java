package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.avro.AvroSchema;
import io.tidemark.cli.schema.json.JsonSchema;
import io.tidemark.cli.schema.protobuf.ProtoFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A schema with all that it refers to. It is parsed at its first use, so that parsing never counts as a slow registry. Thread-safe. */
final class SchemaSource {
    private final SchemaKind kind;
    private final SchemaText root;
    private final List<SchemaText> references;
    private @Nullable Types types;
    private @Nullable String problem;

    /** @param references dependencies first */
    SchemaSource(SchemaKind kind, SchemaText root, List<SchemaText> references) {
        this.kind = kind;
        this.root = root;
        this.references = List.copyOf(references);
    }

    /** In characters. */
    int length() {
        return root.text().length()
                + references.stream()
                        .mapToInt(each -> each.name().length() + each.text().length())
                        .sum();
    }

    synchronized Types types() throws SchemaException {
        if (problem != null) {
            throw new SchemaException(problem);
        } else if (types != null) {
            return types;
        }
        try {
            Types parsed = switch (kind) {
                case AVRO -> avro(AvroSchema.parse(root, references));
                case PROTOBUF -> new Types.Messages(ProtoFile.parse(root, references));
                case JSON -> new Types.One(kind, JsonSchema.parse(root, references));
            };
            types = parsed;
            return parsed;
        } catch (SchemaException e) {
            problem = e.getMessage();
            throw e;
        }
    }

    private Types avro(AvroSchema schema) {
        return new Types.One(kind, schema, schema.isBytes() ? new UnsizedBytes(schema) : schema);
    }
}
