package io.tidemark.cli.schema.avro;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Which branch of a union a JSON value means. It looks at the value's top level only, so nested unions need no backtracking. */
final class Unions {
    private Unions() {}

    /** The branch that a value such as {@code {"int": 1}} names, or null. This reading comes before the plain one. */
    static @Nullable Schema namedBy(Schema union, JsonElement value) {
        if (!(value instanceof JsonObject object) || object.size() != 1) {
            return null;
        }
        String name = object.keySet().iterator().next();
        Integer index = union.getIndexNamed(name);
        Schema branch = index == null ? null : union.getTypes().get(index);
        return branch != null && takes(branch, object.get(name), Logical.of(branch)) ? branch : null;
    }

    /** @param logical false for a default, which is written in the underlying type */
    static List<Schema> candidates(Schema union, JsonElement value, boolean logical, Walk walk) throws SchemaException {
        walk.addSteps(6L * union.getTypes().size());
        List<Schema> found = new ArrayList<>();
        for (Schema branch : union.getTypes()) {
            if (takes(branch, value, logical ? Logical.of(branch) : Logical.NONE)) {
                found.add(branch);
            }
        }
        return found;
    }

    private static boolean takes(Schema type, JsonElement value, Logical logical) {
        return switch (type.getType()) {
            case NULL -> value.isJsonNull();
            case BOOLEAN -> Scalars.isBoolean(value);
            case INT, LONG -> Scalars.isNumber(value) || (logical != Logical.NONE && Scalars.isString(value));
            case FLOAT, DOUBLE -> Scalars.isFloating(value);
            case BYTES, FIXED -> logical == Logical.DECIMAL ? Scalars.isNumber(value) : Scalars.isString(value);
            case STRING -> Scalars.isString(value);
            case ENUM -> Scalars.isString(value) && type.hasEnumSymbol(value.getAsString());
            case ARRAY -> value.isJsonArray();
            case RECORD, MAP -> value.isJsonObject();
            case UNION -> false;
        };
    }
}
