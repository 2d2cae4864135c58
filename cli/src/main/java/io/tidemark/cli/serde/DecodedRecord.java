package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.support.Output;
import io.tidemark.client.consumer.ConsumerRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A record with what became of its key and value. */
public record DecodedRecord(ConsumerRecord source, Decoded key, Decoded value) {
    public static DecodedRecord of(ConsumerRecord source, Decoder keys, Decoder values) {
        return new DecodedRecord(source, keys.decode(source.record()), values.decode(source.record()));
    }

    /** Without decoding. */
    public static DecodedRecord raw(ConsumerRecord source) {
        return of(source, Decoder.NONE, Decoder.NONE);
    }

    public Decoded get(Part part) {
        return part == Part.KEY ? key : value;
    }

    /** Null unless the part is decoded, or is JSON without a schema. */
    public @Nullable JsonElement json(Part part) {
        if (get(part) instanceof Decoded.Value decoded) {
            return decoded.json();
        }
        String text = isTooLarge(part) ? null : text(part);
        try {
            return text == null ? null : StrictJson.parse(text);
        } catch (SchemaException e) {
            return null;
        }
    }

    /** Whether the part was not decoded for a reason that may pass. */
    public boolean mayDecodeLater(Part part) {
        return get(part) instanceof Decoded.Failed failed && failed.isTransient();
    }

    /** Too large to be copied and parsed. */
    boolean isTooLarge(Part part) {
        ByteBuffer bytes = part.of(source.record());
        return bytes != null && bytes.remaining() > Limits.MAX_VALUE_BYTES;
    }

    /** JSON on one line if the part is decoded, else its bytes as UTF-8. */
    public @Nullable String text(Part part) {
        return get(part) instanceof Decoded.Value decoded
                ? Output.Json.text(decoded.json())
                : utf8(part.of(source.record()));
    }

    /** Whether the key, the value or a header has this text. In a decoded string it is found without JSON's escapes too. */
    public boolean contains(String wanted) {
        for (Part part : Part.values()) {
            String text = text(part);
            if (has(text, wanted) || (get(part) instanceof Decoded.Value && has(text, escaped(wanted)))) {
                return true;
            }
        }
        return source.record().headers().stream()
                .anyMatch(header -> has(header.key(), wanted) || has(utf8(header.value()), wanted));
    }

    private static String escaped(String text) {
        String quoted = Output.Json.text(new JsonPrimitive(text));
        return quoted.substring(1, quoted.length() - 1);
    }

    private static boolean has(@Nullable String text, String wanted) {
        return text != null && text.contains(wanted);
    }

    private static @Nullable String utf8(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : UTF_8.decode(bytes.duplicate()).toString();
    }
}
