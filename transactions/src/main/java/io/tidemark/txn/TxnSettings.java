package io.tidemark.txn;

/**
 * The limits of a transaction coordinator.
 *
 * @param maxTimeoutMs the longest transaction timeout that a producer may ask for
 * @param idExpirationMs how long an id without an open transaction is kept after its last change
 * @param maxHeapBytes of all shards of a broker, by {@link StoredTxn#heapBytes}
 */
public record TxnSettings(int maxTimeoutMs, long idExpirationMs, long maxHeapBytes) {
    /** Of a transactional id, in characters. */
    public static final int MAX_ID_LENGTH = 1024;

    /** Of one transaction: room for two of the largest topics, and for groups' offsets. */
    public static final int MAX_PARTITIONS = 25_000;

    public TxnSettings {
        if (maxTimeoutMs <= 0 || idExpirationMs <= 0 || maxHeapBytes <= 0) {
            throw new IllegalArgumentException("the limits of transactions must be positive");
        }
        // A century, so that a deadline fits into a long even in nanoseconds.
        idExpirationMs = Math.min(idExpirationMs, 36_500 * 86_400_000L);
    }
}
