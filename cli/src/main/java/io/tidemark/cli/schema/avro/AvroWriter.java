package io.tidemark.cli.schema.avro;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.schema.Walk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;

/** Writes one JSON value as Avro. */
final class AvroWriter {
    private static final int MAX_LISTED = 10;
    private static final int STEPS_PER_DEFAULT_CHARACTER = 20;

    private final Walk walk = new Walk();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(output, null);
    private final Map<String, JsonElement> defaults = new HashMap<>();

    /** A default ignores logical types, and means the first branch of a union that takes it. */
    private boolean inDefault;

    byte[] writeAll(Schema type, JsonElement value) throws SchemaException {
        try {
            write(type, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (SchemaException e) {
            throw inDefault ? new SchemaException(e.getMessage() + " (in the schema's default)") : e;
        }
        new Walk().addSize(output.size());
        return output.toByteArray();
    }

    private void write(Schema type, JsonElement value) throws IOException, SchemaException {
        switch (type.getType()) {
            case NULL -> {
                if (!value.isJsonNull()) {
                    throw walk.expected("null", value);
                }
            }
            case BOOLEAN -> encoder.writeBoolean(Scalars.bool(value, walk));
            case INT -> encoder.writeLong(Scalars.integer(Times.toNumber(type, value, walk), 32, true, walk));
            case LONG -> encoder.writeLong(Scalars.integer(Times.toNumber(type, value, walk), 64, true, walk));
            case FLOAT -> encoder.writeFloat((float) Scalars.floating(value, true, walk));
            case DOUBLE -> encoder.writeDouble(Scalars.floating(value, false, walk));
            case STRING -> {
                boolean isUuid = !inDefault && Logical.of(type) == Logical.UUID;
                encoder.writeString(isUuid ? Binaries.uuid(value, walk) : Scalars.string(value, walk));
            }
            case BYTES -> encoder.writeBytes(bytes(type, value));
            case FIXED -> encoder.writeFixed(bytes(type, value));
            case ENUM -> {
                if (!Scalars.isString(value) || !type.hasEnumSymbol(value.getAsString())) {
                    throw walk.expected(listed(type.getEnumSymbols()), value);
                }
                encoder.writeEnum(type.getEnumOrdinal(value.getAsString()));
            }
            case RECORD -> writeRecord(type, walk.object(value));
            case ARRAY -> writeArray(type.getElementType(), walk.array(value));
            case MAP -> writeMap(type.getValueType(), walk.object(value));
            case UNION -> writeUnion(type, value);
        }
    }

    private byte[] bytes(Schema type, JsonElement value) throws SchemaException {
        byte[] bytes = inDefault ? Binaries.plain(value, walk) : Binaries.toBytes(type, value, walk);
        if (type.getType() == Schema.Type.FIXED && bytes.length != type.getFixedSize()) {
            throw walk.refuse("expected " + type.getFixedSize() + " bytes, found " + bytes.length);
        }
        return bytes;
    }

    private void writeRecord(Schema type, JsonObject object) throws IOException, SchemaException {
        for (String name : object.keySet()) {
            if (type.getField(name) == null) {
                walk.enter(name);
                throw walk.refuse(type.getFullName() + " has no such field");
            }
        }
        for (Schema.Field field : type.getFields()) {
            walk.enter(field.name());
            if (object.has(field.name())) {
                write(field.schema(), object.get(field.name()));
            } else {
                writeDefault(field);
            }
            walk.leave();
        }
    }

    private void writeDefault(Schema.Field field) throws IOException, SchemaException {
        String text = field.getProp(AvroParser.DEFAULT);
        if (text == null) {
            throw walk.refuse("is missing, and has no default");
        }
        JsonElement value = defaults.get(text);
        if (value == null) {
            walk.addSteps((long) STEPS_PER_DEFAULT_CHARACTER * text.length());
            value = StrictJson.parse(text);
            defaults.put(text, value);
        }
        boolean before = inDefault;
        inDefault = true;
        write(field.schema(), value);
        inDefault = before;
    }

    private void writeArray(Schema itemType, JsonArray array) throws IOException, SchemaException {
        encoder.writeArrayStart();
        encoder.setItemCount(array.size());
        for (int i = 0; i < array.size(); i++) {
            walk.enter(i);
            encoder.startItem();
            write(itemType, array.get(i));
            walk.leave();
        }
        encoder.writeArrayEnd();
    }

    private void writeMap(Schema valueType, JsonObject object) throws IOException, SchemaException {
        encoder.writeMapStart();
        encoder.setItemCount(object.size());
        for (Map.Entry<String, JsonElement> entry : object.entrySet()) {
            walk.enter(entry.getKey());
            encoder.startItem();
            encoder.writeString(Scalars.wellFormed(entry.getKey(), walk));
            write(valueType, entry.getValue());
            walk.leave();
        }
        encoder.writeMapEnd();
    }

    private void writeUnion(Schema union, JsonElement value) throws IOException, SchemaException {
        Schema named = inDefault ? null : Unions.namedBy(union, value);
        if (named != null) {
            walk.enter(named.getFullName());
            writeBranch(union, named, value.getAsJsonObject().get(named.getFullName()));
            walk.leave();
            return;
        }
        List<Schema> branches = Unions.candidates(union, value, !inDefault, walk);
        if (branches.isEmpty()) {
            // The one branch of an optional value gives the better message.
            branches =
                    union.getTypes().stream().filter(type -> !type.isNullable()).toList();
            if (branches.size() != 1) {
                throw walk.expected(names(union.getTypes()), value);
            }
        }
        if (branches.size() > 1 && !inDefault) {
            throw walk.refuse("could be " + names(branches) + "; name one, as in {\""
                    + branches.getFirst().getFullName() + "\": ...}");
        }
        writeBranch(union, branches.getFirst(), value);
    }

    private void writeBranch(Schema union, Schema branch, JsonElement value) throws IOException, SchemaException {
        encoder.writeIndex(union.getIndexNamed(branch.getFullName()));
        write(branch, value);
    }

    private static String names(List<Schema> types) {
        return listed(types.stream().map(Schema::getFullName).toList());
    }

    private static String listed(List<String> names) {
        return names.stream()
                .limit(MAX_LISTED)
                .collect(Collectors.joining(" or ", "", names.size() > MAX_LISTED ? " or ..." : ""));
    }
}
