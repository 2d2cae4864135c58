package io.tidemark.cli.group;

import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Printable;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The file of {@code group export}. It is read as a stream, because a tree has no line numbers and hides repeated keys. */
final class OffsetsJson {
    private static final String VERSION_KEY = "formatVersion";
    private static final String VERSION = "1";
    private static final String OFFSETS = "offsets";
    private static final List<String> FILE_KEYS = List.of(VERSION_KEY, OffsetsFile.GROUP, OFFSETS);
    private static final List<String> OFFSET_KEYS = List.of(
            OffsetsFile.TOPIC, OffsetsFile.PARTITION, OffsetsFile.OFFSET, OffsetsFile.TOPIC_ID, OffsetsFile.METADATA);
    private static final Pattern LINE = Pattern.compile(" at line (\\d+)");

    private final JsonReader reader;
    private final List<OffsetsFile.Entry> entries = new ArrayList<>();

    private OffsetsJson(String text) {
        reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
    }

    /** One offset a line, for editing and diffs. */
    static String write(String group, Collection<GroupOffset> offsets) {
        String lines = offsets.stream()
                .map(offset -> Output.Json.text(GroupFormat.json(offset)))
                .collect(Collectors.joining(",\n    "));
        return Printable.asciiJson("{\n  \"" + VERSION_KEY + "\": " + VERSION + ",\n  \"group\": "
                + Output.Json.text(new JsonPrimitive(group)) + ",\n  \"offsets\": [\n    " + lines + "\n  ]\n}\n");
    }

    static List<OffsetsFile.Entry> read(String text) {
        OffsetsJson json = new OffsetsJson(text);
        try {
            Map<String, String> file = json.object(FILE_KEYS);
            json.expect(JsonToken.END_DOCUMENT, "the end of the file");
            OffsetsFile.require(file.containsKey(VERSION_KEY), 1, VERSION_KEY + " is missing");
            String group = file.getOrDefault(OffsetsFile.GROUP, "");
            return json.entries.stream()
                    .map(entry -> new OffsetsFile.Entry(entry.line(), group, entry.offset()))
                    .toList();
        } catch (EOFException e) {
            throw OffsetsFile.error(json.line(), "the JSON ends too early; the file is truncated");
        } catch (IOException e) {
            throw OffsetsFile.error(
                    json.line(), "malformed JSON; check its quotes, commas and brackets, and remove any comments");
        }
    }

    private Map<String, String> object(List<String> keys) throws IOException {
        expect(JsonToken.BEGIN_OBJECT, "an object");
        reader.beginObject();
        Map<String, String> fields = new TreeMap<>();
        while (reader.hasNext()) {
            String key = reader.nextName();
            require(keys.contains(key), "unknown key " + OffsetsFile.quote(key) + "; expected one of " + keys);
            require(!fields.containsKey(key), "the key " + key + " is repeated");
            String value = key.equals(OFFSETS) ? offsets() : value(key);
            require(
                    !key.equals(VERSION_KEY) || value.equals(VERSION),
                    "only " + VERSION_KEY + " " + VERSION + " is supported");
            fields.put(key, value);
        }
        reader.endObject();
        return fields;
    }

    private String offsets() throws IOException {
        expect(JsonToken.BEGIN_ARRAY, "a list of offsets");
        reader.beginArray();
        while (reader.hasNext()) {
            entries.add(OffsetsFile.entry(line(), object(OFFSET_KEYS)));
        }
        reader.endArray();
        return "";
    }

    private String value(String key) throws IOException {
        JsonToken token = reader.peek();
        if (token == JsonToken.NULL) {
            reader.nextNull();
            return "";
        }
        require(token == JsonToken.STRING || token == JsonToken.NUMBER, "the " + key + " must be a string or a number");
        return reader.nextString();
    }

    private void expect(JsonToken token, String words) throws IOException {
        require(reader.peek() == token, "expected " + words);
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw OffsetsFile.error(line(), otherwise);
        }
    }

    /** Gson exposes its position only as text. */
    private long line() {
        Matcher line = LINE.matcher(reader.toString());
        return line.find() ? Long.parseLong(line.group(1)) : 1;
    }
}
