package io.tidemark.tiering.store;

import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/**
 * A bucket in a directory, which several processes may share. An object is the file whose path is its key. A put writes a temporary
 * file, fsyncs it and renames it. Directories exist only while they hold an object, and the root is never created.
 */
public final class DirectoryStore implements BlockingStore {
    /** The JDK copies a heap buffer into direct memory of the same size, and keeps that for the thread. */
    private static final int HEAP_STEP_BYTES = 64 << 10;

    /** An fsync shows no progress, so a put gives it no more than this. */
    private static final int FSYNC_STEP_BYTES = 8 << 20;

    private static final int LOAD_STEP_BYTES = 256 << 10;
    private static final int MAX_RENAMES = 100;
    private static final Path NULL_DEVICE = Path.of("/dev/null");

    private final Path root;
    private final TemporaryFiles temporaries;

    DirectoryStore(Path root, Clock clock, Randomness randomness) {
        this.root = root;
        temporaries = new TemporaryFiles(root, clock, randomness);
    }

    /** Touches no file yet. */
    public static StoreThreads open(
            Path root, StoreThreads.Counts threads, Scheduler deadlines, Clock clock, Randomness randomness) {
        return new StoreThreads(new DirectoryStore(root, clock, randomness), threads, deadlines, clock);
    }

    @Override
    public void put(Call call, String key, Content content) {
        requireStore(key);
        try (TemporaryFiles.Temporary temporary = temporaries.create()) {
            write(call, content, temporary.path());
            // The caller may have reused its buffers since the call was ended.
            call.check();
            Path file = root.resolve(key);
            rename(temporary.path(), file);
            // Another process may have created one of them, and not have fsynced it yet.
            for (Path directory = parent(file); !directory.equals(root); directory = parent(directory)) {
                fsync(directory);
            }
            fsync(root);
        } catch (IOException e) {
            throw failure(key, e);
        }
        requireStore(key);
    }

    private static void write(Call call, Content content, Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                ContentPass pass = new ContentPass(call, content)) {
            long unforcedBytes = 0;
            for (ByteBuffer chunk = pass.next(); chunk != null; chunk = pass.next()) {
                while (chunk.hasRemaining()) {
                    if (unforcedBytes >= FSYNC_STEP_BYTES) {
                        file.force(false);
                        unforcedBytes = 0;
                    }
                    ByteBuffer step = step(chunk);
                    call.progress().onSending(step.remaining());
                    int count = file.write(step);
                    chunk.position(chunk.position() + count);
                    unforcedBytes += count;
                }
            }
            file.force(false);
            call.progress().onReceived();
        }
    }

    private static ByteBuffer step(ByteBuffer buffer) {
        return buffer.slice(
                buffer.position(),
                buffer.isDirect() ? buffer.remaining() : Math.min(buffer.remaining(), HEAP_STEP_BYTES));
    }

    /** Repeats while deletes remove the directories that it has just made, for being empty. */
    private void rename(Path temporary, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                if (attempt > 1) {
                    createBelowRoot(parent(file));
                }
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException e) {
                if (attempt == MAX_RENAMES || !Files.exists(temporary)) {
                    throw e;
                }
            }
        }
    }

    private void createBelowRoot(Path directory) throws IOException {
        if (!directory.equals(root)) {
            createBelowRoot(parent(directory));
            createDirectory(directory);
        }
    }

    /** Without its parents. */
    static void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            // As wanted; if it is a file, the next step fails.
        }
    }

    private static void fsync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        } catch (NoSuchFileException e) {
            // Its objects were deleted meanwhile.
        }
    }

    @Override
    public ByteBuffer get(Call call, String key, int maxBytes) {
        try (FileChannel file = FileChannel.open(root.resolve(key))) {
            long size = file.size();
            if (size > maxBytes) {
                throw new StoreException(Kind.DAMAGED, key + " has more than " + maxBytes + " bytes");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) size);
            read(call, file, 0, bytes);
            return bytes.flip();
        } catch (IOException e) {
            throw readFailure(key, e);
        }
    }

    @Override
    public void get(Call call, String key, long position, List<ByteBuffer> into) {
        try (FileChannel file = FileChannel.open(root.resolve(key))) {
            long end = position;
            for (ByteBuffer target : into) {
                long from = end;
                end += target.remaining();
                loadIntoPageCache(call, file, from, end);
                call.fill(() -> read(call, file, from, target));
            }
        } catch (IOException e) {
            throw readFailure(key, e);
        }
    }

    /**
     * Waits for the disk before the caller's buffer is touched: a read into that cannot be abandoned if it hangs. A sendfile to the
     * null device copies nothing.
     */
    private static void loadIntoPageCache(Call call, FileChannel file, long from, long to) throws IOException {
        try (FileChannel nowhere = FileChannel.open(NULL_DEVICE, StandardOpenOption.WRITE)) {
            long at = from;
            for (long sent = 1; sent > 0 && at < to; at += sent) {
                sent = file.transferTo(at, Math.min(to - at, LOAD_STEP_BYTES), nowhere);
                call.progress().onReceived();
            }
        }
    }

    private static void read(Call call, FileChannel file, long position, ByteBuffer into) throws IOException {
        for (long at = position; into.hasRemaining(); ) {
            int count = file.read(step(into), at);
            if (count < 0) {
                throw new EOFException("has only " + file.size() + " bytes");
            }
            into.position(into.position() + count);
            at += count;
            call.progress().onReceived();
        }
    }

    @Override
    public List<String> list(Call call, String prefix, String after, int limit) {
        List<String> keys;
        try {
            keys = new DirectoryListing(root, prefix, after).first(call, limit);
        } catch (IOException e) {
            throw failure(prefix, e);
        }
        requireStore(prefix);
        return keys;
    }

    @Override
    public void delete(Call call, String key) {
        Path file = root.resolve(key);
        try {
            if (!Files.isDirectory(file)) {
                Files.deleteIfExists(file);
                fsync(removeEmpty(parent(file)));
            }
        } catch (IOException e) {
            throw failure(key, e);
        }
        requireStore(key);
    }

    /** Returns the first directory that stays. */
    private Path removeEmpty(Path directory) throws IOException {
        if (directory.equals(root) || Files.isSymbolicLink(directory)) {
            return directory;
        }
        try {
            Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException e) {
            return directory;
        }
        return removeEmpty(parent(directory));
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    /** A mount point without its file system is an empty directory. It must take no part, and must not say that an object is missing. */
    private void requireStore(String key) {
        boolean isMarker = key.startsWith(Bucket.MARKERS);
        if (!Files.isDirectory(isMarker ? root : root.resolve(Bucket.MARKERS))) {
            if (Files.isDirectory(root) && !Files.isExecutable(root)) {
                throw new StoreException(Kind.DENIED, "the broker's user may not enter " + root);
            }
            throw new StoreException(
                    Kind.WRONG_BUCKET,
                    Files.isDirectory(root)
                            ? root + " has no cluster's marker; is its file system mounted?"
                            : "there is no directory " + root + ", or the broker's user cannot reach it");
        }
    }

    private StoreException readFailure(String key, IOException cause) {
        if (cause instanceof EOFException) {
            return new StoreException(Kind.DAMAGED, key + " " + cause.getMessage());
        }
        StoreException other = failure(key, cause);
        return cause instanceof NoSuchFileException || Files.isDirectory(root.resolve(key))
                ? new StoreException(Kind.NOT_FOUND, "there is no object " + key)
                : other;
    }

    private StoreException failure(String key, IOException cause) {
        requireStore(key);
        return new StoreException(kind(cause), "cannot use " + root + "/" + key + ": " + cause, cause);
    }

    /** Java has no error numbers, and its messages follow the locale, so the free space is asked too. */
    Kind kind(IOException cause) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof AccessDeniedException
                || message.contains("Read-only file system")
                || message.contains("Operation not permitted")) {
            return Kind.DENIED;
        }
        boolean isFull = message.contains("No space left")
                || message.contains("quota exceeded")
                || (root.toFile().getTotalSpace() > 0 && root.toFile().getUsableSpace() == 0);
        return isFull ? Kind.FULL : Kind.DOWN;
    }
}
