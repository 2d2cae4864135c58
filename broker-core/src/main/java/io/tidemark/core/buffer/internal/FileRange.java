package io.tidemark.core.buffer.internal;

import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.function.IntConsumer;

/** Whole batches that a response sends from their segment's file. The log changes none of these bytes. Used by one thread at a time. */
public final class FileRange {
    /** How long a CRC check counts. Later the page cache may have dropped the checked pages, and the disk may return other bits. */
    public static final Duration MAX_CHECK_AGE = Duration.ofSeconds(1);

    private final Source source;
    private final int position;
    private final BatchSummary batches;
    private final boolean isChecked;
    private final TransferTimer timer;
    private final long readNs;
    private final ByteBuffer standIn = ByteBuffer.allocate(0);

    /** A file that stays open until it is released, also if its segment is deleted or replaced. */
    public interface Source {
        /** @throws IOException if the file's log has been closed */
        FileChannel channel() throws IOException;

        /** Fills {@code target}. */
        void read(ByteBuffer target, int position) throws IOException;

        void release();
    }

    /** Moves bytes from a file to a socket. */
    @FunctionalInterface
    public interface Sender {
        /** Returns how many the socket took. Must not wait for the socket, and must not close or keep the file. */
        int send(FileChannel file, long position, int countBytes);
    }

    FileRange(Source source, int position, BatchSummary batches, boolean isChecked, TransferTimer timer) {
        this.source = source;
        this.position = position;
        this.batches = batches;
        this.isChecked = isChecked;
        this.timer = timer;
        this.readNs = timer.nowNs();
    }

    public BatchSummary batches() {
        return batches;
    }

    public int sizeBytes() {
        return batches.sizeBytes();
    }

    /** Whether the rest must be sent from {@link #readAgain} instead of the file. */
    public boolean isCheckExpired() {
        return isChecked && timer.nowNs() - readNs >= MAX_CHECK_AGE.toNanos();
    }

    /** Offers the bytes after the first {@code sentBytes}, and returns how many were taken. */
    public int transfer(int sentBytes, Sender sender) throws IOException {
        FileChannel file = usableChannel();
        IntConsumer stop = timer.start();
        int takenBytes = 0;
        try {
            takenBytes = sender.send(file, (long) position + sentBytes, sizeBytes() - sentBytes);
            return takenBytes;
        } finally {
            stop.accept(takenBytes);
        }
    }

    /**
     * A copy of all the batches.
     *
     * @throws IOException unless they are intact and the same as at the first read
     */
    public ByteBuffer readAgain() throws IOException {
        var _ = usableChannel();
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes());
        IntConsumer stop = timer.start();
        try {
            source.read(bytes, position);
        } finally {
            stop.accept(bytes.position());
        }
        if (!isUnchanged(bytes.flip())) {
            throw new IOException("the batches from offset " + batches.baseOffset() + " changed after they were read");
        }
        return bytes;
    }

    private boolean isUnchanged(ByteBuffer bytes) {
        try {
            for (RecordBatch batch : RecordBatches.of(bytes)) {
                if (!batch.isCrcValid()) {
                    return false;
                }
            }
            return BatchSummary.of(bytes).equals(batches);
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    private FileChannel usableChannel() throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new IOException("an interrupted thread would close the segment's file for all its users");
        }
        return source.channel();
    }

    ByteBuffer standIn() {
        return standIn;
    }

    void release() {
        source.release();
    }
}
