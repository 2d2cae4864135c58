package io.tidemark.cli.schema.avro;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/** Reads one Avro value as JSON. */
final class AvroReader {
    private final Walk walk = new Walk();
    private final ByteArrayInputStream input;
    private final BinaryDecoder decoder;

    AvroReader(byte[] bytes) {
        input = new ByteArrayInputStream(bytes);
        decoder = DecoderFactory.get().directBinaryDecoder(input, null);
    }

    JsonElement readAll(Schema type) throws SchemaException {
        try {
            JsonElement value = read(type);
            if (input.available() > 0) {
                throw walk.refuse("bytes are left after the value: " + input.available());
            }
            return value;
        } catch (EOFException e) {
            throw walk.refuse("the bytes end too early");
        } catch (IOException e) {
            throw walk.refuse("a number is malformed");
        }
    }

    private JsonElement read(Schema type) throws IOException, SchemaException {
        return switch (type.getType()) {
            case NULL -> JsonNull.INSTANCE;
            case BOOLEAN -> new JsonPrimitive(within(bytes(1)[0], 0, 1, "a boolean") == 1);
            case INT ->
                Times.toJson(type, within(decoder.readLong(), Integer.MIN_VALUE, Integer.MAX_VALUE, "an int"), walk);
            case LONG -> Times.toJson(type, decoder.readLong(), walk);
            case FLOAT -> Scalars.ofFloating(decoder.readFloat());
            case DOUBLE -> Scalars.ofFloating(decoder.readDouble());
            case STRING -> new JsonPrimitive(string());
            case BYTES -> Binaries.toJson(type, bytes(decoder.readLong()), walk);
            case FIXED -> Binaries.toJson(type, bytes(type.getFixedSize()), walk);
            case ENUM -> {
                String symbol = oneOf(type.getEnumSymbols(), "a symbol of the enum");
                walk.addSize(symbol.length());
                yield new JsonPrimitive(symbol);
            }
            case RECORD -> {
                JsonObject object = new JsonObject();
                for (Schema.Field field : type.getFields()) {
                    readMember(object, field.name(), field.schema());
                }
                yield object;
            }
            case ARRAY -> blocks(new JsonArray(), type.getElementType());
            case MAP -> blocks(new JsonObject(), type.getValueType());
            case UNION -> union(type);
        };
    }

    private void readMember(JsonObject object, String name, Schema type) throws IOException, SchemaException {
        walk.enter(name);
        if (object.asMap().put(name, read(type)) != null) {
            throw walk.refuse("occurs twice");
        }
        walk.leave();
    }

    private JsonElement blocks(JsonElement items, Schema itemType) throws IOException, SchemaException {
        for (long count = decoder.readLong(); count != 0; count = decoder.readLong()) {
            if (count < -Limits.MAX_ELEMENTS || count > Limits.MAX_ELEMENTS) {
                throw walk.refuse("claims more than " + Limits.MAX_ELEMENTS + " items");
            }
            long size = count < 0 ? decoder.readLong() : 0;
            long before = input.available();
            for (long i = 0; i < Math.abs(count); i++) {
                if (items instanceof JsonArray array) {
                    walk.enter(array.size());
                    array.add(read(itemType));
                    walk.leave();
                } else {
                    readMember(items.getAsJsonObject(), string(), itemType);
                }
            }
            if (count < 0 && before - input.available() != size) {
                throw walk.refuse("a block does not have the " + size + " bytes that it claims");
            }
        }
        return items;
    }

    private JsonElement union(Schema union) throws IOException, SchemaException {
        Schema branch = oneOf(union.getTypes(), "a branch of the union");
        JsonObject wrapper = new JsonObject();
        boolean isObject = branch.getType() == Schema.Type.RECORD || branch.getType() == Schema.Type.MAP;
        if (isObject && Unions.candidates(union, wrapper, true, walk).size() > 1) {
            // Decided first, so that the wrapper counts as a level of what it holds.
            readMember(wrapper, branch.getFullName(), branch);
            return wrapper;
        }
        JsonElement value = read(branch);
        if (Unions.namedBy(union, value) == null
                && Unions.candidates(union, value, true, walk).size() == 1) {
            return value;
        }
        walk.enter(branch.getFullName());
        wrapper.add(branch.getFullName(), value);
        walk.leave();
        return wrapper;
    }

    private <T> T oneOf(List<T> choices, String what) throws IOException, SchemaException {
        return choices.get(within(decoder.readLong(), 0, choices.size() - 1, what));
    }

    private int within(long number, int min, int max, String what) throws SchemaException {
        if (number < min || number > max) {
            throw walk.refuse(number + " is not " + what);
        }
        return (int) number;
    }

    private String string() throws IOException, SchemaException {
        return Scalars.utf8(bytes(decoder.readLong()), walk);
    }

    private byte[] bytes(long length) throws IOException, SchemaException {
        if (length < 0 || length > input.available()) {
            throw walk.refuse("claims " + length + " bytes, with " + input.available() + " left");
        }
        return input.readNBytes((int) length);
    }
}
