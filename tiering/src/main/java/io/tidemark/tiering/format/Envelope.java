package io.tidemark.tiering.format;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tidemark.tiering.store.StoreException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A protobuf message, followed by its length and its CRC-32C. */
public final class Envelope {
    /** The limit for a manifest, a page or a trailer. */
    public static final int MAX_BYTES = 64 << 20;

    private static final int FOOTER_BYTES = 2 * Integer.BYTES;

    private Envelope() {}

    /** The CRC-32C of the remaining bytes. */
    public static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    static ByteBuffer wrap(MessageLite message) {
        ByteBuffer body = ByteBuffer.wrap(message.toByteArray());
        return ByteBuffer.allocate(body.remaining() + FOOTER_BYTES)
                .put(body.duplicate())
                .putInt(body.remaining())
                .putInt(crc(body))
                .flip();
    }

    /** The CRC that the footer of an envelope holds. */
    public static int storedCrc(ByteBuffer envelope) {
        return envelope.getInt(envelope.limit() - Integer.BYTES);
    }

    /** Unwraps the trailer or page that an extent names. */
    static <T> T unwrap(Extent extent, ByteBuffer envelope, Parser<T> parser) {
        T message = unwrap(extent.name().toString(), envelope, parser);
        if (storedCrc(envelope) != extent.indexCrc()) {
            throw damaged(extent.name().toString(), "it is not the object that the manifest names");
        }
        return message;
    }

    static <T> T unwrap(String name, ByteBuffer envelope, Parser<T> parser) {
        int bodyBytes = envelope.remaining() - FOOTER_BYTES;
        if (bodyBytes < 0 || envelope.getInt(envelope.limit() - FOOTER_BYTES) != bodyBytes) {
            throw damaged(name, "its length is wrong");
        }
        ByteBuffer body = envelope.slice(envelope.position(), bodyBytes);
        if (crc(body) != storedCrc(envelope)) {
            throw damaged(name, "its checksum is wrong");
        }
        try {
            return parser.parseFrom(body);
        } catch (InvalidProtocolBufferException e) {
            throw damaged(name, e.getMessage());
        }
    }

    static StoreException damaged(String name, @Nullable String reason) {
        return new StoreException(StoreException.Kind.DAMAGED, "object " + name + " is damaged: " + reason);
    }
}
