package io.tidemark.core.log;

import io.tidemark.core.io.Files;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one way in which a segment goes: its files are renamed at once and {@linkplain PacedDeleter unlinked} after {@code
 * file.delete.delay.ms} on the scheduler. The task holds the renamed files, so that it cannot hit a new file of the old name
 * (KAFKA-12964). A task that never runs, or fails, leaves its files to the sweep of the next start.
 */
final class DelayedDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedDeletion.class);

    private final LogState state;
    private final PacedDeleter unlinking;

    DelayedDeletion(LogState state, PacedDeleter unlinking) {
        this.state = state;
        this.unlinking = unlinking;
    }

    /**
     * Takes the segments out of service; under the log's lock, after a view without them was published or right before one is.
     *
     * @throws io.tidemark.core.runtime.KafkaStorageException if a file could not be renamed
     */
    void discard(Collection<Segment> segments) {
        unlinkLater(rename(segments));
    }

    /** The first half of {@link #discard}. */
    List<DoomedSegment> rename(Collection<Segment> segments) {
        List<DoomedSegment> doomed = new ArrayList<>();
        for (Segment segment : segments) {
            long sizeBytes = segment.sizeBytes();
            List<Path> renamed = segment.remove();
            if (!renamed.isEmpty()) {
                doomed.add(
                        new DoomedSegment(state, segment.base(), renamed, sizeBytes, segment.ranges()::harmlessSize));
            }
        }
        return doomed;
    }

    /** The second half: the delay begins, and the list is the task's. Under the log's lock too. */
    void unlinkLater(List<DoomedSegment> doomed) {
        if (!doomed.isEmpty()) {
            unlinkAfter(state.config().retention().deleteDelay(), doomed);
        }
    }

    /**
     * Takes over the batches of a cleaned copy that no reader has seen, if they are large, and frees them without a delay. Under the
     * log's lock. The caller unlinks the files that are left under the copy's names.
     */
    void discardIfLarge(SegmentFiles copy, long sizeBytes) throws IOException {
        if (PacedDeleter.isLarge(sizeBytes)) {
            List<Path> renamed = List.of(copy.markLogDeleted(state.space.io()));
            unlinkAfter(
                    Duration.ZERO, List.of(new DoomedSegment(state, copy.base(), renamed, sizeBytes, size -> size)));
        }
    }

    private void unlinkAfter(Duration delay, List<DoomedSegment> doomed) {
        state.afterUnlock(() -> state.scheduler.schedule(delay, () -> unlinking.take(doomed, state.scheduler)));
    }

    /**
     * As {@link #discard}, the last segment first and durably, so that a crash at any point leaves a prefix and nothing comes
     * back underneath what is written next.
     */
    void discardFromTheEnd(Collection<Segment> segments) throws IOException {
        if (segments.isEmpty()) {
            return;
        }
        List<Segment> lastFirst = new ArrayList<>(segments);
        Collections.reverse(lastFirst);
        List<DoomedSegment> doomed = new ArrayList<>();
        for (Segment segment : lastFirst) {
            doomed.addAll(rename(List.of(segment)));
            // Each on its own: a power loss may keep any of the renames between two flushes, which would leave a hole.
            state.space.io().forceDirectory(state.space.directory());
        }
        unlinkLater(doomed);
    }

    static void unlink(Files io, Collection<Path> files) {
        for (Path file : files) {
            try {
                io.deleteIfThere(file);
            } catch (IOException e) {
                LOG.warn("cannot delete {}; it will be deleted at the next start", file, e);
            }
        }
    }
}
