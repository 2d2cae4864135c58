package io.tidemark.record;

/**
 * What a reader is willing to decode from one batch; a batch beyond it raises {@link InvalidBatchException}.
 *
 * <p>The limits hold while bytes are read, not before: memory grows with what was really there, so a batch that claims
 * more than it holds costs no more than it holds.
 *
 * @param maxRecords records in a batch; a leader applies it to the sum of their headers too
 * @param maxRecordBytes one record, decompressed
 * @param maxDecompressedBytes all records of a batch, decompressed; for an uncompressed batch its length is the limit
 */
public record DecodeLimits(int maxRecords, int maxRecordBytes, long maxDecompressedBytes) {
    private static final int DEFAULT_BYTES = 256 * 1024 * 1024;

    /**
     * What readers accept: 256 MiB of decompressed bytes in a batch, which no stored batch exceeds. It bounds the number and the
     * size of records too.
     */
    public static final DecodeLimits DEFAULT = new DecodeLimits(Integer.MAX_VALUE, DEFAULT_BYTES, DEFAULT_BYTES);

    /**
     * What a leader accepts. The cleaner and the plain API decode a batch on a broker's heap, so compression must not admit more than
     * an uncompressed batch holds. Each record and each header becomes an object there, so their numbers are bounded too.
     */
    public static final DecodeLimits PRODUCED =
            new DecodeLimits(500_000, ProducedLimits.MAX_BATCH_BYTES, ProducedLimits.MAX_BATCH_BYTES);

    public DecodeLimits {
        if (maxRecords < 0 || maxRecordBytes < 0 || maxDecompressedBytes < 0) {
            throw new IllegalArgumentException("negative limit: " + maxRecords + " records, " + maxRecordBytes
                    + " bytes in a record, " + maxDecompressedBytes + " bytes in all");
        }
    }
}
