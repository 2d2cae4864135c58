package io.tidemark.cli.schema;

import com.google.gson.JsonElement;
import java.nio.ByteBuffer;

/** One type of a parsed schema, which converts between its bytes and JSON. The bytes have no registry's prefix. Thread-safe. */
public interface Schema {
    /** Such as {@code shop.Order}; empty if the type has no name. */
    String name();

    /** Reads all remaining bytes, and leaves the buffer's position alone. {@link #encode} accepts the result, unless it breaks a constraint of the schema. */
    JsonElement decode(ByteBuffer bytes) throws SchemaException;

    /** Refuses a value that it would have to change or shorten, such as an unknown field or a number out of range. */
    byte[] encode(JsonElement value) throws SchemaException;
}
