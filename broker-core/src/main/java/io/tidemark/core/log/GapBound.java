package io.tidemark.core.log;

import io.tidemark.core.log.segment.SegmentSpace;
import java.io.IOException;

/**
 * The offset from which a log is dense: no gap ends above it. Whoever is about to make a gap raises it first, durably, so any other
 * gap is damage: a base offset with a flipped bit, a file that was cut between two batches, a segment that is gone (decision 0007).
 * It never falls. Thread-safe; asking takes no lock.
 */
final class GapBound {
    /** Nothing is recorded: any gap may be right. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private final LogContext context;
    private volatile long offset;
    private boolean closed;

    /** @param offset what the log's {@link PartitionMetadataFile} says */
    GapBound(LogContext context, long offset) {
        this.context = context;
        this.offset = offset;
    }

    long offset() {
        return offset;
    }

    /** Offsets below {@code gapEnd} may be missing from now on. Waits for the disk if that is news. */
    synchronized void raiseTo(long gapEnd) throws IOException {
        if (gapEnd > offset) {
            record(gapEnd);
        }
    }

    /** A log without a record is taken as it was loaded, and is dense from its end on. */
    synchronized void adoptIfUnknown(long endOffset) throws IOException {
        if (offset == UNKNOWN) {
            record(endOffset);
        }
    }

    /** Nothing is written after this returns: the directory may become another log's. */
    synchronized void close() {
        closed = true;
    }

    private void record(long denseFrom) throws IOException {
        if (!closed) {
            changeFile((file, _) -> file.write(context.topicId(), denseFrom));
            offset = denseFrom;
        }
    }

    /** Writes the file durably. It has one writer at a time, so whoever changes another of its lines does it here. */
    synchronized void changeFile(Change change) throws IOException {
        if (!closed) {
            SegmentSpace space = context.space();
            change.write(new PartitionMetadataFile(space.io(), space.directory()), offset);
            space.io().forceDirectory(space.directory());
        }
    }

    /** A write of the file, which is given the present bound. */
    interface Change {
        void write(PartitionMetadataFile file, long denseFrom) throws IOException;
    }
}
