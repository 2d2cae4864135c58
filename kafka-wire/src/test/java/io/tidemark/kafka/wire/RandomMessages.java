package io.tidemark.kafka.wire;

import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Draws Kafka's messages from its schemas, and our responses from their records' components. */
final class RandomMessages {
    private static final int[] CODE_POINTS = "abcXYZ019._- \0é潮🌊".codePoints().toArray();

    private final Random random;

    RandomMessages(Random random) {
        this.random = random;
    }

    ApiMessage request(Api<?, ?> api, int version) {
        return fill(Frames.type(api).newRequest(), Frames.type(api).requestSchemas()[version], version);
    }

    ApiMessage response(Api<?, ?> api, int version) {
        return fill(Frames.type(api).newResponse(), Frames.type(api).responseSchemas()[version], version);
    }

    private ApiMessage fill(ApiMessage message, Schema schema, int version) {
        Struct struct = struct(schema);
        ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
        struct.writeTo(bytes);
        message.read(new ByteBufferAccessor(bytes.flip()), (short) version);
        return message;
    }

    /** Fills every component, whether or not a version has it. */
    Object record(Class<?> type) throws ReflectiveOperationException {
        List<@Nullable Object> values = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            // Not a field of the protocol: it leaves a gap in the frame.
            values.add(component.getName().equals("fileBytes") ? (Object) 0 : ours(component.getAnnotatedType()));
            types.add(component.getType());
        }
        return type.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
    }

    private @Nullable Object ours(AnnotatedType type) throws ReflectiveOperationException {
        if (type.isAnnotationPresent(Nullable.class) && random.nextInt(4) == 0) {
            return null;
        }
        if (type instanceof AnnotatedParameterizedType list) {
            List<@Nullable Object> elements = new ArrayList<>();
            for (int left = random.nextInt(4); left > 0; left--) {
                elements.add(ours(list.getAnnotatedActualTypeArguments()[0]));
            }
            return elements;
        }
        Class<?> plain = (Class<?>) type.getType();
        return switch (plain.getSimpleName()) {
            case "boolean" -> random.nextBoolean();
            case "int", "Integer" -> random.nextInt();
            case "long" -> random.nextLong();
            case "double" -> random.nextDouble();
            case "String" -> string();
            case "UUID" -> new UUID(random.nextLong(), random.nextLong());
            case "byte[]" -> bytes();
            case "ByteBuffer" -> ByteBuffer.wrap(bytes());
            case "KafkaError" -> KafkaError.values()[random.nextInt(KafkaError.values().length)];
            default -> record(plain);
        };
    }

    private Struct struct(Schema schema) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, field.def.name.equals("error_code") ? errorCode() : kafkas(field.def.type));
        }
        return struct;
    }

    /** Not UNSUPPORTED_VERSION, which changes the layout of ApiVersions. */
    private Object errorCode() {
        KafkaError error = KafkaError.values()[random.nextInt(KafkaError.values().length)];
        return (short) (error == KafkaError.UNSUPPORTED_VERSION ? 0 : error.code());
    }

    private @Nullable Object kafkas(Type type) {
        if (type instanceof TaggedFields tagged) {
            return tags(tagged);
        }
        if (type.isNullable() && random.nextInt(4) == 0) {
            return null;
        }
        if (type instanceof Schema schema) {
            return struct(schema);
        }
        if (type.isArray()) {
            return Stream.generate(() -> kafkas(type.arrayElementType().orElseThrow()))
                    .limit(random.nextInt(4))
                    .toArray();
        }
        return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> random.nextBoolean();
            case "INT8" -> (byte) random.nextInt();
            case "INT16" -> (short) random.nextInt();
            case "INT32" -> random.nextInt();
            case "INT64" -> random.nextLong();
            case "FLOAT64" -> random.nextDouble();
            case "STRING" -> string();
            case "UUID" -> new Uuid(random.nextLong(), random.nextLong());
            case "BYTES" -> ByteBuffer.wrap(bytes());
            case "RECORDS" -> MemoryRecords.readableRecords(ByteBuffer.wrap(bytes()));
            default -> throw new AssertionError("no random value for " + type);
        };
    }

    private Map<Integer, @Nullable Object> tags(TaggedFields known) {
        Map<Integer, @Nullable Object> tags = new TreeMap<>();
        new TreeMap<>(known.fields()).forEach((tag, field) -> tags.put(tag, kafkas(field.type)));
        while (random.nextInt(4) == 0) {
            int tag = 100 + random.nextInt(100);
            tags.put(tag, new RawTaggedField(tag, bytes()));
        }
        return tags;
    }

    private String string() {
        int[] text = random.ints(length(), 0, CODE_POINTS.length)
                .map(i -> CODE_POINTS[i])
                .toArray();
        return new String(text, 0, text.length);
    }

    private byte[] bytes() {
        byte[] bytes = new byte[length()];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Sometimes long enough for a varint of two bytes. */
    private int length() {
        return random.nextInt(random.nextInt(10) == 0 ? 300 : 8);
    }
}
