package io.tidemark.cli.records;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.serde.EncodeOptions;
import io.tidemark.cli.serde.Encoder;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.record.Header;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the bytes of a key or value from the input of {@code produce}.
 *
 * @param encoder null to send the input's bytes
 * @param isRaw whether the user has asked for those bytes
 */
record PartEncoder(Part part, @Nullable Encoder encoder, boolean isRaw) {
    static PartEncoder none(Part part) {
        return new PartEncoder(part, null, false);
    }

    static PartEncoder of(Part part, EncodeOptions options) {
        return new PartEncoder(part, options.encoder(part), options.isRaw(part));
    }

    boolean encodes() {
        return encoder != null;
    }

    /** For people. */
    String format() {
        return encoder == null ? Serdes.RAW : encoder.format();
    }

    /** Readers prefer a schema id in a header to the prefix, so that of the earlier bytes must not be kept. */
    boolean outdates(Header header) {
        return encodes() && header.key().equals(part.schemaHeader());
    }

    /** @throws IllegalArgumentException that names the part and the field */
    @Nullable
    ByteBuffer apply(@Nullable ByteBuffer bytes, InputRecord record) {
        String decoded = record.decoded.get(part);
        if (encoder == null) {
            // Otherwise an edit of the decoded form would be dropped in silence.
            if (decoded != null && !isRaw) {
                throw refusal("to encode \"" + part.word() + RecordJson.DECODED + "\", give " + part.option("subject")
                        + ", "
                        + part.option("schema") + " or " + part.option("format") + "; to send the stored bytes, "
                        + part.option("format") + " raw");
            } else if (decoded != null && (part == Part.KEY ? record.key : record.value) == null) {
                throw refusal("the line has no stored bytes for " + part.option("format") + " raw");
            }
            return bytes;
        }
        try {
            if (decoded != null) {
                return ByteBuffer.wrap(encoder.encode(decoded));
            }
            return bytes == null ? null : ByteBuffer.wrap(encoder.encode(json(bytes, record)));
        } catch (SchemaException e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
    }

    private String json(ByteBuffer bytes, InputRecord record) {
        String text = Bytes.text(bytes);
        if (record.undecodable.contains(part)) {
            throw refusal("consume could not decode it, so it cannot be encoded again");
        } else if (!Bytes.isUtf8(bytes)) {
            throw refusal("it is not UTF-8 text");
        } else if (text.isBlank()) {
            throw refusal("it is empty; -Z sends null for that, and --skip-blank-lines skips a blank line");
        }
        return text;
    }

    private IllegalArgumentException refusal(String problem) {
        return new IllegalArgumentException(part.word() + ": " + problem);
    }
}
