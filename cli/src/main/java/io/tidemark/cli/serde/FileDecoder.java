package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Decodes by a schema file, with or without a registry's prefix. */
final class FileDecoder extends PartDecoder {
    private final SchemaFile file;
    private final String message;
    private final String format;
    private volatile Types.@Nullable Choice chosen;

    /**
     * @param message empty if the user has named none
     * @param format auto, bare or prefixed
     */
    FileDecoder(Part part, SchemaFile file, String message, String format) {
        super(part);
        this.file = file;
        this.message = message;
        this.format = format;
    }

    @Override
    Decoded decodeBytes(ByteBuffer bytes, LogRecord record) throws SchemaException {
        Frame frame = format.equals(Serdes.BARE) ? null : Frame.of(record, part);
        if (format.equals(Serdes.PREFIXED)) {
            return frame == null ? new Decoded.Failed(NO_FRAME) : framed(frame);
        } else if (frame == null) {
            return bare(bytes);
        }
        // Protobuf and JSON never begin with a zero byte, but Avro can.
        return frame.isInHeader() || file.types().kind() != SchemaKind.AVRO ? framed(frame) : either(bytes, frame);
    }

    private Decoded either(ByteBuffer bytes, Frame frame) throws SchemaException {
        Decoded bare;
        try {
            bare = bare(bytes);
        } catch (SchemaException e) {
            return framed(frame);
        }
        try {
            framed(frame);
        } catch (SchemaException e) {
            return bare;
        }
        return new Decoded.Failed("it fits " + file.name() + " both with and without a registry's prefix; give "
                + part.option("format") + " prefixed or bare");
    }

    /** Not at the start: records with a prefix need no choice among several messages. */
    private Types.Choice choice() throws SchemaException {
        Types.Choice choice = chosen;
        if (choice == null) {
            choice = file.types().choose(message, part);
            chosen = choice;
        }
        return choice;
    }

    private Decoded bare(ByteBuffer bytes) throws SchemaException {
        Schema type = choice().bare();
        return new Decoded.Value(type.decode(bytes), file.describe(type));
    }

    private Decoded framed(Frame frame) throws SchemaException {
        Schema type = message.isEmpty() ? file.types().of(frame) : named(frame);
        return new Decoded.Value(type.decode(frame.payload()), file.describe(type) + ", as " + frame.id());
    }

    /** The indexes count in the writer's file, whose messages may be in another order. */
    private Schema named(Frame frame) throws SchemaException {
        Types.Choice choice = choice();
        if (!file.types().admits(frame, choice) && !format.equals(Serdes.PREFIXED)) {
            throw new SchemaException("its prefix may name another message than " + message + "; "
                    + part.option("format") + " prefixed overrides that");
        }
        return choice.framed();
    }
}
