package io.tidemark.cli.schema.protobuf;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import io.tidemark.text.internal.Base64Text;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds one Protobuf message from JSON. */
final class ProtoWriter {
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][-+]?[0-9]++)?");
    private static final int STEPS_PER_MESSAGE = 60;
    private static final int STEPS_PER_UNKNOWN_BYTE = 20;

    private final Map<String, Descriptor> types;
    private final Walk walk = new Walk();

    ProtoWriter(Map<String, Descriptor> types) {
        this.types = types;
    }

    DynamicMessage message(Descriptor type, JsonElement value) throws SchemaException {
        walk.addSteps(STEPS_PER_MESSAGE + 4L * type.getFields().size());
        WellKnown form = WellKnown.of(type);
        Map<String, JsonElement> rest = new LinkedHashMap<>(form.toFields(value, walk).asMap());
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        if (form == WellKnown.ANY) {
            return rest.isEmpty() ? message.buildPartial() : any(type, rest);
        }
        for (FieldDescriptor field : type.getFields()) {
            JsonElement given = take(field, rest);
            if (given != null && (!given.isJsonNull() || WellKnown.holdsNull(field))) {
                walk.enter(field.getName());
                set(message, field, given);
                walk.leave();
            } else if (field.isRequired()) {
                throw refuse(field.getName(), "is required, but missing");
            }
        }
        JsonElement unknown = rest.remove(ProtoReader.UNKNOWN);
        if (unknown != null) {
            message.setUnknownFields(unknown(type, unknown));
        }
        if (!rest.isEmpty()) {
            throw refuse(rest.keySet().iterator().next(), type.getFullName() + " has no such field");
        }
        return message.buildPartial();
    }

    private @Nullable JsonElement take(FieldDescriptor field, Map<String, JsonElement> rest) throws SchemaException {
        JsonElement given = rest.remove(field.getName());
        String alias = field.getJsonName();
        if (!rest.containsKey(alias) || field.getContainingType().findFieldByName(alias) != null) {
            return given;
        }
        if (given != null) {
            throw refuse(field.getName(), "is also given as " + alias);
        }
        return rest.remove(alias);
    }

    private DynamicMessage any(Descriptor type, Map<String, JsonElement> rest) throws SchemaException {
        walk.enter(WellKnown.TYPE);
        String url = Scalars.string(rest.getOrDefault(WellKnown.TYPE, JsonNull.INSTANCE), walk);
        rest.remove(WellKnown.TYPE);
        Descriptor packed = WellKnown.packedType(url, types);
        if (!url.endsWith(packed.getFullName()) && !Set.of(ProtoReader.UNKNOWN).containsAll(rest.keySet())) {
            throw walk.refuse("the schema has no message " + url);
        }
        walk.leave();
        JsonObject fields = new JsonObject();
        rest.forEach(fields::add);
        DynamicMessage content;
        if (WellKnown.of(packed) == WellKnown.NONE) {
            content = message(packed, fields);
        } else if (rest.keySet().equals(Set.of("value"))) {
            walk.enter("value");
            content = message(packed, fields.get("value"));
            walk.leave();
        } else {
            throw walk.refuse("expected only @type and value for a " + packed.getFullName());
        }
        // Each enclosing Any copies these bytes again.
        walk.addSteps(content.getSerializedSize() / 8);
        return DynamicMessage.newBuilder(type)
                .setField(type.findFieldByNumber(1), url)
                .setField(type.findFieldByNumber(2), content.toByteString())
                .buildPartial();
    }

    private UnknownFieldSet unknown(Descriptor type, JsonElement value) throws SchemaException {
        walk.enter(ProtoReader.UNKNOWN);
        ByteString bytes = bytes(value);
        walk.addSteps((long) STEPS_PER_UNKNOWN_BYTE * bytes.size());
        if (new WireFields(type, List.of(bytes), walk).unknown().size() != bytes.size()) {
            throw walk.refuse("holds a field that " + type.getFullName() + " declares");
        }
        try {
            UnknownFieldSet fields = UnknownFieldSet.parseFrom(bytes);
            walk.leave();
            return fields;
        } catch (InvalidProtocolBufferException e) {
            throw WireFields.malformed(walk);
        }
    }

    private void set(DynamicMessage.Builder message, FieldDescriptor field, JsonElement value) throws SchemaException {
        OneofDescriptor oneof = field.getContainingOneof();
        if (oneof != null && message.hasOneof(oneof)) {
            throw walk.refuse("the oneof " + oneof.getName() + " already has "
                    + message.getOneofFieldDescriptor(oneof).getName());
        }
        if (field.isMapField()) {
            setMap(message, field, walk.object(value));
        } else if (field.isRepeated()) {
            JsonArray array = walk.array(value);
            for (int i = 0; i < array.size(); i++) {
                walk.enter(i);
                message.addRepeatedField(field, single(field, array.get(i)));
                walk.leave();
            }
        } else {
            message.setField(field, single(field, value));
        }
    }

    private void setMap(DynamicMessage.Builder message, FieldDescriptor field, JsonObject map) throws SchemaException {
        FieldDescriptor keyField = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor valueField = field.getMessageType().findFieldByNumber(2);
        Set<Object> keys = new HashSet<>();
        for (String name : map.keySet()) {
            walk.enter(name);
            walk.addSteps(STEPS_PER_MESSAGE);
            boolean isBoolean =
                    keyField.getType() == FieldDescriptor.Type.BOOL && (name.equals("true") || name.equals("false"));
            Object key = isBoolean ? Boolean.valueOf(name) : single(keyField, new JsonPrimitive(name));
            if (!keys.add(key)) {
                throw walk.refuse("occurs twice");
            }
            DynamicMessage entry = DynamicMessage.newBuilder(field.getMessageType())
                    .setField(keyField, key)
                    .setField(valueField, single(valueField, map.get(name)))
                    .buildPartial();
            message.addRepeatedField(field, entry);
            walk.leave();
        }
    }

    private Object single(FieldDescriptor field, JsonElement value) throws SchemaException {
        return switch (field.getType()) {
            case DOUBLE -> Scalars.floating(unquoted(value), false, walk);
            case FLOAT -> (float) Scalars.floating(unquoted(value), true, walk);
            case BOOL -> Scalars.bool(value, walk);
            case INT32, SINT32, SFIXED32 -> (int) Scalars.integer(unquoted(value), 32, true, walk);
            case UINT32, FIXED32 -> (int) Scalars.integer(unquoted(value), 32, false, walk);
            case INT64, SINT64, SFIXED64 -> Scalars.integer(unquoted(value), 64, true, walk);
            case UINT64, FIXED64 -> Scalars.integer(unquoted(value), 64, false, walk);
            case STRING -> Scalars.string(value, walk);
            case BYTES -> bytes(value);
            case ENUM -> symbol(field.getEnumType(), value);
            case MESSAGE, GROUP -> message(field.getMessageType(), value);
        };
    }

    private JsonElement unquoted(JsonElement value) throws SchemaException {
        return Scalars.isString(value) && NUMBER.matcher(value.getAsString()).matches()
                ? Scalars.ofNumber(value.getAsString(), walk)
                : value;
    }

    private ByteString bytes(JsonElement value) throws SchemaException {
        String text = Scalars.string(value, walk);
        return UnsafeByteOperations.unsafeWrap(Base64Text.decode(text)
                .or(() -> Base64Text.decodeUrl(text))
                .orElseThrow(() -> walk.expected("bytes in Base64", value)));
    }

    private EnumValueDescriptor symbol(EnumDescriptor type, JsonElement value) throws SchemaException {
        EnumValueDescriptor symbol = null;
        if (Scalars.isString(value)) {
            symbol = type.findValueByName(value.getAsString());
        } else if (Scalars.isNumber(value)) {
            int number = (int) Scalars.integer(value, 32, true, walk);
            symbol = type.isClosed() ? type.findValueByNumber(number) : type.findValueByNumberCreatingIfUnknown(number);
        } else if (value.isJsonNull() && WellKnown.isNull(type)) {
            symbol = type.findValueByNumber(0);
        }
        if (symbol == null) {
            throw walk.expected("a value of " + type.getFullName() + ", such as " + type.getValues().get(0), value);
        }
        return symbol;
    }

    private SchemaException refuse(String field, String problem) throws SchemaException {
        walk.enter(field);
        return walk.refuse(problem);
    }
}
