package io.tidemark.cli.schema.avro;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.Walk;
import java.nio.ByteBuffer;
import java.util.List;

/** An Avro schema. docs/schema-formats.md describes its JSON. */
public final class AvroSchema implements Schema {
    private final org.apache.avro.Schema type;

    private AvroSchema(org.apache.avro.Schema type) {
        this.type = type;
    }

    public static AvroSchema parse(SchemaText schema, List<SchemaText> references) throws SchemaException {
        return new AvroSchema(AvroParser.parse(schema, references));
    }

    /** Also with a logical type or other attributes. */
    public boolean isBytes() {
        return type.getType() == org.apache.avro.Schema.Type.BYTES;
    }

    @Override
    public String name() {
        return switch (type.getType()) {
            case RECORD, ENUM, FIXED -> type.getFullName();
            default -> "";
        };
    }

    @Override
    public JsonElement decode(ByteBuffer bytes) throws SchemaException {
        return new AvroReader(Walk.bytesOf(bytes)).readAll(type);
    }

    @Override
    public byte[] encode(JsonElement value) throws SchemaException {
        return new AvroWriter().writeAll(type, value);
    }
}
