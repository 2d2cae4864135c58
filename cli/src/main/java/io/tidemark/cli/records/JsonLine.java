package io.tidemark.cli.records;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.serde.Part;
import io.tidemark.record.Header;
import io.tidemark.text.internal.Base64Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a line that {@link RecordJson} wrote, strictly: a lenient reader would turn a mistyped key into a tombstone. */
final class JsonLine {
    private static final List<String> RECORD_KEYS = List.of(
            "topic",
            "partition",
            "offset",
            "leaderEpoch",
            "timestampMs",
            "key",
            "keyBase64",
            "value",
            "valueBase64",
            "headers",
            "keyDecoded",
            "keyFormat",
            "keyError",
            "valueDecoded",
            "valueFormat",
            "valueError");
    private static final List<String> HEADER_KEYS = List.of("key", "value", "valueBase64");
    private static final Pattern COLUMN = Pattern.compile(" column (\\d+)");
    private static final Pattern TYPOGRAPHIC_QUOTE = Pattern.compile("[{\\[,:]\\s*+[\u2018-\u201f]");
    private static final Pattern TRAILING_COMMA = Pattern.compile(",\\s*+([}\\]]|$)");
    private static final int SHOWN_CHARS = 40;

    private final JsonReader json;
    private final InputRecord record = new InputRecord();

    private JsonLine(byte[] line) {
        json = new JsonReader(new InputStreamReader(new ByteArrayInputStream(line), StandardCharsets.UTF_8));
        json.setStrictness(Strictness.STRICT);
    }

    /**
     * The record, or null for a blank line.
     *
     * @throws IllegalArgumentException that names the cause
     */
    static @Nullable InputRecord parse(byte[] line) {
        for (byte b : line) {
            if (b != ' ' && b != '\t') {
                try {
                    return new JsonLine(line).read();
                } catch (IOException e) {
                    throw new IllegalArgumentException(syntaxError(line, e), e);
                }
            }
        }
        return null;
    }

    private InputRecord read() throws IOException {
        Map<String, @Nullable String> texts = object(RECORD_KEYS, "each line");
        expect(JsonToken.END_DOCUMENT, "each line must be one JSON object");
        record.key = bytes(texts, "key");
        record.value = texts.containsKey("valueDecoded") ? bytes(texts, "value") : value(texts);
        record.decoded = new EnumMap<>(Part.class);
        record.undecodable = EnumSet.noneOf(Part.class);
        readDecoded(texts, Part.KEY);
        readDecoded(texts, Part.VALUE);
        return record;
    }

    private void readDecoded(Map<String, @Nullable String> texts, Part part) {
        String name = part.word();
        String decoded = texts.get(name + RecordJson.DECODED);
        boolean isNull = texts.containsKey(name) && texts.get(name) == null;
        if (decoded != null && !isNull) {
            record.decoded.put(part, decoded);
        } else if (decoded != null && !decoded.equals("null")) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" is null, but \"" + name + "Decoded\" is not; remove one of them");
        } else if (texts.get(name + RecordJson.ERROR) != null) {
            record.undecodable.add(part);
        }
    }

    /** Returns the object's keys, with the values of those that are strings. */
    private Map<String, @Nullable String> object(List<String> known, String what) throws IOException {
        expect(JsonToken.BEGIN_OBJECT, what + " must be one JSON object");
        Map<String, @Nullable String> texts = new HashMap<>();
        json.beginObject();
        while (json.hasNext()) {
            String name = json.nextName();
            if (!known.contains(name)) {
                String shown = name.length() > SHOWN_CHARS ? name.substring(0, SHOWN_CHARS) + "..." : name;
                throw new IllegalArgumentException(
                        "unknown key \"" + shown + "\"; the keys are " + String.join(", ", known));
            } else if (texts.containsKey(name)) {
                throw new IllegalArgumentException("key \"" + name + "\" appears twice");
            }
            texts.put(name, member(name));
        }
        json.endObject();
        return texts;
    }

    private @Nullable String member(String name) throws IOException {
        if (name.endsWith(RecordJson.DECODED)) {
            StringWriter text = new StringWriter();
            copy(new JsonWriter(text), 0);
            return text.toString();
        } else if (json.peek() == JsonToken.NULL) {
            json.nextNull();
            return null;
        }
        switch (name) {
            case "partition" -> record.setPartition(number(name));
            case "timestampMs" -> record.setTimestampMs(number(name));
            case "offset", "leaderEpoch" -> number(name);
            case "headers" -> headers();
            default -> {
                return string(name);
            }
        }
        return null;
    }

    /** Keeps repeated keys and the digits of numbers, for the encoder to judge. */
    private void copy(JsonWriter out, int depth) throws IOException {
        if (depth > Limits.MAX_DEPTH) {
            throw new IllegalArgumentException("it is nested more than " + Limits.MAX_DEPTH + " levels deep");
        }
        switch (json.peek()) {
            case BEGIN_OBJECT -> {
                json.beginObject();
                out.beginObject();
                while (json.hasNext()) {
                    copy(out.name(json.nextName()), depth + 1);
                }
                json.endObject();
                out.endObject();
            }
            case BEGIN_ARRAY -> {
                json.beginArray();
                out.beginArray();
                while (json.hasNext()) {
                    copy(out, depth + 1);
                }
                json.endArray();
                out.endArray();
            }
            case STRING -> out.value(json.nextString());
            case NUMBER -> out.jsonValue(json.nextString());
            case BOOLEAN -> out.value(json.nextBoolean());
            default -> {
                json.nextNull();
                out.nullValue();
            }
        }
    }

    /** A data frame writes 5 as 5.0. */
    private String number(String name) throws IOException {
        expect(JsonToken.NUMBER, "\"" + name + "\" must be a number");
        String text = json.nextString();
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    private String string(String name) throws IOException {
        if (json.peek() == JsonToken.BEGIN_OBJECT && RECORD_KEYS.contains(name + RecordJson.DECODED)) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" must be a string or null; JSON for a schema goes in \"" + name + "Decoded\"");
        }
        expect(JsonToken.STRING, "\"" + name + "\" must be a string or null");
        return json.nextString();
    }

    private void headers() throws IOException {
        expect(JsonToken.BEGIN_ARRAY, "\"headers\" must be an array of objects with \"key\" and \"value\"");
        json.beginArray();
        while (json.hasNext()) {
            Map<String, @Nullable String> texts = object(HEADER_KEYS, "each header");
            String name = texts.get("key");
            if (name == null) {
                throw new IllegalArgumentException("a header has no \"key\"");
            }
            record.headers.add(new Header(name, value(texts)));
        }
        json.endArray();
    }

    private static @Nullable ByteBuffer value(Map<String, @Nullable String> texts) {
        if (!texts.containsKey("value") && texts.get("valueBase64") == null) {
            throw new IllegalArgumentException("\"value\" is missing; write \"value\":null for a null value");
        }
        return bytes(texts, "value");
    }

    private static @Nullable ByteBuffer bytes(Map<String, @Nullable String> texts, String name) {
        String text = texts.get(name);
        String base64 = texts.get(name + RecordJson.BASE64);
        if (base64 == null) {
            return text == null ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        }
        ByteBuffer bytes = ByteBuffer.wrap(Base64Text.decode(base64)
                .orElseThrow(() -> new IllegalArgumentException("\"" + name + "Base64\" is not valid base64")));
        // Otherwise an edit of the text would be dropped in silence.
        if (texts.containsKey(name) && !Objects.equals(text, Bytes.text(bytes))) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" and \"" + name + "Base64\" differ; remove one of them");
        }
        return bytes;
    }

    private void expect(JsonToken token, String problem) throws IOException {
        if (json.peek() != token) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Gson's own message quotes the input and gives advice for programmers. */
    private static String syntaxError(byte[] line, IOException failure) {
        Matcher column = COLUMN.matcher(String.valueOf(failure.getMessage()));
        String text = new String(line, StandardCharsets.UTF_8);
        String hint = "each line must be one complete object, as jq -c writes it";
        if (String.valueOf(failure.getMessage()).startsWith("Unpaired surrogate")) {
            hint = "a string has half of a surrogate pair, which UTF-8 cannot encode";
        } else if (TYPOGRAPHIC_QUOTE.matcher(text).find()) {
            hint = "the line has typographic quotes";
        } else if (TRAILING_COMMA.matcher(text).find()) {
            hint = "the line has a trailing comma";
        }
        return "invalid JSON" + (column.find() ? " near column " + column.group(1) : "") + "; " + hint;
    }
}
