package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The renamed files of a segment. Its batches are cut off piece by piece before the unlink, unless the file has another
 * name. For one thread at a time, without the log's lock.
 */
final class DoomedSegment implements Doomed {
    private static final Logger LOG = LoggerFactory.getLogger(DoomedSegment.class);

    private final LogState state;
    private final long base;
    private final List<Path> files;
    private final LongUnaryOperator harmlessSize;
    private long leftBytes;
    private boolean gone;

    /** Kept open, for the name may pass to a file of a later log in the same directory. */
    private @Nullable FileHandle batches;

    /**
     * @param files at least one; that of the batches first, if there is one
     * @param harmlessSize the largest size up to the given one that leaves what sockets hold unchanged
     */
    DoomedSegment(LogState state, long base, List<Path> files, long sizeBytes, LongUnaryOperator harmlessSize) {
        this.harmlessSize = harmlessSize;
        this.state = state;
        this.base = base;
        this.files = List.copyOf(files);
        this.leftBytes = sizeBytes;
    }

    @Override
    public long leftBytes() {
        return leftBytes;
    }

    @Override
    public boolean isGone() {
        return gone;
    }

    @Override
    public boolean isBeingRead() {
        return state.space.descriptors().hasLingeringUsers(state.space.directory(), base);
    }

    /** @throws KafkaStorageException if the directory could not be forced; the log is fenced */
    @Override
    public long free(long stepBytes) {
        long before = leftBytes;
        if (leftBytes <= stepBytes || !cutTo(leftBytes - stepBytes)) {
            close();
            DelayedDeletion.unlink(state.space.io(), files);
            leftBytes = 0;
            gone = true;
        }
        return before - leftBytes;
    }

    private boolean cutTo(long sizeBytes) {
        try {
            if (batches == null) {
                openUnlessNeeded(files.getFirst());
            }
            if (batches == null) {
                return false;
            }
            // Asked only now that no reader is inside, who could still add a range.
            long keptBytes = harmlessSize.applyAsLong(sizeBytes);
            batches.truncate(keptBytes);
            leftBytes = keptBytes;
            return true;
        } catch (IOException e) {
            LOG.warn("cannot shrink {}; deleting it in one step", files.getFirst(), e);
            return false;
        }
    }

    private void openUnlessNeeded(Path file) throws IOException {
        Files io = state.space.io();
        boolean holdsBatches = String.valueOf(file.getFileName()).contains(SegmentFiles.LOG_SUFFIX);
        if (!holdsBatches || !state.isUsable() || !io.exists(file) || io.hasOtherName(file)) {
            return;
        }
        batches = io.openForAppend(file);
        // Asked with the file open, so that the answers hold for it even if its name has just passed to a later one.
        if (io.hasOtherName(file) || !state.isUsable()) {
            close();
        } else {
            forceRename();
        }
    }

    /** Else a power loss could bring the segment back under its old name, cut short. */
    private void forceRename() {
        try {
            state.space.io().forceDirectory(state.space.directory());
        } catch (IOException e) {
            close();
            RuntimeException failure = state.fenceUnlocked("fsync", e);
            if (!(failure instanceof LogClosedException)) {
                throw failure;
            }
        }
    }

    private void close() {
        FileHandle open = batches;
        batches = null;
        if (open == null) {
            return;
        }
        try {
            open.close();
        } catch (IOException e) {
            LOG.warn("cannot close {}", files.getFirst(), e);
        }
    }
}
