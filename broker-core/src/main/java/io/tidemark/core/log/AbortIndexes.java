package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.cleaner.CleanableLog.Replacement;
import io.tidemark.core.log.cleaner.SegmentSwap;
import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.BatchScan;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@link AbortIndex}es complete where appends do not: at a start, and for a cleaned segment.
 *
 * <p>From a log's first abort marker on, every sealed segment has a file, even without entries. The producer snapshot says where that
 * marker is, so a missing file is never taken for a segment without aborts.
 */
final class AbortIndexes {
    private static final Logger LOG = LoggerFactory.getLogger(AbortIndexes.class);

    /** A replay's first trusted offset, so that it reads only the batches that open or end a transaction beyond their headers. */
    private static final long TRUST_ALL = 0;

    private AbortIndexes() {}

    /**
     * Loads the indexes of a log that nobody uses yet, and rebuilds those that are missing, incomplete or damaged.
     *
     * @param present the bases of the segments that have a file
     */
    static void load(LogView view, Set<Long> present, long firstAbortOffset, ProducerRebuild rebuild)
            throws IOException {
        ProducerReplay replay = null;
        for (Segment segment : view.segments().all()) {
            long endOffset = view.upperOffset(segment);
            boolean isComplete = present.contains(segment.base())
                    ? segment.aborts().load(endOffset)
                    : endOffset <= firstAbortOffset || segment.sizeBytes() == 0;
            if (isComplete) {
                continue;
            }
            LOG.info("rebuilding {}", segment.files().aborts());
            long firstNeeded = Math.min(Math.max(segment.base(), firstAbortOffset), endOffset);
            Optional<ProducerSnapshot> snapshot = rebuild.newest(view, firstNeeded);
            if (replay == null || (snapshot.isPresent() && snapshot.get().endOffset() > replay.nextOffset())) {
                replay = new ProducerReplay(view, new ProducerStates(), snapshot, TRUST_ALL);
            }
            replay.upTo(segment.base(), entry -> {});
            Writer writer = new Writer(segment.aborts());
            replay.upTo(endOffset, writer);
            writer.finish(endOffset);
        }
    }

    /**
     * Writes the index of a cleaned segment, durably: the entries of the old segments whose marker is still there. A consumer forgets an
     * aborted transaction only at its marker, so an entry without one would hide the producer's later transactions.
     */
    static AbortIndex ofCleaned(SegmentSpace space, Replacement replacement) throws IOException {
        SegmentFiles files =
                SegmentSwap.cleaned(space.directory(), replacement.first().base(), replacement.endBase());
        AbortIndex index = new AbortIndex(space.io(), files);
        if (replacement.segments().stream().noneMatch(old -> old.aborts().hasFile())) {
            return index;
        }
        Writer writer = new Writer(index);
        try (FileHandle log = space.io().openForRead(files.log())) {
            BatchScan scan = new BatchScan(log, 0, Math.toIntExact(log.size()), BatchScan.WINDOW_BYTES);
            for (Segment old : replacement.segments()) {
                old.aborts().search(old.base(), Long.MAX_VALUE, entry -> {
                    if (hasMarkerAt(scan, entry.txn().markerOffset())) {
                        writer.accept(entry);
                    }
                });
            }
            if (scan.fault() != null) {
                throw new IOException(files.log() + " is damaged: " + scan.fault());
            }
        }
        writer.finish(replacement.endBase());
        return index;
    }

    /** Moves the scan forward to the offset. */
    private static boolean hasMarkerAt(BatchScan scan, long offset) throws IOException {
        while (scan.lastOffset() < offset) {
            if (!scan.next()) {
                return false;
            }
        }
        RecordBatch batch = scan.header();
        return batch.baseOffset() == offset && batch.isControl() && batch.recordCount() > 0;
    }

    /** Writes a whole index in bounded memory. */
    private static final class Writer implements AbortIndex.Sink {
        private static final int ENTRIES_PER_WRITE = 1_024;

        private final AbortIndex index;
        private final List<AbortIndex.Entry> pending = new ArrayList<>();

        Writer(AbortIndex index) {
            this.index = index;
        }

        @Override
        public void accept(AbortIndex.Entry entry) throws IOException {
            pending.add(entry);
            if (pending.size() == ENTRIES_PER_WRITE) {
                index.append(pending);
                pending.clear();
            }
        }

        void finish(long endOffset) throws IOException {
            index.append(pending);
            index.seal(endOffset);
            index.force();
        }
    }
}
