package io.tidemark.chaos.broker;

import io.tidemark.core.checkpoint.KernelBootId;
import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.MappedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The disk of a machine that may lose power: it records what is forced, and shows the boot id of the switches. Writes go through,
 * so the harness decides after a kill whether the process died or the machine.
 */
final class PowerLossFiles implements Files {
    private final Files disk = new DiskFiles();
    private final Path bootId;
    private final ForcedSizes forced;

    PowerLossFiles(Switches switches) {
        bootId = switches.bootIdFile();
        forced = switches.forcedSizes();
    }

    @Override
    public FileHandle openForRead(Path file) throws IOException {
        return file.equals(KernelBootId.PATH)
                ? disk.openForRead(bootId)
                : new RecordingHandle(ForcedSizes.inode(file), disk.openForRead(file));
    }

    @Override
    public FileHandle openForAppend(Path file) throws IOException {
        FileHandle handle = disk.openForAppend(file);
        try {
            String inode = ForcedSizes.inode(file);
            forced.lower(inode, handle.size());
            return new RecordingHandle(inode, handle);
        } catch (IOException e) {
            handle.close();
            throw e;
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        forced.forget(to);
        disk.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        forced.forget(path);
        disk.delete(path);
    }

    @Override
    public MappedFile mapReadOnly(Path file) throws IOException {
        return disk.mapReadOnly(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return disk.size(file);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return disk.isDirectory(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        disk.createDirectory(directory);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        disk.forceDirectory(directory);
    }

    @Override
    public long freeSpaceBytes(Path path) throws IOException {
        return disk.freeSpaceBytes(path);
    }

    @Override
    public long totalSpaceBytes(Path path) throws IOException {
        return disk.totalSpaceBytes(path);
    }

    @Override
    public DirectoryLock lock(Path file) throws IOException {
        return disk.lock(file);
    }

    private final class RecordingHandle implements FileHandle {
        private final String inode;
        private final FileHandle handle;

        private RecordingHandle(String inode, FileHandle handle) {
            this.inode = inode;
            this.handle = handle;
        }

        @Override
        public void force() throws IOException {
            long size = handle.size();
            handle.force();
            forced.raise(inode, size);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            handle.truncate(sizeBytes);
            forced.lower(inode, sizeBytes);
        }

        @Override
        public void append(ByteBuffer... buffers) throws IOException {
            handle.append(buffers);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return handle.read(target, position);
        }

        @Override
        public long size() throws IOException {
            return handle.size();
        }

        @Override
        public void close() throws IOException {
            handle.close();
        }
    }
}
