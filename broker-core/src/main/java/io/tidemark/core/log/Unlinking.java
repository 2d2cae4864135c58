package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.DelayedDeletion.Doomed;
import io.tidemark.core.runtime.KafkaStorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of segments that go together, in small steps with a rest behind each (S49). To unlink a large file at once keeps
 * the disk busy, for hundreds of milliseconds if it discards, and an append that needs anything from the disk waits as long. So such
 * a file is cut shorter step by step first, unless somebody would miss its bytes: a reader inside it (S44), or another name of it.
 *
 * <p>On the scheduler, one step after the other, without the log's lock. If the scheduler closes in between, the next start sweeps
 * what is left (S54).
 */
final class Unlinking {
    private static final Logger LOG = LoggerFactory.getLogger(Unlinking.class);

    private static final long MIN_STEP_BYTES = 1 << 20;
    private static final Duration REST = Duration.ofMillis(3);

    /** Beyond 8 GiB the steps grow instead of their number: a log that is written fast is rid of its files as soon as any. */
    private static final int STEPS = 8_192;

    private final LogState state;
    private final Files io;
    private final Deque<Doomed> doomed;
    private final long stepBytes;

    /** The batches of the first of {@link #doomed}. By a handle, for a later segment may be renamed to the same name. */
    private @Nullable FileHandle shrinking;

    /** @param doomed is this object's from now on */
    Unlinking(LogState state, Deque<Doomed> doomed) {
        this.state = state;
        this.io = state.space.io();
        this.doomed = doomed;
        long bytes = 0;
        for (Doomed segment : doomed) {
            bytes += segment.sizeBytes();
        }
        this.stepBytes = stepBytes(bytes);
    }

    /** What a step frees if so much goes in all. */
    static long stepBytes(long totalBytes) {
        return Math.max(MIN_STEP_BYTES, totalBytes / STEPS);
    }

    /**
     * Frees a step's bytes, and schedules the next step if any are left.
     *
     * @throws KafkaStorageException if the directory could not be forced; the log is fenced
     */
    void step() {
        long freedBytes = 0;
        while (!doomed.isEmpty() && freedBytes < stepBytes) {
            Doomed next = doomed.element();
            if (next.sizeBytes() <= stepBytes || !shrink(next.files().get(0))) {
                closeShrinking();
                DelayedDeletion.unlink(io, doomed.remove().files());
            }
            freedBytes += next.sizeBytes();
        }
        if (!doomed.isEmpty()) {
            state.scheduler.schedule(REST, this::step);
        }
    }

    /** Cuts a step's bytes off; false if it is time to unlink the file instead. */
    private boolean shrink(Path file) {
        try {
            FileHandle handle = shrinking == null ? openUnlessNeeded(file) : shrinking;
            long leftBytes = handle == null ? 0 : handle.size() - stepBytes;
            if (handle == null || leftBytes <= 0) {
                return false;
            }
            handle.truncate(leftBytes);
            return true;
        } catch (IOException e) {
            LOG.warn("cannot shrink {}; it is unlinked as it is", file, e);
            return false;
        }
    }

    private @Nullable FileHandle openUnlessNeeded(Path file) throws IOException {
        if (state.isClosed() || !io.exists(file) || io.hasOtherName(file)) {
            return null;
        }
        shrinking = io.openForAppend(file);
        // Asked with the file open, so that the answers hold for it even if its name has just passed to a later one.
        boolean isNeeded = io.hasOtherName(file) || state.space.descriptors().hasLingeringUsers();
        return !isNeeded && forceRename() ? shrinking : null;
    }

    /** Else a power loss could bring the segment back under its old name, cut short. False if the log was closed meanwhile. */
    private boolean forceRename() {
        try {
            io.forceDirectory(state.space.directory());
            return true;
        } catch (IOException e) {
            closeShrinking();
            RuntimeException failure = state.fenceUnlocked("force", e);
            if (failure instanceof LogClosedException) {
                return false;
            }
            throw failure;
        }
    }

    private void closeShrinking() {
        FileHandle handle = shrinking;
        shrinking = null;
        if (handle == null) {
            return;
        }
        try {
            handle.close();
        } catch (IOException e) {
            LOG.warn("cannot close a deleted segment of {}", state.partition, e);
        }
    }
}
