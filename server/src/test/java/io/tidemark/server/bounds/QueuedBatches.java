package io.tidemark.server.bounds;

import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.replication.internal.DiskIo;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/** The machine's disk. It counts the batches that were queued because it seemed slow, by the threads that append them. */
final class QueuedBatches extends ForwardingFiles {
    private final AtomicLong bytes = new AtomicLong();

    QueuedBatches() {
        super(new DiskFiles());
    }

    long bytes() {
        return bytes.get();
    }

    @Override
    public FileHandle openForAppend(Path file) throws IOException {
        FileHandle handle = super.openForAppend(file);
        return file.toString().endsWith(".log") ? counted(handle) : handle;
    }

    private FileHandle counted(FileHandle segment) {
        InvocationHandler calls = (_, method, arguments) -> {
            if (method.getName().equals("append")
                    && Thread.currentThread().getName().contains(DiskIo.SLOW_LOOPS)) {
                Arrays.stream((ByteBuffer[]) arguments[0]).forEach(batch -> bytes.addAndGet(batch.remaining()));
            }
            try {
                return method.invoke(segment, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (FileHandle)
                Proxy.newProxyInstance(FileHandle.class.getClassLoader(), new Class<?>[] {FileHandle.class}, calls);
    }
}
