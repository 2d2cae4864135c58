package io.tidemark.record;

/**
 * Counts the bytes that validation has decompressed, of valid and invalid batches. A few kilobytes can decompress to the limit of
 * a batch, so the size of a request does not bound the time that it takes. Not thread-safe.
 */
public final class DecompressionWork {
    /** No further batch is decompressed once this much has been. */
    public static final long MAX_BYTES = 256L << 20;

    /** Setting up a decompressor costs about as much as this many bytes. */
    private static final long MIN_BATCH_BYTES = 4 << 10;

    private long bytes;

    /** Counts one compressed batch. */
    void addBatch(long decompressedBytes) {
        bytes += Math.max(MIN_BATCH_BYTES, decompressedBytes);
    }

    /** Counts what {@code other} has counted. */
    public void add(DecompressionWork other) {
        bytes += other.bytes;
    }

    public boolean isAtLimit() {
        return bytes >= MAX_BYTES;
    }
}
