package io.tidemark.server.health;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.ForwardingFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Records in an {@link Activity} which threads wait for which log directory. Thread-safe. */
final class WatchedFiles extends ForwardingFiles {
    private final Activity activity;
    private final Map<Path, Activity.Disk> disks;
    private final Activity.Disk elsewhere;
    private final Set<Path> measuring = ConcurrentHashMap.newKeySet();
    private final Map<Path, Long> lastFreeBytes = new ConcurrentHashMap<>();
    private final Map<Path, Long> lastTotalBytes = new ConcurrentHashMap<>();

    @FunctionalInterface
    private interface Call<T> {
        T run() throws IOException;
    }

    @FunctionalInterface
    private interface Action {
        void run() throws IOException;
    }

    /** @param disks by log directory */
    WatchedFiles(Files delegate, Activity activity, Map<Path, Activity.Disk> disks) {
        super(delegate);
        this.activity = activity;
        this.disks = disks;
        this.elsewhere = activity.new Disk();
    }

    @Override
    public FileHandle openForRead(Path file) throws IOException {
        Activity.Disk disk = diskOf(file);
        return new WatchedHandle(call(disk, () -> delegate.openForRead(file)), disk, false);
    }

    @Override
    public FileHandle openForAppend(Path file) throws IOException {
        Activity.Disk disk = diskOf(file);
        boolean isSegment = file.toString().endsWith(".log");
        return new WatchedHandle(call(disk, () -> delegate.openForAppend(file)), disk, isSegment);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        run(diskOf(from), () -> delegate.rename(from, to));
    }

    @Override
    public void delete(Path path) throws IOException {
        run(diskOf(path), () -> delegate.delete(path));
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        run(diskOf(directory), () -> delegate.createDirectory(directory));
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        Activity.Disk disk = diskOf(directory);
        run(disk, () -> delegate.forceDirectory(directory));
        disk.fsynced();
    }

    @Override
    public long freeSpaceBytes(Path path) throws IOException {
        return measure(path, lastFreeBytes, () -> delegate.freeSpaceBytes(path));
    }

    @Override
    public long totalSpaceBytes(Path path) throws IOException {
        return measure(path, lastTotalBytes, () -> delegate.totalSpaceBytes(path));
    }

    /** While one thread measures a log directory, others get the last value: a hung disk must not block metrics and health pages. */
    private long measure(Path path, Map<Path, Long> last, Call<Long> measurement) throws IOException {
        Activity.Disk disk = disks.get(path);
        if (disk == null) {
            return measurement.run();
        }
        if (!measuring.add(path)) {
            Long known = last.get(path);
            return known == null ? measurement.run() : known;
        }
        try {
            long bytes = call(disk, measurement);
            last.put(path, bytes);
            return bytes;
        } finally {
            measuring.remove(path);
        }
    }

    private Activity.Disk diskOf(Path path) {
        for (Map.Entry<Path, Activity.Disk> each : disks.entrySet()) {
            if (path.startsWith(each.getKey())) {
                return each.getValue();
            }
        }
        return elsewhere;
    }

    private <T> T call(Activity.Disk disk, Call<T> call) throws IOException {
        Activity.Worker worker = activity.worker();
        worker.begin(disk);
        try {
            return call.run();
        } finally {
            worker.end();
        }
    }

    private void run(Activity.Disk disk, Action action) throws IOException {
        Activity.Worker worker = activity.worker();
        worker.begin(disk);
        try {
            action.run();
        } finally {
            worker.end();
        }
    }

    private final class WatchedHandle implements FileHandle {
        private final FileHandle handle;
        private final Activity.Disk disk;
        private final boolean isSegment;

        WatchedHandle(FileHandle handle, Activity.Disk disk, boolean isSegment) {
            this.handle = handle;
            this.disk = disk;
            this.isSegment = isSegment;
        }

        @Override
        public void append(ByteBuffer... buffers) throws IOException {
            Activity.Worker worker = activity.worker();
            if (isSegment) {
                worker.beginAppend(disk);
            } else {
                worker.begin(disk);
            }
            try {
                handle.append(buffers);
            } finally {
                worker.end();
            }
        }

        @Override
        public void overwrite(ByteBuffer source, long position) throws IOException {
            run(disk, () -> handle.overwrite(source, position));
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return call(disk, () -> handle.read(target, position));
        }

        @Override
        public @Nullable FileChannel channel() {
            return handle.channel();
        }

        @Override
        public long size() throws IOException {
            return handle.size();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            run(disk, () -> handle.truncate(sizeBytes));
        }

        @Override
        public void force() throws IOException {
            run(disk, handle::force);
            disk.fsynced();
        }

        @Override
        public void close() throws IOException {
            run(disk, handle::close);
        }
    }
}
