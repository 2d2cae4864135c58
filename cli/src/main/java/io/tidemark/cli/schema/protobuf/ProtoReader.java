package io.tidemark.cli.schema.protobuf;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Reads one Protobuf message as JSON. */
final class ProtoReader {
    /** The key for the fields that the schema lacks, as their bytes in Base64. */
    static final String UNKNOWN = "@unknown";

    /** Read as any type of number, these give zero. */
    private static final ByteString ZEROS = ByteString.copyFrom(new byte[Long.BYTES]);

    private final Map<String, Descriptor> types;
    private final Walk walk = new Walk();

    ProtoReader(Map<String, Descriptor> types) {
        this.types = types;
    }

    JsonElement message(Descriptor type, ByteString bytes) throws SchemaException {
        try {
            return merged(type, List.of(bytes));
        } catch (IOException e) {
            throw WireFields.malformed(walk);
        }
    }

    private JsonElement merged(Descriptor type, List<ByteString> pieces) throws IOException, SchemaException {
        WireFields fields = new WireFields(type, pieces, walk);
        WellKnown form = WellKnown.of(type);
        if (form == WellKnown.ANY) {
            return any(type, fields);
        }
        JsonObject object = new JsonObject();
        for (FieldDescriptor field : type.getFields()) {
            walk.addSteps(5);
            List<ByteString> parts = fields.of(field);
            if (parts.isEmpty() && field.hasPresence() && !field.isRequired()) {
                continue;
            }
            walk.enter(field.getName());
            if (parts.isEmpty() && field.isRequired()) {
                throw walk.refuse("is required, but missing");
            }
            if (field.isMapField()) {
                object.add(field.getName(), map(field.getMessageType(), parts));
            } else {
                object.add(field.getName(), field.isRepeated() ? repeated(field, parts) : single(field, parts));
            }
            walk.leave();
        }
        ByteString unknown = fields.unknown();
        if (!unknown.isEmpty()) {
            object.add(UNKNOWN, base64(unknown));
        }
        return form.toJson(object, walk);
    }

    private JsonElement any(Descriptor type, WireFields fields) throws IOException, SchemaException {
        requireKnown(fields);
        String url = Scalars.utf8(last(fields.of(type.findFieldByNumber(1))).toByteArray(), walk);
        ByteString bytes = last(fields.of(type.findFieldByNumber(2)));
        JsonObject object = new JsonObject();
        if (url.isEmpty() && bytes.isEmpty()) {
            return object;
        }
        object.addProperty(WellKnown.TYPE, url);
        Descriptor packed = WellKnown.packedType(url, types);
        if (WellKnown.of(packed) == WellKnown.NONE) {
            object.asMap().putAll(message(packed, bytes).getAsJsonObject().asMap());
        } else {
            walk.enter("value");
            object.add("value", merged(packed, List.of(bytes)));
            walk.leave();
        }
        return object;
    }

    private JsonObject map(Descriptor entry, List<ByteString> parts) throws IOException, SchemaException {
        FieldDescriptor keyField = entry.findFieldByNumber(1);
        FieldDescriptor valueField = entry.findFieldByNumber(2);
        JsonObject object = new JsonObject();
        for (ByteString part : parts) {
            WireFields fields = new WireFields(entry, List.of(part), walk);
            String key = single(keyField, fields.of(keyField)).getAsString();
            walk.enter(key);
            requireKnown(fields);
            object.add(key, single(valueField, fields.of(valueField)));
            walk.leave();
        }
        return object;
    }

    private JsonArray repeated(FieldDescriptor field, List<ByteString> parts) throws IOException, SchemaException {
        JsonArray array = new JsonArray();
        for (ByteString part : parts) {
            if (field.isPackable()) {
                CodedInputStream input = part.newCodedInput();
                while (!input.isAtEnd()) {
                    walk.enter(array.size());
                    array.add(number(field, input));
                    walk.leave();
                }
            } else {
                walk.enter(array.size());
                array.add(single(field, List.of(part)));
                walk.leave();
            }
        }
        return array;
    }

    private JsonElement single(FieldDescriptor field, List<ByteString> parts) throws IOException, SchemaException {
        return switch (field.getJavaType()) {
            case MESSAGE -> merged(field.getMessageType(), parts);
            case STRING -> new JsonPrimitive(Scalars.utf8(last(parts).toByteArray(), walk));
            case BYTE_STRING -> base64(last(parts));
            default -> number(field, (parts.isEmpty() ? ZEROS : last(parts)).newCodedInput());
        };
    }

    private JsonElement number(FieldDescriptor field, CodedInputStream input) throws IOException, SchemaException {
        return switch (field.getType()) {
            case DOUBLE -> Scalars.ofFloating(input.readDouble());
            case FLOAT -> Scalars.ofFloating(input.readFloat());
            case BOOL -> new JsonPrimitive(input.readBool());
            case INT32 -> new JsonPrimitive(varint32(input));
            case SINT32 -> new JsonPrimitive(CodedInputStream.decodeZigZag32(varint32(input)));
            case UINT32 -> new JsonPrimitive(Integer.toUnsignedLong(varint32(input)));
            case SFIXED32 -> new JsonPrimitive(input.readSFixed32());
            case FIXED32 -> new JsonPrimitive(Integer.toUnsignedLong(input.readFixed32()));
            case INT64 -> new JsonPrimitive(Long.toString(input.readInt64()));
            case SINT64 -> new JsonPrimitive(Long.toString(input.readSInt64()));
            case UINT64 -> new JsonPrimitive(Long.toUnsignedString(input.readUInt64()));
            case SFIXED64 -> new JsonPrimitive(Long.toString(input.readSFixed64()));
            case FIXED64 -> new JsonPrimitive(Long.toUnsignedString(input.readFixed64()));
            case ENUM -> symbol(field.getEnumType(), varint32(input));
            case STRING, BYTES, MESSAGE, GROUP -> throw new IllegalArgumentException(field + " is no number");
        };
    }

    private int varint32(CodedInputStream input) throws IOException, SchemaException {
        long number = input.readRawVarint64();
        if (number < Integer.MIN_VALUE || number > 0xffff_ffffL) {
            throw walk.refuse(number + " has more than 32 bits");
        }
        return (int) number;
    }

    private JsonElement symbol(EnumDescriptor type, int number) throws SchemaException {
        EnumValueDescriptor symbol = type.findValueByNumber(number);
        if (symbol == null) {
            return new JsonPrimitive(number);
        }
        walk.addSize(symbol.getName().length());
        return WellKnown.isNull(type) ? JsonNull.INSTANCE : new JsonPrimitive(symbol.getName());
    }

    private JsonElement base64(ByteString bytes) throws SchemaException {
        walk.addSize(bytes.size() * 4L / 3);
        return new JsonPrimitive(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    private void requireKnown(WireFields fields) throws SchemaException {
        if (!fields.unknown().isEmpty()) {
            throw WellKnown.noPlaceForUnknown(walk);
        }
    }

    private static ByteString last(List<ByteString> parts) {
        return parts.isEmpty() ? ByteString.EMPTY : parts.getLast();
    }
}
