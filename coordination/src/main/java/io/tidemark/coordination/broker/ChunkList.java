package io.tidemark.coordination.broker;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The root node of a set in chunks: {@code {"chunks":{"<name>":<bytes>,...}}}. It has no field {@code version}, so whoever expects the set
 * itself there finds a damaged node, and neither uses nor overwrites it. Pure.
 */
final class ChunkList {
    private static final String CHUNKS = "chunks";
    private static final Pattern NAME = Pattern.compile("[0-9a-f]+-[0-9]+");
    private static final Pattern BYTES = Pattern.compile("[0-9]{1,9}");

    private ChunkList() {}

    /** No session id is given twice, even after a restore of ZooKeeper, so a name always stands for the same content. */
    static String name(long sessionId, long number) {
        return Long.toHexString(sessionId) + "-" + number;
    }

    static boolean isName(String child) {
        return NAME.matcher(child).matches();
    }

    static String encode(List<? extends Chunk<?, ?>> chunks) {
        JsonObject sizes = new JsonObject();
        chunks.forEach(chunk -> sizes.addProperty(chunk.name(), chunk.bytes()));
        JsonObject root = new JsonObject();
        root.add(CHUNKS, sizes);
        return root.toString();
    }

    /** The size of each chunk by its name, in order; empty for any other text. */
    static Optional<Map<String, Integer>> decode(String text) {
        try {
            return JsonParser.parseString(text) instanceof JsonObject root
                            && root.size() == 1
                            && root.get(CHUNKS) instanceof JsonObject chunks
                    ? sizes(chunks)
                    : Optional.empty();
        } catch (JsonParseException e) {
            // The set's own decoder reports what is wrong with it.
            return Optional.empty();
        }
    }

    private static Optional<Map<String, Integer>> sizes(JsonObject chunks) {
        Map<String, Integer> sizes = new LinkedHashMap<>();
        for (Map.Entry<String, JsonElement> chunk : chunks.entrySet()) {
            if (!isName(chunk.getKey())
                    || !(chunk.getValue() instanceof JsonPrimitive bytes)
                    || !BYTES.matcher(bytes.getAsString()).matches()) {
                return Optional.empty();
            }
            sizes.put(chunk.getKey(), bytes.getAsInt());
        }
        return Optional.of(sizes);
    }
}
