package io.tidemark.core.log.segment;

import io.tidemark.core.io.Files;
import io.tidemark.core.runtime.KafkaStorageException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The names of a segment's files: its base offset in 20 digits, then {@code .log}, {@code .index}, {@code
 * .timeindex} and perhaps {@code .aborts}.
 *
 * <p>A file to be deleted is renamed to {@code *.deleted} first and unlinked later; {@code *.tmp} is a file that was not
 * finished. A start sweeps both. Files of a segment that is being put together have a further ending of their own.
 */
public final class SegmentFiles {
    /** Batches. */
    public static final String LOG_SUFFIX = ".log";

    /** Offset index. */
    public static final String INDEX_SUFFIX = ".index";

    /** Time index. */
    public static final String TIME_INDEX_SUFFIX = ".timeindex";

    /** {@link AbortIndex}; only in a log that has held an abort marker. */
    public static final String ABORTS_SUFFIX = ".aborts";

    /** Renamed, not yet unlinked. */
    public static final String DELETED_SUFFIX = ".deleted";

    /** Being written. */
    public static final String TEMPORARY_SUFFIX = ".tmp";

    /** Digits of an offset in a file name. */
    public static final int OFFSET_DIGITS = 20;

    private static final List<String> INDEX_SUFFIXES = List.of(INDEX_SUFFIX, TIME_INDEX_SUFFIX);

    private final Path directory;
    private final long base;
    private final String stage;

    public SegmentFiles(Path directory, long base) {
        this(directory, base, "");
    }

    private SegmentFiles(Path directory, long base, String stage) {
        this.directory = directory;
        this.base = base;
        this.stage = stage;
    }

    /** Files of a segment that is not the log's yet: the usual names and {@code stage}. */
    public static SegmentFiles staged(Path directory, long base, String stage) {
        return new SegmentFiles(directory, base, stage);
    }

    /** The file name of an offset: 20 digits and the suffix. */
    public static String name(long offset, String suffix) {
        String digits = Long.toString(offset);
        return "0".repeat(OFFSET_DIGITS - digits.length()) + digits + suffix;
    }

    /** The offset in a file name that {@link #name} could have made with this suffix. */
    public static OptionalLong offsetIn(String name, String suffix) {
        if (name.length() != OFFSET_DIGITS + suffix.length() || !name.endsWith(suffix)) {
            return OptionalLong.empty();
        }
        try {
            long offset = Long.parseLong(name, 0, OFFSET_DIGITS, 10);
            boolean isOurs = offset >= 0 && name(offset, suffix).equals(name);
            return isOurs ? OptionalLong.of(offset) : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** The offsets of all names that {@link #name} could have made with this suffix. */
    public static NavigableSet<Long> offsetsIn(Iterable<String> names, String suffix) {
        NavigableSet<Long> offsets = new TreeSet<>();
        for (String name : names) {
            offsetIn(name, suffix).ifPresent(offsets::add);
        }
        return offsets;
    }

    public long base() {
        return base;
    }

    /** Whether these are files of that segment, in any stage. */
    boolean belongTo(Path logDirectory, long segmentBase) {
        return base == segmentBase && directory.equals(logDirectory);
    }

    boolean isStaged() {
        return !stage.isEmpty();
    }

    public Path log() {
        return path(LOG_SUFFIX);
    }

    public Path index() {
        return path(INDEX_SUFFIX);
    }

    public Path timeIndex() {
        return path(TIME_INDEX_SUFFIX);
    }

    public Path aborts() {
        return path(ABORTS_SUFFIX);
    }

    /** The files that every segment has. */
    public List<Path> all() {
        return List.of(log(), index(), timeIndex());
    }

    /** {@link #all()}, and the abort index if there is one. */
    public List<Path> withAborts(Files io) {
        List<Path> files = new ArrayList<>(all());
        if (io.exists(aborts())) {
            files.add(aborts());
        }
        return files;
    }

    /** Gives the files the names of {@code target}, the log file, without which the others are nothing, last. */
    public void renameTo(Files io, SegmentFiles target) throws IOException {
        for (String suffix : INDEX_SUFFIXES) {
            if (io.exists(path(suffix))) {
                io.rename(path(suffix), target.path(suffix));
            }
        }
        if (io.exists(aborts())) {
            io.rename(aborts(), target.aborts());
        }
        io.rename(log(), target.log());
    }

    /**
     * Renames every file of the segment to {@code *.deleted}. A missing file is no error.
     *
     * @return the renamed files, to be unlinked
     * @throws KafkaStorageException that names the file whose renaming failed, after all were tried
     */
    List<Path> markDeleted(Files io) {
        List<Path> renamed = new ArrayList<>();
        KafkaStorageException failure = null;
        for (Path file : withAborts(io)) {
            failure = markDeleted(io, file, renamed, failure);
        }
        if (failure != null) {
            throw failure;
        }
        return renamed;
    }

    /** Renames the log file alone to {@code *.deleted}, and returns that name. */
    public Path markLogDeleted(Files io) throws IOException {
        Path target = unusedDeletedName(io, log());
        io.rename(log(), target);
        return target;
    }

    private static @Nullable KafkaStorageException markDeleted(
            Files io, Path file, List<Path> renamed, @Nullable KafkaStorageException before) {
        Path target = unusedDeletedName(io, file);
        try {
            io.rename(file, target);
            renamed.add(target);
        } catch (NoSuchFileException e) {
            return before;
        } catch (IOException e) {
            return before != null ? before : new KafkaStorageException("rename for deletion", file, e);
        }
        return before;
    }

    /**
     * {@code X.deleted}, or {@code X.2.deleted} and so on while earlier segments of the same base wait for their unlink, as they do
     * when the cleaner comes by twice within the delay. A rename onto such a file would free all its blocks under the log's lock.
     */
    private static Path unusedDeletedName(Files io, Path file) {
        Path target = file.resolveSibling(file.getFileName() + DELETED_SUFFIX);
        for (int number = 2; io.exists(target); number++) {
            target = file.resolveSibling(file.getFileName() + "." + number + DELETED_SUFFIX);
        }
        return target;
    }

    private Path path(String suffix) {
        return directory.resolve(name(base, suffix) + stage);
    }
}
