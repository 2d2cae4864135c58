package io.tidemark.core.log;

import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.runtime.KafkaStorageException;
import java.io.IOException;

/** Keeps a log's {@link DeletedBound} in its {@link PartitionMetadataFile}, ahead of the start offset. Thread-safe. */
final class DeletedBoundWriter {
    private final LogContext context;
    private final GapBound gaps;
    private final long loadedStart;
    private volatile DeletedBound bound;

    /** What the file says. Guarded by this. */
    private DeletedBound recorded;

    DeletedBoundWriter(LogContext context, GapBound gaps, DeletedBound recorded, long loadedStart) {
        this.context = context;
        this.gaps = gaps;
        this.loadedStart = loadedStart;
        this.recorded = recorded;
        this.bound = recorded;
    }

    DeletedBound bound() {
        return bound;
    }

    void bound(DeletedBound next) {
        bound = next;
    }

    /** To be called before that start offset becomes durable. Waits for the disk if the bound has changed. */
    synchronized void recordBefore(long startOffset) {
        DeletedBound next = bound;
        // A generation alone waits for the first eviction, so that a broker does not write the files of all logs at
        // once.
        boolean canWait = next.offset() == recorded.offset() && startOffset == loadedStart;
        if (next.generation() <= 0 || next.equals(recorded) || canWait) {
            return;
        }
        try {
            gaps.changeFile((file, denseFrom) -> file.write(context.topicId(), denseFrom, next));
        } catch (IOException e) {
            throw new KafkaStorageException(
                    "record the deleted offsets of", context.space().directory(), e);
        }
        recorded = next;
    }
}
