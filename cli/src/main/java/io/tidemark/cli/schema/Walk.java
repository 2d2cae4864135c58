package io.tidemark.cli.schema;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/** One pass over a value: knows the current field for messages, and holds the pass to the {@link Limits}. Not thread-safe. */
public final class Walk {
    private final Deque<Object> path = new ArrayDeque<>();
    private long elements;
    private long size;
    private long steps;

    /** A copy of the remaining bytes. */
    public static byte[] bytesOf(ByteBuffer buffer) throws SchemaException {
        new Walk().addSize(buffer.remaining());
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    /** The name counts as size, since JSON repeats it for each item. */
    public void enter(String field) throws SchemaException {
        push(field);
        addSize(field.length());
    }

    public void enter(int index) throws SchemaException {
        push(index);
    }

    public void leave() {
        path.removeLast();
    }

    public void addSize(long bytes) throws SchemaException {
        size += bytes;
        if (size > Limits.MAX_VALUE_BYTES) {
            throw refuse("the value is larger than " + (Limits.MAX_VALUE_BYTES >> 20) + " MiB");
        }
    }

    public void addSteps(long count) throws SchemaException {
        steps += count;
        if (steps > Limits.MAX_STEPS) {
            throw refuse("too complex: it takes more than " + Limits.MAX_STEPS + " steps");
        }
    }

    public JsonObject object(JsonElement value) throws SchemaException {
        if (value instanceof JsonObject object) {
            return object;
        }
        throw expected("an object", value);
    }

    public JsonArray array(JsonElement value) throws SchemaException {
        if (value instanceof JsonArray array) {
            return array;
        }
        throw expected("an array", value);
    }

    public SchemaException expected(String what, JsonElement found) {
        String text = found.isJsonObject() ? "an object" : found.isJsonArray() ? "an array" : found.toString();
        return refuse("expected " + what + ", found " + text);
    }

    public SchemaException refuse(String problem) {
        return SchemaException.at(pathOf(path), problem);
    }

    /** @param parts names and indexes */
    public static String pathOf(Iterable<Object> parts) {
        StringBuilder text = new StringBuilder();
        for (Object part : parts) {
            if (part instanceof String name) {
                text.append(text.isEmpty() ? "" : ".").append(name, 0, Math.min(name.length(), Limits.MAX_NAME_LENGTH));
            } else {
                text.append('[').append(part).append(']');
            }
        }
        return text.toString();
    }

    private void push(Object part) throws SchemaException {
        path.addLast(part);
        if (path.size() > Limits.MAX_DEPTH) {
            throw refuse("nested deeper than " + Limits.MAX_DEPTH + " levels");
        }
        if (++elements > Limits.MAX_ELEMENTS) {
            throw refuse("the value has more than " + Limits.MAX_ELEMENTS + " fields and items");
        }
    }
}
