package io.tidemark.cli.serde;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** An Avro schema that is only {@code bytes}, as Confluent's serializers write it: without Avro's length. */
record UnsizedBytes(Schema avro) implements Schema {
    @Override
    public String name() {
        return avro.name();
    }

    @Override
    public JsonElement decode(ByteBuffer bytes) throws SchemaException {
        ByteBuffer sized = ByteBuffer.allocate(ZigZag.MAX_BYTES + bytes.remaining());
        ZigZag.write(sized, bytes.remaining());
        return avro.decode(sized.put(bytes.duplicate()).flip());
    }

    @Override
    public byte[] encode(JsonElement value) throws SchemaException {
        byte[] sized = avro.encode(value);
        return Arrays.copyOfRange(sized, sized.length - (int) ZigZag.read(ByteBuffer.wrap(sized)), sized.length);
    }
}
