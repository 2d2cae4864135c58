package io.tidemark.server.share;

import io.tidemark.record.Header;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record for a dead-letter topic.
 *
 * @param offset of the record that was given up
 */
public record DeadLetter(
        long offset, @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers) {
    /** An estimate for a header's objects, which are larger than most headers. */
    private static final int HEADER_OVERHEAD_BYTES = 150;

    long heapBytes() {
        return RecordBatchBuilder.sizeBytesUpperBound(key, value, headers)
                + (long) HEADER_OVERHEAD_BYTES * headers.size();
    }
}
