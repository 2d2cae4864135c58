package io.tidemark.core.log;

import io.tidemark.core.buffer.ReadLease;

/**
 * What to read.
 *
 * @param offset first offset wanted
 * @param maxBytes limit of the answer
 * @param limitOffset only batches whose last offset is below this; {@link #TO_END} for the log's end
 * @param minimum whether a batch larger than {@code maxBytes} is returned whole when it is the first
 * @param lease where the batches go if it has room; they are then valid until it is released
 */
public record ReadRequest(long offset, int maxBytes, long limitOffset, Minimum minimum, ReadLease lease) {
    /** No limit but the log's end. */
    public static final long TO_END = Long.MAX_VALUE;

    /** For batches that the caller owns. */
    public ReadRequest(long offset, int maxBytes, long limitOffset, Minimum minimum) {
        this(offset, maxBytes, limitOffset, minimum, ReadLease.NONE);
    }

    /** What to do when the first batch exceeds the byte limit (KAFKA-2063). */
    public enum Minimum {
        ONE_BATCH,
        NONE
    }
}
