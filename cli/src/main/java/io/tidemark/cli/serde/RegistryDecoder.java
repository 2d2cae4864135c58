package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Decodes by the schema that each record names. */
final class RegistryDecoder extends PartDecoder {
    private final @Nullable SchemaCache cache;
    private final boolean requiresFrame;

    /** @param cache null without a registry */
    RegistryDecoder(Part part, @Nullable SchemaCache cache, boolean requiresFrame) {
        super(part);
        this.cache = cache;
        this.requiresFrame = requiresFrame;
    }

    @Override
    public boolean isReady(LogRecord record) {
        try {
            Frame frame = Frame.of(record, part);
            return frame == null || cache == null || cache.isReady(frame.id());
        } catch (SchemaException e) {
            return true;
        }
    }

    @Override
    Decoded decodeBytes(ByteBuffer bytes, LogRecord record) throws SchemaException {
        Frame frame = Frame.of(record, part);
        if (frame == null) {
            return requiresFrame ? new Decoded.Failed(NO_FRAME) : new Decoded.Raw();
        } else if (cache == null) {
            return new Decoded.Failed("it seems to have " + frame.id() + ", but no --registry is given");
        }
        SchemaCache.Lookup lookup = cache.get(frame.id());
        if (lookup instanceof SchemaCache.Absent absent) {
            return new Decoded.Failed(
                    frame.id() + ": " + absent.why().reason(), absent.why().isTransient());
        }
        try {
            Types types = ((SchemaCache.Found) lookup).schema().types();
            Schema type = types.of(frame);
            return new Decoded.Value(type.decode(frame.payload()), types.kind().describe(type) + ", " + frame.id());
        } catch (SchemaException e) {
            return new Decoded.Failed(frame.id() + ": " + e.getMessage());
        }
    }
}
