package io.tidemark.model;

/**
 * An aborted transaction in one partition.
 *
 * @param firstOffset of its first record there
 * @param markerOffset of its marker
 */
public record AbortedTxn(long producerId, long firstOffset, long markerOffset) {}
