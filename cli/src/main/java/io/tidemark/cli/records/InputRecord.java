package io.tidemark.cli.records;

import io.tidemark.cli.serde.Part;
import io.tidemark.record.Header;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parts of a record that one input line gives; a parser fills them in. */
final class InputRecord {
    /** The most that {@link #detach} copies. */
    static final int MAX_DETACHED_BYTES = 1 << 20;

    /** About what the objects of one header take. */
    private static final int HEADER_BYTES = 128;

    @Nullable
    Integer partition;

    @Nullable
    Long timestampMs;

    @Nullable
    ByteBuffer key;

    @Nullable
    ByteBuffer value;

    final List<Header> headers = new ArrayList<>();

    /** As JSON text. */
    Map<Part, String> decoded = Map.of();

    /** The parts that {@code consume} could not decode. */
    Set<Part> undecodable = Set.of();

    void setPartition(String text) {
        partition = (int) number("the partition", text, 0, Integer.MAX_VALUE);
    }

    void setTimestampMs(String text) {
        timestampMs = number("the timestamp", text, RecordBatchBuilder.NO_TIMESTAMP, Long.MAX_VALUE);
    }

    /** Copies the parts out of their batch, which they would keep in memory. Returns false, and copies nothing, if they are large. */
    boolean detach() {
        long bytes = size(key) + size(value);
        for (Header header : headers) {
            bytes += size(header.value()) + header.key().length() + HEADER_BYTES;
        }
        if (bytes > MAX_DETACHED_BYTES) {
            return false;
        }
        key = copy(key);
        value = copy(value);
        headers.replaceAll(header -> new Header(header.key(), copy(header.value())));
        return true;
    }

    private static long size(@Nullable ByteBuffer part) {
        return part == null ? 0 : part.remaining();
    }

    private static @Nullable ByteBuffer copy(@Nullable ByteBuffer part) {
        return part == null
                ? null
                : ByteBuffer.allocate(part.remaining()).put(part.duplicate()).flip();
    }

    private static long number(String what, String text, long min, long max) {
        String problem = what + " must be an integer from " + min + " to " + max;
        try {
            long number = Long.parseLong(text);
            if (number < min || number > max) {
                throw new IllegalArgumentException(problem);
            }
            return number;
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }
}
