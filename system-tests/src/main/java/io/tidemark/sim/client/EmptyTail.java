package io.tidemark.sim.client;

/**
 * The offsets between a consumer's last record and its position, when it was told of a truncation. Compaction had emptied them, so no poll in
 * the history shows that it had passed them.
 *
 * @param truncatedAt the offset that it was told
 * @param endOffset its position
 */
public record EmptyTail(int process, int partition, long truncatedAt, long firstOffset, long endOffset) {}
