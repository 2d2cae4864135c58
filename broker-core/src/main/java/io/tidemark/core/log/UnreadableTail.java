package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.segment.BatchScan;
import io.tidemark.core.log.segment.SegmentFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the end of a log that a recovery cannot read and a newer version may have written, in files that nothing deletes. */
final class UnreadableTail {
    static final String SUFFIX = ".unreadable";

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableTail.class);

    private final Files io;
    private final Path directory;

    UnreadableTail(Files io, Path directory) {
        this.io = io;
        this.directory = directory;
    }

    /**
     * Renames the later segments, the last one first, and copies the bytes of {@code file} from {@code position} on. Durable.
     *
     * @param later the bases of the segments behind that file; emptied
     */
    void keep(SegmentFiles files, FileHandle file, int position, NavigableSet<Long> later) throws IOException {
        for (long base : List.copyOf(later.descendingSet())) {
            SegmentFiles behind = new SegmentFiles(directory, base);
            io.rename(behind.log(), unusedName(behind));
            io.deleteIfThere(behind.index());
            io.deleteIfThere(behind.timeIndex());
            later.remove(base);
        }
        Path copy = unusedName(files);
        try (FileHandle target = io.openForAppend(copy)) {
            ByteBuffer piece = ByteBuffer.allocate(BatchScan.WINDOW_BYTES);
            for (long at = position; at < file.size(); at += piece.limit()) {
                if (file.read(piece.clear(), at) <= 0) {
                    throw new EOFException(files.log() + " cannot be read at position " + at);
                }
                target.append(piece.flip());
            }
            target.force();
        }
        io.forceDirectory(directory);
        LOG.error(
                "{} has a batch of an unknown format at position {}; the log from there on is kept as {} and *{}",
                files.log(),
                position,
                copy.getFileName(),
                SUFFIX);
    }

    private Path unusedName(SegmentFiles files) {
        for (int number = 1; ; number++) {
            Path name = directory.resolve(files.log().getFileName() + "." + number + SUFFIX);
            if (!io.exists(name)) {
                return name;
            }
        }
    }
}
