package io.tidemark.core.log;

/**
 * Bounds what clients can make the logs of one broker keep on its heap.
 *
 * @param producers states of idempotent producers; at the limit a log forgets the one that was silent longest
 * @param segments at the limit a log ignores settings that would make small segments
 * @param indexEntries of active segments; at the limit a log rolls, which moves its indexes off the heap
 * @param openTransactions at the limit a leader opens no more; a follower copies all
 */
public record LogLimits(
        SharedLimit producers, SharedLimit segments, SharedLimit indexEntries, SharedLimit openTransactions) {
    /** The heap that a broker has unless it is told otherwise. */
    static final long DEFAULT_HEAP_BYTES = 1L << 30;

    /** A state with a full window takes about 400 bytes, so all take a tenth of the heap. */
    private static final int HEAP_PER_PRODUCER = 4 << 10;

    /** A sealed segment takes less than 2 KiB. */
    private static final int HEAP_PER_SEGMENT = 16 << 10;

    /** An entry has 8 or 12 bytes, in an array that doubles. */
    private static final int HEAP_PER_INDEX_ENTRY = 128;

    /** A producer with an open transaction is never evicted, so these are a part of all states. */
    private static final int PRODUCERS_PER_TRANSACTION = 2;

    private static final int MIN_PRODUCERS = 16;
    private static final int MIN_SEGMENTS = 16;
    private static final int MIN_INDEX_ENTRIES = 1_024;

    /** Each roll copies the log's map of segments. */
    private static final int MAX_SEGMENTS = 10_000;

    /** With the limit of open transactions that follows from that of producers. */
    public LogLimits(SharedLimit producers, SharedLimit segments, SharedLimit indexEntries) {
        this(
                producers,
                segments,
                indexEntries,
                new SharedLimit(
                        producers.limit() / PRODUCERS_PER_TRANSACTION,
                        MIN_PRODUCERS,
                        ProducerStates.MAX_PRODUCERS / PRODUCERS_PER_TRANSACTION));
    }

    /** The limits of a broker with a heap of this size. */
    public static LogLimits forHeap(long heapBytes) {
        return new LogLimits(
                new SharedLimit(heapBytes / HEAP_PER_PRODUCER, MIN_PRODUCERS, ProducerStates.MAX_PRODUCERS),
                new SharedLimit(heapBytes / HEAP_PER_SEGMENT, MIN_SEGMENTS, MAX_SEGMENTS),
                new SharedLimit(heapBytes / HEAP_PER_INDEX_ENTRY, MIN_INDEX_ENTRIES, Integer.MAX_VALUE));
    }
}
