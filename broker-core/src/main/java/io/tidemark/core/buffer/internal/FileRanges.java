package io.tidemark.core.buffer.internal;

import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The file ranges of one response; part of its lease, and like it not thread-safe. A read that returns a range gives an empty buffer in
 * place of the batches. That instance, the stand-in, travels into the response's frame, where the transport finds the range by it.
 */
public final class FileRanges {
    /** For a transport that cannot send files. Always empty, so any number of threads may share it. */
    public static final FileRanges REFUSED = new FileRanges();

    /** A range takes two system calls and a packet of its own, while one call copies many partitions. */
    public static final int MIN_BYTES = 128 << 10;

    private @Nullable IdentityHashMap<ByteBuffer, FileRange> byStandIn;
    private @Nullable TransferTimer timer;
    private boolean prefetches;

    /**
     * Decides for the following reads.
     *
     * @param directory of their log; null if they must return bytes
     * @param mayWait whether the reading thread may wait for the disk, so that the sending thread need not
     */
    public void allow(@Nullable TransferTimer directory, boolean mayWait) {
        if (this != REFUSED) {
            timer = directory;
            prefetches = mayWait;
        }
    }

    public boolean isAllowed() {
        return timer != null;
    }

    /** Whether a read must bring its range into the page cache. */
    public boolean prefetches() {
        return prefetches;
    }

    /**
     * Takes over the source, and returns the stand-in.
     *
     * @param isChecked whether the read has verified the batches' CRCs
     */
    public ByteBuffer add(FileRange.Source source, int position, BatchSummary batches, boolean isChecked) {
        FileRange range = new FileRange(source, position, batches, isChecked, Objects.requireNonNull(timer));
        ranges().put(range.standIn(), range);
        return range.standIn();
    }

    /** Null unless the buffer is a stand-in. */
    public @Nullable FileRange of(ByteBuffer batches) {
        return byStandIn == null || batches.hasRemaining() ? null : byStandIn.get(batches);
    }

    /** The size of the range that the buffer stands for; 0 if there is none. */
    public int sizeOf(ByteBuffer batches) {
        FileRange range = of(batches);
        return range == null ? 0 : range.sizeBytes();
    }

    public boolean isEmpty() {
        return byStandIn == null;
    }

    /** Moves the other's ranges here. */
    public void takeFrom(FileRanges other) {
        if (other.byStandIn != null) {
            ranges().putAll(other.byStandIn);
            other.byStandIn = null;
        }
    }

    /** Idempotent. */
    public void release() {
        IdentityHashMap<ByteBuffer, FileRange> released = byStandIn;
        if (released != null) {
            byStandIn = null;
            released.values().forEach(FileRange::release);
        }
    }

    private IdentityHashMap<ByteBuffer, FileRange> ranges() {
        if (byStandIn == null) {
            byStandIn = new IdentityHashMap<>();
        }
        return byStandIn;
    }
}
