package io.tidemark.model.mirror;

import io.tidemark.model.TopicPartition;
import java.util.List;

/**
 * What one side of a mirror holds in a range of offsets, as hashes. Batches without records, and control batches that are no markers,
 * have no entry.
 *
 * @param nextOffset the entries are complete below it. It is the first offset that was asked for if nothing could be read
 * @param problem why the reading has ended early; may be empty even if nothing was read
 */
public record Digests(List<Entry> entries, long nextOffset, String problem) {
    /** Which log is read. */
    public enum Side {
        MIRROR,
        SOURCE
    }

    /** What an entry stands for. */
    public enum Detail {
        BATCHES,
        /** Batches, whose records are decoded and hashed too. */
        DECODED_BATCHES,
        /** Records, up to the last stable offset. */
        RECORDS
    }

    /** What an entry is. */
    public enum Kind {
        BATCH,
        /** A batch whose CRC is wrong, or whose records cannot be decoded. */
        DAMAGED,
        /** A committed record with a key and a value. */
        VALUE,
        /** A committed record with a key and no value. */
        TOMBSTONE,
        /** What compaction may remove without a successor: a marker, an aborted record, or one without a key. */
        DISPOSABLE
    }

    /** The offsets from {@code fromOffset} to below {@code toOffset}. */
    public record Range(TopicPartition partition, Side side, long fromOffset, long toOffset, Detail detail) {
        public Range {
            if (fromOffset < 0 || toOffset < fromOffset) {
                throw new IllegalArgumentException("no range of offsets: " + fromOffset + " to " + toOffset);
            }
        }
    }

    /**
     * @param epoch -1 if the source stores none
     * @param key the hash of a record's key; else 0
     */
    public record Entry(Kind kind, long offset, long lastOffset, int epoch, long key, long hash) {}

    public Digests {
        entries = List.copyOf(entries);
    }
}
