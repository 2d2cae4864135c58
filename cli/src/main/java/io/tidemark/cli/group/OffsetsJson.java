package io.tidemark.cli.group;

import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Printable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The file of {@code group export}. */
final class OffsetsJson {
    private static final String VERSION_KEY = "formatVersion";
    private static final int VERSION = 1;
    private static final String OFFSETS = "offsets";
    private static final String[] OFFSET_KEYS = {
        OffsetsFile.TOPIC, OffsetsFile.PARTITION, OffsetsFile.OFFSET, OffsetsFile.TOPIC_ID, OffsetsFile.METADATA
    };

    private OffsetsJson() {}

    /** One offset a line, for editing and diffs. */
    static String write(String group, Collection<GroupOffset> offsets) {
        String lines = offsets.stream()
                .map(offset -> Output.Json.text(GroupFormat.json(offset)))
                .collect(Collectors.joining(",\n    "));
        return Printable.asciiJson("{\n  \"" + VERSION_KEY + "\": " + VERSION + ",\n  \"group\": "
                + Output.Json.text(new JsonPrimitive(group)) + ",\n  \"offsets\": [\n    " + lines + "\n  ]\n}\n");
    }

    static List<OffsetsFile.Entry> read(Document.Node root) {
        Document.Node version = root.field(VERSION_KEY);
        version.require(version.integer() == VERSION, " must be " + VERSION + "; no other is supported");
        root.withKeys(VERSION_KEY, OffsetsFile.GROUP, OFFSETS);
        String group = root.optional(OffsetsFile.GROUP).map(Document.Node::text).orElse("");
        return root.field(OFFSETS).list(offset -> {
            Map<String, String> fields = new TreeMap<>(Map.of(OffsetsFile.GROUP, group));
            offset.withKeys(OFFSET_KEYS);
            for (String key : OFFSET_KEYS) {
                offset.optional(key).ifPresent(value -> fields.put(key, value.text()));
            }
            return OffsetsFile.entry(offset.line(), fields);
        });
    }
}
