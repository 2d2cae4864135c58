package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;

/** What all decoders do alike: a null stays null, and a misfit becomes a result. */
abstract class PartDecoder implements Decoder {
    static final String NO_FRAME = "it has no schema id, in a prefix or in a header";

    final Part part;

    PartDecoder(Part part) {
        this.part = part;
    }

    @Override
    public final Decoded decode(LogRecord record) {
        ByteBuffer bytes = part.of(record);
        try {
            return bytes == null ? new Decoded.Raw() : decodeBytes(bytes, record);
        } catch (SchemaException e) {
            return new Decoded.Failed(String.valueOf(e.getMessage()));
        }
    }

    abstract Decoded decodeBytes(ByteBuffer bytes, LogRecord record) throws SchemaException;
}
