package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.support.Output;
import io.tidemark.client.consumer.ConsumerRecord;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record with what became of its key and value. Not thread-safe. */
public final class DecodedRecord {
    private final ConsumerRecord source;
    private final Decoded key;
    private final Decoded value;

    /** The parts without a schema that have been tried as JSON, so that several conditions cost one parse. */
    private @Nullable Map<Part, Optional<JsonElement>> parsed;

    public DecodedRecord(ConsumerRecord source, Decoded key, Decoded value) {
        this.source = source;
        this.key = key;
        this.value = value;
    }

    public static DecodedRecord of(ConsumerRecord source, Decoder keys, Decoder values) {
        return new DecodedRecord(source, keys.decode(source.record()), values.decode(source.record()));
    }

    /** Without decoding. */
    public static DecodedRecord raw(ConsumerRecord source) {
        return of(source, Decoder.NONE, Decoder.NONE);
    }

    public ConsumerRecord source() {
        return source;
    }

    public Decoded key() {
        return key;
    }

    public Decoded value() {
        return value;
    }

    public Decoded get(Part part) {
        return part == Part.KEY ? key : value;
    }

    /** Null unless the part is decoded, or is JSON without a schema. */
    public @Nullable JsonElement json(Part part) {
        if (get(part) instanceof Decoded.Value decoded) {
            return decoded.json();
        }
        if (parsed == null) {
            parsed = new EnumMap<>(Part.class);
        }
        return parsed.computeIfAbsent(part, this::parse).orElse(null);
    }

    private Optional<JsonElement> parse(Part part) {
        String text = isTooLarge(part) ? null : text(part);
        try {
            return text == null ? Optional.empty() : Optional.of(StrictJson.parse(text));
        } catch (SchemaException e) {
            return Optional.empty();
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

    private static @Nullable String utf8(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : UTF_8.decode(bytes.duplicate()).toString();
    }
}
