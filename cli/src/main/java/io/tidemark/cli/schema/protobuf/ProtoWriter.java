package io.tidemark.cli.schema.protobuf;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import io.tidemark.text.internal.Base64Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes one Protobuf message from JSON. */
final class ProtoWriter {
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][-+]?[0-9]++)?");
    private static final int STEPS_PER_MESSAGE = 30;
    private static final int COPIED_BYTES_PER_STEP = 16;

    private final Map<String, Descriptor> types;
    private final Walk walk = new Walk();

    ProtoWriter(Map<String, Descriptor> types) {
        this.types = types;
    }

    byte[] writeAll(Descriptor type, JsonElement value) throws SchemaException {
        try {
            ByteString bytes = message(type, value);
            new Walk().addSize(bytes.size());
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ByteString message(Descriptor type, JsonElement value) throws IOException, SchemaException {
        walk.addSteps(STEPS_PER_MESSAGE + 8L * type.getFields().size());
        WellKnown form = WellKnown.of(type);
        Map<String, JsonElement> rest =
                new LinkedHashMap<>(form.toFields(value, walk).asMap());
        if (form == WellKnown.ANY) {
            return rest.isEmpty() ? ByteString.EMPTY : any(type, rest);
        }
        WireOutput message = new WireOutput();
        Map<OneofDescriptor, String> chosen = new HashMap<>();
        // In the order of their numbers, as other writers do: a key's bytes choose its partition.
        for (FieldDescriptor field : type.getFields()) {
            JsonElement given = take(field, rest);
            if (given != null && (!given.isJsonNull() || WellKnown.holdsNull(field))) {
                walk.enter(field.getName());
                OneofDescriptor oneof = field.getContainingOneof();
                if (oneof != null && chosen.putIfAbsent(oneof, field.getName()) != null) {
                    throw walk.refuse("the oneof " + oneof.getName() + " already has " + chosen.get(oneof));
                }
                set(message, field, given);
                walk.leave();
            } else if (field.isRequired()) {
                throw refuse(field.getName(), "is required, but missing");
            }
        }
        JsonElement unknown = rest.remove(ProtoReader.UNKNOWN);
        if (!rest.isEmpty()) {
            throw refuse(rest.keySet().iterator().next(), type.getFullName() + " has no such field");
        }
        return finish(message).concat(unknown == null ? ByteString.EMPTY : unknown(type, unknown));
    }

    private @Nullable JsonElement take(FieldDescriptor field, Map<String, JsonElement> rest) throws SchemaException {
        JsonElement given = rest.remove(field.getName());
        String alias = field.getJsonName();
        if (!rest.containsKey(alias)) {
            return given;
        }
        // This lookup searches every import.
        walk.addSteps(STEPS_PER_MESSAGE);
        if (field.getContainingType().findFieldByName(alias) != null) {
            return given;
        }
        if (given != null) {
            throw refuse(field.getName(), "is also given as " + alias);
        }
        return rest.remove(alias);
    }

    private ByteString any(Descriptor type, Map<String, JsonElement> rest) throws IOException, SchemaException {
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
        ByteString content;
        if (WellKnown.of(packed) == WellKnown.NONE) {
            content = message(packed, fields);
        } else if (rest.keySet().equals(Set.of("value"))) {
            walk.enter("value");
            content = message(packed, fields.get("value"));
            walk.leave();
        } else {
            throw walk.refuse("expected only @type and value for a " + packed.getFullName());
        }
        return pair(type, ByteString.copyFromUtf8(url), content);
    }

    /** An Any or a map's entry. */
    private ByteString pair(Descriptor type, Object first, Object second) throws IOException, SchemaException {
        WireOutput message = new WireOutput();
        message.write(type.findFieldByNumber(1), first);
        message.write(type.findFieldByNumber(2), second);
        return finish(message);
    }

    /** Each enclosing message copies the bytes again. */
    private ByteString finish(WireOutput message) throws IOException, SchemaException {
        ByteString bytes = message.finish();
        walk.addSteps(bytes.size() / COPIED_BYTES_PER_STEP);
        return bytes;
    }

    private ByteString unknown(Descriptor type, JsonElement value) throws SchemaException {
        walk.enter(ProtoReader.UNKNOWN);
        ByteString bytes = bytes(value);
        if (new WireFields(type, List.of(bytes), walk).unknown().size() != bytes.size()) {
            throw walk.refuse("holds a field that " + type.getFullName() + " declares");
        }
        walk.leave();
        return bytes;
    }

    private void set(WireOutput message, FieldDescriptor field, JsonElement value) throws IOException, SchemaException {
        if (field.isMapField()) {
            message.writeAll(field, entries(field.getMessageType(), walk.object(value)));
        } else if (field.isRepeated()) {
            List<Object> items = new ArrayList<>();
            for (JsonElement item : walk.array(value)) {
                walk.enter(items.size());
                items.add(single(field, item));
                walk.leave();
            }
            message.writeAll(field, items);
        } else {
            Object content = single(field, value);
            if (field.hasPresence() || !(content.equals(0L) || content.equals(ByteString.EMPTY))) {
                message.write(field, content);
            }
        }
    }

    private List<Object> entries(Descriptor type, JsonObject map) throws IOException, SchemaException {
        FieldDescriptor keyField = type.findFieldByNumber(1);
        List<Object> entries = new ArrayList<>();
        Set<Long> numbers = new HashSet<>();
        for (String name : map.keySet()) {
            walk.enter(name);
            walk.addSteps(STEPS_PER_MESSAGE);
            boolean isBoolean =
                    keyField.getType() == FieldDescriptor.Type.BOOL && (name.equals("true") || name.equals("false"));
            Object key = single(keyField, isBoolean ? new JsonPrimitive(name.equals("true")) : new JsonPrimitive(name));
            if (key instanceof Long number && !numbers.add(number)) {
                throw walk.refuse("occurs twice");
            }
            entries.add(pair(type, key, single(type.findFieldByNumber(2), map.get(name))));
            walk.leave();
        }
        return entries;
    }

    /** As {@link WireOutput#write} takes it. */
    private Object single(FieldDescriptor field, JsonElement value) throws IOException, SchemaException {
        return switch (field.getType()) {
            case DOUBLE -> Double.doubleToLongBits(Scalars.floating(unquoted(value), false, walk));
            case FLOAT -> (long) Float.floatToIntBits((float) Scalars.floating(unquoted(value), true, walk));
            case BOOL -> Scalars.bool(value, walk) ? 1L : 0L;
            case INT32, SFIXED32 -> Scalars.integer(unquoted(value), 32, true, walk);
            case UINT32, FIXED32 -> Scalars.integer(unquoted(value), 32, false, walk);
            case SINT32 -> CodedOutputStream.encodeZigZag64(Scalars.integer(unquoted(value), 32, true, walk));
            case INT64, SFIXED64 -> Scalars.integer(unquoted(value), 64, true, walk);
            case UINT64, FIXED64 -> Scalars.integer(unquoted(value), 64, false, walk);
            case SINT64 -> CodedOutputStream.encodeZigZag64(Scalars.integer(unquoted(value), 64, true, walk));
            case STRING -> ByteString.copyFromUtf8(Scalars.string(value, walk));
            case BYTES -> bytes(value);
            case ENUM -> (long) symbol(field.getEnumType(), value).getNumber();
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
            throw walk.expected(
                    "a value of " + type.getFullName() + ", such as "
                            + type.getValues().getFirst(),
                    value);
        }
        return symbol;
    }

    private SchemaException refuse(String field, String problem) throws SchemaException {
        walk.enter(field);
        return walk.refuse(problem);
    }
}
