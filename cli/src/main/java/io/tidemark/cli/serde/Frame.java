package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key or value in the wire format of Confluent's registry. Its prefix is a zero byte and the schema's id in four bytes; or a header has
 * a byte 1 and the schema's GUID. For Protobuf, the indexes of the message in its file follow the id. Not thread-safe.
 */
final class Frame {
    private static final byte BY_NUMBER = 0;
    private static final byte BY_GUID = 1;
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;
    private static final int GUID_BYTES = 16;

    /** No Protobuf message begins with a lower byte, since field numbers begin at 1. */
    private static final int LOWEST_TAG = 8;

    private final SchemaId id;
    private final ByteBuffer afterId;

    /** Null if the payload follows the id. */
    private final @Nullable ByteBuffer separatePayload;

    private Frame(SchemaId id, ByteBuffer afterId, @Nullable ByteBuffer separatePayload) {
        this.id = id;
        this.afterId = afterId;
        this.separatePayload = separatePayload;
    }

    /** Null if the part is null or names no schema. The last header counts before a prefix, as in Confluent's deserializers. */
    static @Nullable Frame of(LogRecord record, Part part) throws SchemaException {
        ByteBuffer bytes = part.of(record);
        if (bytes == null) {
            return null;
        }
        ByteBuffer named = null;
        for (Header header : record.headers()) {
            if (header.key().equals(part.schemaHeader())) {
                named = header.value();
            }
        }
        ByteBuffer in = (named == null ? bytes : named).slice();
        // Ids begin at 1. So small 64-bit numbers are not taken for a prefix.
        if (in.remaining() >= PREFIX_BYTES && in.get(0) == BY_NUMBER && in.getInt(1) > 0) {
            return new Frame(SchemaId.of(in.position(1).getInt()), in, named == null ? null : bytes);
        } else if (named == null) {
            return null;
        } else if (in.remaining() > GUID_BYTES && in.get() == BY_GUID) {
            return new Frame(new SchemaId(0, new UUID(in.getLong(), in.getLong())), in, bytes);
        }
        throw new SchemaException("the header " + part.schemaHeader() + " holds no schema id");
    }

    /** @param indexes empty unless the schema is Protobuf */
    static byte[] prefix(int id, List<Integer> indexes) {
        ByteBuffer out = ByteBuffer.allocate(PREFIX_BYTES + ZigZag.MAX_BYTES * (indexes.size() + 1));
        out.put(BY_NUMBER).putInt(id);
        if (indexes.equals(List.of(0))) {
            ZigZag.write(out, 0);
        } else if (!indexes.isEmpty()) {
            ZigZag.write(out, indexes.size());
            indexes.forEach(index -> ZigZag.write(out, index));
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    SchemaId id() {
        return id;
    }

    boolean isInHeader() {
        return separatePayload != null;
    }

    /**
     * Whether the message follows the id at once, as KafkaJS's serializer writes it.
     *
     * @param depth the most indexes that a message of the schema has
     */
    boolean lacksIndexes(int depth) {
        return !isInHeader() && nextByte() >= LOWEST_TAG && nextByte() > 2 * depth;
    }

    /** Call it once, before {@link #payload}. A count of zero stands for the first message. */
    List<Integer> readIndexes() throws SchemaException {
        // Confluent's Python serializer once wrote plain varints. A count of 1 shows that, since in zigzag it is -1.
        if (nextByte() == 1 && afterId.remaining() > 1 && afterId.get(afterId.position() + 1) >= 0) {
            afterId.get();
            return List.of((int) afterId.get());
        }
        List<Integer> indexes = new ArrayList<>();
        for (int left = readUpTo(Limits.MAX_DEPTH); left > 0; left--) {
            indexes.add(readUpTo(Integer.MAX_VALUE));
        }
        return indexes.isEmpty() ? List.of(0) : indexes;
    }

    /** -1 at the end. */
    private int nextByte() {
        return afterId.hasRemaining() ? Byte.toUnsignedInt(afterId.get(afterId.position())) : -1;
    }

    private int readUpTo(int max) throws SchemaException {
        long number = ZigZag.read(afterId);
        if (number < 0 || number > max) {
            throw new SchemaException("the Protobuf message indexes after the schema id are not valid");
        }
        return (int) number;
    }

    ByteBuffer payload() {
        return (separatePayload == null ? afterId : separatePayload).slice();
    }
}
