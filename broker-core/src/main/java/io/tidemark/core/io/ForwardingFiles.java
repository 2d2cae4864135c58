package io.tidemark.core.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** The base of decorators that change few operations. Default operations on files are not forwarded, so they go through the overrides. */
public abstract class ForwardingFiles implements Files {
    protected final Files delegate;

    protected ForwardingFiles(Files delegate) {
        this.delegate = delegate;
    }

    @Override
    public void allowAppendDescriptors(int count) {
        delegate.allowAppendDescriptors(count);
    }

    @Override
    public FileHandle openForRead(Path file) throws IOException {
        return delegate.openForRead(file);
    }

    @Override
    public FileHandle openForAppend(Path file) throws IOException {
        return delegate.openForAppend(file);
    }

    @Override
    public MappedFile mapReadOnly(Path file) throws IOException {
        return delegate.mapReadOnly(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return delegate.size(file);
    }

    @Override
    public OptionalLong lastModifiedMs(Path file) {
        return delegate.lastModifiedMs(file);
    }

    @Override
    public boolean exists(Path path) {
        return delegate.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return delegate.isDirectory(path);
    }

    @Override
    public boolean hasOtherName(Path file) throws IOException {
        return delegate.hasOtherName(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return delegate.list(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        delegate.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        delegate.delete(path);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        delegate.createDirectory(directory);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        delegate.forceDirectory(directory);
    }

    @Override
    public long freeSpaceBytes(Path path) throws IOException {
        return delegate.freeSpaceBytes(path);
    }

    @Override
    public long totalSpaceBytes(Path path) throws IOException {
        return delegate.totalSpaceBytes(path);
    }

    @Override
    public DirectoryLock lock(Path file) throws IOException {
        return delegate.lock(file);
    }
}
