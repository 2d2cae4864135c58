package io.tidemark.core.log.cleaner;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.cleaner.internal.CleanerDeletions;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * What the cleaner sees of a log and may do to it. Thread-safe. A log that was closed or deleted answers so; an I/O error fences
 * it and is a {@link KafkaStorageException}.
 */
public interface CleanableLog {
    TopicPartition partition();

    /** Tells a log from another one of the same name. */
    TopicId topicId();

    /** Its present settings. */
    LogConfig config();

    /** Where its files are. */
    SegmentSpace space();

    /** Whether it was closed or deleted: then errors of its files mean nothing. */
    boolean isClosed();

    /** How often it was truncated; a truncation counts itself before it touches a file. */
    long truncations();

    /** The log as it is now, without a lock; empty if it is closed. */
    Optional<Snapshot> snapshot();

    /**
     * Makes its start offset durable. Only then may what lies below count as clean without having been mapped: a kill would bring
     * it back, and a tombstone in it would go without the values that it deletes.
     */
    void recordStartOffset();

    /**
     * The log as a pass begins with it: everything below its committed bound is durable too, so that what takes a record's place is
     * never worth less. Waits for the disk. Empty if the log is closed.
     */
    Optional<Source> begin();

    /**
     * Puts one segment in the place of several, in one step for readers and for a crash; who reads the old ones finishes. Later
     * segments keep their start positions.
     *
     * @return {@link Replaced#ABORTED}, and nothing changed, if the log was closed or truncated since the pass began, or one
     *     of the segments went
     */
    Replaced replace(Replacement replacement);

    /** Frees the batches of a copy that is given up in steps, if they are large. The caller unlinks what is left. Not part of the API. */
    default void discardIfLarge(SegmentFiles copy, long sizeBytes) {}

    /** What it keeps for other replicas, and what it has forgotten. Not part of the API. */
    default CleanerDeletions deletions() {
        return CleanerDeletions.NONE;
    }

    /** Those below the committed bound of its snapshots. */
    default Transactions transactions() {
        return new Transactions((from, to) -> List.of(), 0);
    }

    /** Whole batches from the one that holds the offset on, also of the active segment; empty if they are corrupt or gone. */
    default Optional<ByteBuffer> read(long offset, int maxBytes) {
        return Optional.empty();
    }

    /**
     * Begins a search for damage, which the log then reports as if the scrubber had found it. Each call of the result checks about
     * {@code stepBytes} and returns the bytes read; empty at the end, or once a damage is known. Not part of the API.
     */
    default Supplier<OptionalLong> damageSearch(int stepBytes) {
        return OptionalLong::empty;
    }

    /**
     * A log at one moment.
     *
     * @param segments in order; the last one is active
     * @param committedBound not above the last stable offset
     * @param truncations so far
     */
    record Snapshot(
            List<Segment> segments,
            long startOffset,
            long endOffset,
            long committedBound,
            long truncations,
            LogConfig config) {
        /** Copies the list. */
        public Snapshot {
            segments = List.copyOf(segments);
        }
    }

    /**
     * What a pass begins with.
     *
     * @param keptFrom by the id of each live producer, the last offset of its last batch that is committed and durable; 0 if
     *     that is not known
     */
    record Source(Snapshot snapshot, Map<Long, Long> keptFrom, Transactions transactions) {
        /** Of a log without transactions. */
        public Source(Snapshot snapshot, Map<Long, Long> keptFrom) {
            this(snapshot, keptFrom, new Transactions((from, to) -> List.of(), 0));
        }
    }

    /**
     * The transactions below a snapshot's committed bound, which have all ended.
     *
     * @param replicatedBound every replica has the markers below it
     */
    record Transactions(Aborted aborted, long replicatedBound) {}

    /** As {@link io.tidemark.core.log.LogTransactions#aborted}. */
    interface Aborted {
        List<AbortedTxn> between(long fromOffset, long toOffset);
    }

    /**
     * What takes whose place.
     *
     * @param basis the log as the pass began
     * @param segments neighbours, all sealed, all below the committed bound
     * @param endBase base of the segment behind them; the new one, durable, is in the files that {@link SegmentSwap} has for the two
     *     bases
     */
    record Replacement(Snapshot basis, List<Segment> segments, long endBase) {
        /** The first of the segments, whose name the new one gets. */
        public Segment first() {
            return segments.getFirst();
        }
    }

    /** What became of a replacement. */
    enum Replaced {
        DONE,
        ABORTED
    }
}
