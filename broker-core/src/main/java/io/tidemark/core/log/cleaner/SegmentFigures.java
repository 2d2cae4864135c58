package io.tidemark.core.log.cleaner;

/**
 * What the planner knows of a segment.
 *
 * @param base first offset that may be in it
 * @param sizeBytes bytes in it
 * @param firstTimestampMs the time of its first batch, or of its first write; -1 if nobody asked
 * @param largestTimestampMs the time of its newest record; -1 if it has none or nobody asked
 */
record SegmentFigures(long base, int sizeBytes, long firstTimestampMs, long largestTimestampMs) {}
