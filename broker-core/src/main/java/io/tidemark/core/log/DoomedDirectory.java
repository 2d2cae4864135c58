package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.log.segment.SegmentRanges;
import io.tidemark.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The renamed directory of a deleted log. Its files go through the {@link PacedDeleter}, and the directory with the last of them.
 * What fails is left to the next start. For one thread at a time.
 */
final class DoomedDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DoomedDirectory.class);
    private static final int SEGMENT_NAME_LENGTH = SegmentFiles.OFFSET_DIGITS + SegmentFiles.LOG_SUFFIX.length();

    private final Files io;
    private final LogDirectory parent;
    private final Path path;
    private final LongPredicate isSegmentRead;
    private long countedBytes;
    private int leftFiles;

    /** @param isSegmentRead whether a read still has the segment of that base offset open */
    DoomedDirectory(Files io, LogDirectory parent, Path path, LongPredicate isSegmentRead) {
        this.io = io;
        this.parent = parent;
        this.path = path;
        this.isSegmentRead = isSegmentRead;
    }

    /** @param sizeBytes what the parent's {@link LogDirectory#deletingBytes} counts for it, and loses as the files go */
    void deleteAfter(Duration delay, long sizeBytes, Scheduler scheduler) {
        countedBytes = sizeBytes;
        scheduler.schedule(delay, () -> {
            List<Doomed> files = list();
            leftFiles = files.size();
            if (files.isEmpty()) {
                finish();
            } else {
                parent.unlinking().take(files, scheduler);
            }
        });
    }

    private List<Doomed> list() {
        List<Doomed> files = new ArrayList<>();
        try {
            for (String name : io.list(path)) {
                files.add(new Entry(path.resolve(name), baseOf(name)));
            }
        } catch (NoSuchFileException e) {
            LOG.debug("already gone: {}", path);
        } catch (IOException e) {
            LOG.warn("cannot list {}; it will be deleted at the next start", path, e);
        }
        return files;
    }

    /** Empty unless the file holds batches. An index is never truncated, because it may still be mapped. */
    private static OptionalLong baseOf(String name) {
        return name.length() < SEGMENT_NAME_LENGTH
                ? OptionalLong.empty()
                : SegmentFiles.offsetIn(name.substring(0, SEGMENT_NAME_LENGTH), SegmentFiles.LOG_SUFFIX);
    }

    private void uncount(long freedBytes) {
        long bytes = Math.min(countedBytes, freedBytes);
        countedBytes -= bytes;
        parent.deletingBytes().addAndGet(-bytes);
    }

    private void finish() {
        DelayedDeletion.unlink(io, List.of(path));
        uncount(countedBytes);
    }

    private final class Entry implements Doomed {
        private final Path file;
        private final OptionalLong base;
        private long leftBytes;
        private boolean gone;

        private Entry(Path file, OptionalLong base) {
            this.file = file;
            this.base = base;
            try {
                leftBytes = io.size(file);
            } catch (IOException e) {
                LOG.debug("cannot measure {}; deleting it in one step", file, e);
            }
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
            return base.isPresent() && isSegmentRead.test(base.getAsLong());
        }

        @Override
        public long free(long stepBytes) {
            // A closed log has forgotten which bytes it has sent.
            long keptBytes = leftBytes <= stepBytes ? 0 : SegmentRanges.wholeFolios(leftBytes - stepBytes);
            gone = keptBytes == 0 || !truncate(keptBytes);
            long freedBytes = gone ? leftBytes : leftBytes - keptBytes;
            leftBytes -= freedBytes;
            uncount(freedBytes);
            if (gone) {
                DelayedDeletion.unlink(io, List.of(file));
                if (--leftFiles == 0) {
                    finish();
                }
            }
            return freedBytes;
        }

        private boolean truncate(long sizeBytes) {
            try {
                if (base.isEmpty() || !io.exists(file) || io.hasOtherName(file)) {
                    return false;
                }
                try (FileHandle handle = io.openForAppend(file)) {
                    handle.truncate(sizeBytes);
                }
                return true;
            } catch (IOException e) {
                LOG.warn("cannot shrink {}; deleting it in one step", file, e);
                return false;
            }
        }
    }
}
