package io.tidemark.cli.schema.protobuf;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.NullValue;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.math.BigDecimal;
import java.text.ParseException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts between the JSON of a well-known type and the object of its fields. A value that has no such JSON stays an object. */
enum WellKnown {
    NONE,
    ANY,
    TIMESTAMP,
    DURATION,
    FIELD_MASK,
    WRAPPER,
    STRUCT,
    LIST,
    VALUE;

    static final String TYPE = "@type";

    private static final Pattern SECONDS = Pattern.compile("-?[0-9]{1,12}(\\.[0-9]{1,9})?s");
    private static final Pattern CAMEL_CASE_PATHS = Pattern.compile("[a-zA-Z0-9.,]{0,10000}");

    static WellKnown of(Descriptor type) {
        if (!type.getFile().equals(BuiltIns.standard(type.getFile().getName()))) {
            return NONE;
        }
        return switch (type.getName()) {
            case "Any" -> ANY;
            case "Timestamp" -> TIMESTAMP;
            case "Duration" -> DURATION;
            case "FieldMask" -> FIELD_MASK;
            case "Struct" -> STRUCT;
            case "ListValue" -> LIST;
            case "Value" -> VALUE;
            default -> type.getFile().equals(WrappersProto.getDescriptor()) ? WRAPPER : NONE;
        };
    }

    /** The type in an Any. One that the schema lacks is read as a message whose fields are all unknown. */
    static Descriptor packedType(String url, Map<String, Descriptor> types) {
        return types.getOrDefault(url.substring(url.lastIndexOf('/') + 1), Empty.getDescriptor());
    }

    static boolean isNull(EnumDescriptor type) {
        return type.equals(NullValue.getDescriptor());
    }

    /** Whether JSON's null is a value of the field. For all others it means "not set". */
    static boolean holdsNull(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> !field.isRepeated() && of(field.getMessageType()) == VALUE;
            case ENUM -> !field.isRepeated() && isNull(field.getEnumType());
            default -> false;
        };
    }

    static SchemaException noPlaceForUnknown(Walk walk) {
        return walk.refuse("has unknown fields, for which its JSON has no place");
    }

    JsonElement toJson(JsonObject fields, Walk walk) throws SchemaException {
        if (fields.has(ProtoReader.UNKNOWN)) {
            if (this == STRUCT || this == LIST || this == VALUE) {
                throw noPlaceForUnknown(walk);
            }
            return fields;
        }
        if (this == VALUE && fields.has("number_value") && !Scalars.isNumber(fields.get("number_value"))) {
            throw walk.expected("a finite number", fields.get("number_value"));
        }
        return switch (this) {
            case NONE, ANY -> fields;
            case TIMESTAMP, DURATION -> timeText(fields);
            case FIELD_MASK -> maskText(fields, walk);
            case WRAPPER, STRUCT, LIST, VALUE ->
                fields.isEmpty()
                        ? JsonNull.INSTANCE
                        : fields.asMap().values().iterator().next();
        };
    }

    JsonObject toFields(JsonElement value, Walk walk) throws SchemaException {
        return switch (this) {
            case NONE, ANY -> walk.object(value);
            case TIMESTAMP -> value instanceof JsonObject fields ? fields : timestamp(value, walk);
            case DURATION -> value instanceof JsonObject fields ? fields : duration(value, walk);
            case FIELD_MASK -> value instanceof JsonObject fields ? fields : mask(value, walk);
            case WRAPPER -> {
                if (value.isJsonNull()) {
                    throw walk.expected("a value", value);
                }
                yield value instanceof JsonObject fields ? fields : objectOf("value", value);
            }
            case STRUCT -> objectOf("fields", walk.object(value));
            case LIST -> objectOf("values", walk.array(value));
            case VALUE -> objectOf(kindOf(value), value);
        };
    }

    private JsonElement timeText(JsonObject fields) {
        long seconds = fields.get("seconds").getAsLong();
        int nanos = fields.get("nanos").getAsInt();
        if (this == TIMESTAMP && Timestamps.isValid(seconds, nanos)) {
            return new JsonPrimitive(Instant.ofEpochSecond(seconds, nanos).toString());
        }
        if (this == DURATION && Durations.isValid(seconds, nanos)) {
            int digits = nanos == 0 ? 0 : nanos % 1_000_000 == 0 ? 3 : nanos % 1_000 == 0 ? 6 : 9;
            BigDecimal sum = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9));
            return new JsonPrimitive(sum.setScale(digits).toPlainString() + "s");
        }
        return fields;
    }

    /** Not by Timestamps.parse, which takes February 30 for a day in March. */
    private static JsonObject timestamp(JsonElement value, Walk walk) throws SchemaException {
        try {
            Instant instant = OffsetDateTime.parse(Scalars.string(value, walk)).toInstant();
            if (!Timestamps.isValid(instant.getEpochSecond(), instant.getNano())) {
                throw walk.expected("a year from 1 to 9999", value);
            }
            return time(instant.getEpochSecond(), instant.getNano());
        } catch (DateTimeException e) {
            throw walk.expected("a timestamp such as \"1970-01-01T00:00:00Z\"", value);
        }
    }

    private static JsonObject duration(JsonElement value, Walk walk) throws SchemaException {
        if (!SECONDS.matcher(Scalars.string(value, walk)).matches()) {
            throw walk.expected("a duration such as \"1.5s\"", value);
        }
        try {
            Duration duration = Durations.parse(value.getAsString());
            return time(duration.getSeconds(), duration.getNanos());
        } catch (ParseException e) {
            throw walk.expected("at most 10,000 years", value);
        }
    }

    private static JsonElement maskText(JsonObject fields, Walk walk) throws SchemaException {
        FieldMask.Builder paths = FieldMask.newBuilder();
        fields.getAsJsonArray("paths").forEach(path -> paths.addPaths(path.getAsString()));
        FieldMask mask = paths.build();
        walk.addSteps(20L * mask.getSerializedSize());
        String text = FieldMaskUtil.toJsonString(mask);
        boolean isExact = CAMEL_CASE_PATHS.matcher(text).matches()
                && FieldMaskUtil.fromJsonString(text).equals(mask);
        return isExact ? new JsonPrimitive(text) : fields;
    }

    private static JsonObject mask(JsonElement value, Walk walk) throws SchemaException {
        String text = Scalars.string(value, walk);
        if (!CAMEL_CASE_PATHS.matcher(text).matches()) {
            throw walk.expected("paths such as \"user.displayName,photo\"", value);
        }
        walk.addSteps(20L * text.length());
        JsonArray paths = new JsonArray();
        FieldMaskUtil.fromJsonString(text).getPathsList().forEach(paths::add);
        return objectOf("paths", paths);
    }

    private static String kindOf(JsonElement value) {
        if (value instanceof JsonPrimitive primitive) {
            return primitive.isNumber() ? "number_value" : primitive.isString() ? "string_value" : "bool_value";
        }
        return value.isJsonObject() ? "struct_value" : value.isJsonArray() ? "list_value" : "null_value";
    }

    private static JsonObject time(long seconds, int nanos) {
        JsonObject fields = objectOf("seconds", new JsonPrimitive(seconds));
        fields.addProperty("nanos", nanos);
        return fields;
    }

    private static JsonObject objectOf(String name, JsonElement value) {
        JsonObject object = new JsonObject();
        object.add(name, value);
        return object;
    }
}
