package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.StrictJson;
import java.nio.ByteBuffer;

/** Turns JSON into the bytes of a key or value. It calls no registry. Thread-safe. */
public final class Encoder {
    private final String format;
    private final Conversion conversion;

    private interface Conversion {
        byte[] apply(String json) throws SchemaException;
    }

    private Encoder(String format, Conversion conversion) {
        this.format = format;
        this.conversion = conversion;
    }

    static Encoder of(SimpleType type) {
        return new Encoder(type.word(), type::encode);
    }

    static Encoder bare(String format, Types.Choice type) {
        return new Encoder(format, json -> type.bare().encode(StrictJson.parse(json)));
    }

    static Encoder prefixed(String format, Types types, Types.Choice type, int id) throws SchemaException {
        byte[] prefix = Frame.prefix(id, types.indexesOf(type));
        return new Encoder(format, json -> {
            byte[] payload = type.framed().encode(StrictJson.parse(json));
            return ByteBuffer.allocate(prefix.length + payload.length)
                    .put(prefix)
                    .put(payload)
                    .array();
        });
    }

    /** For people, such as {@code int64}. */
    public String format() {
        return format;
    }

    public byte[] encode(String json) throws SchemaException {
        return conversion.apply(json);
    }
}
