package io.tidemark.cli.schema.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.schema.Walk;
import java.net.URI;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One file of a JSON Schema, parsed and within the limits. */
final class Document {
    private static final Set<String> HOLD_DATA = Set.of("const", "enum", "default", "examples");
    private static final Set<String> HOLD_NAMES =
            Set.of("properties", "patternProperties", "definitions", "$defs", "dependencies", "dependentSchemas");

    private final String name;
    private final JsonElement json;
    private final Set<String> targets = new LinkedHashSet<>();
    private final Set<String> ids = new HashSet<>();
    private final SchemaSize size;
    private final Walk paths;

    /** @param paths counts the length of each part's address, which the validator keeps as text */
    Document(SchemaText text, SchemaSize size, Walk paths) throws SchemaException {
        this.name = text.name();
        this.json = StrictJson.parseSchema(text);
        this.size = size;
        this.paths = paths;
        if (!json.isJsonObject() && !Scalars.isBoolean(json)) {
            throw paths.expected("a JSON Schema, which is an object", json);
        }
        scan(json, Place.SCHEMA, 0);
    }

    String name() {
        return name;
    }

    JsonElement json() {
        return json;
    }

    /** A string at the top level, or empty. */
    String attribute(String key) {
        return stringOf(json, key);
    }

    List<String> targets() {
        return targets.stream()
                .filter(target -> !target.isEmpty() && !ids.contains(target))
                .map(target -> resolve(name, target))
                .filter(target -> !target.equals(name))
                .distinct()
                .toList();
    }

    /** The target as it is, if either is no URI. */
    static String resolve(String base, String target) {
        try {
            return URI.create(base).resolve(target).toString();
        } catch (IllegalArgumentException e) {
            return target;
        }
    }

    private void scan(JsonElement node, Place place, long pathLength) throws SchemaException {
        paths.addSteps(pathLength / 2);
        if (node instanceof JsonArray array) {
            for (JsonElement item : array) {
                size.addDeclaration();
                scan(item, place, pathLength + 1);
            }
        } else if (node instanceof JsonObject object) {
            size.addDeclaration();
            String id = stringOf(object, object.has("$id") ? "$id" : "id");
            if (place == Place.SCHEMA) {
                ids.add(withoutFragment(id));
                targets.add(withoutFragment(stringOf(object, "$ref")));
            }
            for (String key : object.keySet()) {
                scan(object.get(key), place.below(key), pathLength + id.length() + key.length() + 1);
            }
        }
    }

    private static String withoutFragment(String address) throws SchemaException {
        SchemaSize.checkName(address.length());
        return address.split("#", 2)[0];
    }

    private static String stringOf(JsonElement node, String key) {
        return node instanceof JsonObject object && object.has(key) && Scalars.isString(object.get(key))
                ? object.get(key).getAsString()
                : "";
    }

    private enum Place {
        SCHEMA,
        NAMES,
        DATA;

        Place below(String key) {
            return switch (this) {
                case SCHEMA -> HOLD_DATA.contains(key) ? DATA : HOLD_NAMES.contains(key) ? NAMES : SCHEMA;
                case NAMES -> SCHEMA;
                case DATA -> DATA;
            };
        }
    }
}
