package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.schema.Walk;
import io.tidemark.cli.support.Output;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Numbers and UUIDs as Kafka's serializers write them: big-endian, and a UUID as text. */
enum SimpleType {
    INT16(Short.BYTES),
    INT32(Integer.BYTES),
    INT64(Long.BYTES),
    FLOAT32(Float.BYTES),
    FLOAT64(Double.BYTES),
    UUID(36),
    UUID_BYTES(16);

    private final int sizeBytes;

    SimpleType(int sizeBytes) {
        this.sizeBytes = sizeBytes;
    }

    static Optional<SimpleType> named(String word) {
        return Stream.of(values()).filter(type -> type.word().equals(word)).findFirst();
    }

    static List<String> words() {
        return Stream.of(values()).map(SimpleType::word).toList();
    }

    String word() {
        return Output.word(this);
    }

    JsonElement decode(ByteBuffer stored) throws SchemaException {
        if (stored.remaining() != sizeBytes) {
            throw new SchemaException(word() + " has " + sizeBytes + " bytes, not " + stored.remaining());
        }
        ByteBuffer bytes = stored.slice();
        return switch (this) {
            case INT16 -> new JsonPrimitive(bytes.getShort());
            case INT32 -> new JsonPrimitive(bytes.getInt());
            case INT64 -> new JsonPrimitive(bytes.getLong());
            case FLOAT32 -> Scalars.ofFloating(bytes.getFloat());
            case FLOAT64 -> Scalars.ofFloating(bytes.getDouble());
            case UUID -> new JsonPrimitive(uuid(UTF_8.decode(bytes).toString()));
            case UUID_BYTES -> new JsonPrimitive(new UUID(bytes.getLong(), bytes.getLong()).toString());
        };
    }

    /** Takes JSON; a UUID needs no quotes. */
    byte[] encode(String text) throws SchemaException {
        boolean isBareUuid = (this == UUID || this == UUID_BYTES) && !text.contains("\"");
        JsonElement json = isBareUuid ? new JsonPrimitive(text.strip()) : StrictJson.parse(text);
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        Walk walk = new Walk();
        return switch (this) {
            case INT16 ->
                bytes.putShort((short) Scalars.integer(json, Short.SIZE, true, walk))
                        .array();
            case INT32 ->
                bytes.putInt((int) Scalars.integer(json, Integer.SIZE, true, walk))
                        .array();
            case INT64 ->
                bytes.putLong(Scalars.integer(json, Long.SIZE, true, walk)).array();
            case FLOAT32 ->
                bytes.putFloat((float) Scalars.floating(json, true, walk)).array();
            case FLOAT64 -> bytes.putDouble(Scalars.floating(json, false, walk)).array();
            // Kafka's serializer writes lower case, and a key's bytes choose its partition.
            case UUID ->
                uuid(Scalars.string(json, walk)).toLowerCase(Locale.ROOT).getBytes(UTF_8);
            case UUID_BYTES ->
                HexFormat.of().parseHex(uuid(Scalars.string(json, walk)).replace("-", ""));
        };
    }

    private static String uuid(String text) throws SchemaException {
        if (!Scalars.isUuid(text)) {
            throw new SchemaException("expected a UUID: groups of 8, 4, 4, 4 and 12 hex digits");
        }
        return text;
    }
}
