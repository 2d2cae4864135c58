package io.tidemark.core.log.segment;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.internal.BatchSummary;
import io.tidemark.core.buffer.internal.FileRange;
import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.io.FileHandle;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Gives out {@linkplain FileRange ranges} of one segment's file, and remembers how far they have reached. Thread-safe.
 *
 * <p>Those bytes must never change in place. After sendfile has returned, a socket still refers to the page cache's folios, for as long as
 * its peer does not read; and a truncation of the file fills the rest of the folio that it ends in with zeros.
 *
 * <p>A read raises the mark before it checks the log's truncation count, and a truncation reads the mark after it has raised that count. So
 * either the read is repeated, or the truncation knows of its range.
 */
public final class SegmentRanges {
    private final SegmentFiles files;
    private final SegmentIndexes indexes;
    private final OnDemand<FileHandle> log;
    private final ResourceCache descriptors;
    private final AtomicInteger sentUpTo = new AtomicInteger();
    private volatile boolean revoked;

    SegmentRanges(SegmentFiles files, SegmentIndexes indexes, OnDemand<FileHandle> log, ResourceCache descriptors) {
        this.files = files;
        this.indexes = indexes;
        this.log = log;
        this.descriptors = descriptors;
    }

    /** Answers a request that needs no CRC check with a range, without reading the records. Null if they must be read. */
    public @Nullable SegmentRead find(SegmentRequest request, FileRanges ranges) throws IOException {
        OffsetIndex.Hint hint = indexes.lookup(request.offset());
        if (hint == null
                || Math.min(request.maxBytes(), request.availableBytes() - hint.position()) < FileRanges.MIN_BYTES) {
            return null;
        }
        Held held = hold();
        if (held == null) {
            return null;
        }
        SegmentRead read = null;
        try {
            HeaderWalk.Found found = HeaderWalk.run(held.file.resource(), files.base(), hint, request);
            if (found != null && (!ranges.prefetches() || held.load(found))) {
                read = new SegmentRead(add(ranges, held, found.position(), found.batches(), false), found.position());
            }
            return read;
        } finally {
            if (read == null) {
                held.release();
            }
        }
    }

    /** Answers a request that needs a CRC check and exceeds one block with a range. Null if it must be read whole. */
    public @Nullable SegmentRead check(SegmentRequest request, ReadLease lease) throws IOException {
        BatchExpectation expected = request.checks().expected();
        if (expected == null || !lease.ranges().isAllowed() || request.maxBytes() <= CheckedWalk.WINDOW_BYTES) {
            return null;
        }
        if (!expected.isGapless()) {
            // The walk would give up at the first gap, and everything before it would be read again.
            return null;
        }
        OffsetIndex.Hint hint = indexes.lookup(request.offset());
        if (hint == null || request.availableBytes() - hint.position() <= CheckedWalk.WINDOW_BYTES) {
            return null;
        }
        Held held = hold();
        if (held == null) {
            return null;
        }
        SegmentRead read = null;
        try {
            HeaderWalk.Found found = new CheckedWalk(held.file.resource(), request, new BatchCheck(expected))
                    .run(files.base(), hint, lease);
            if (found != null) {
                read = new SegmentRead(
                        add(lease.ranges(), held, found.position(), found.batches(), true), found.position());
            }
            return read;
        } finally {
            if (read == null) {
                held.release();
            }
        }
    }

    /**
     * Replaces the batches that the lease's last read has returned by a range, if it can. The next read then uses their memory again.
     *
     * @param offset that the read asked for. The first batch of a range always has a record at or above it
     * @param isChecked whether the read has verified their CRCs
     * @return the range's stand-in, or else {@code batches}
     */
    public ByteBuffer replace(ByteBuffer batches, int position, long offset, boolean isChecked, ReadLease lease)
            throws IOException {
        if (!lease.ranges().isAllowed() || batches.remaining() < FileRanges.MIN_BYTES) {
            return batches;
        }
        RecordBatch first = RecordBatch.headerAt(batches, batches.position());
        if (first.recordCount() == 0 || offset >= first.baseOffset() + first.recordCount()) {
            return batches;
        }
        BatchSummary summary = BatchSummary.of(batches);
        Held held = hold();
        if (held == null) {
            return batches;
        }
        if (batches.isDirect()) {
            lease.keep(0);
        }
        return add(lease.ranges(), held, position, summary, isChecked);
    }

    /** The largest size up to {@code sizeBytes} to which the file can be truncated without changing what sockets hold; for a removed segment. */
    public long harmlessSize(long sizeBytes) {
        return sizeBytes >= sentUpTo.get() ? sizeBytes : wholeFolios(sizeBytes);
    }

    /** As {@link #harmlessSize}, for a file of which sockets may hold any part. */
    public static long wholeFolios(long sizeBytes) {
        return sizeBytes - sizeBytes % PageCache.MAX_FOLIO_BYTES;
    }

    /** Forgets the ranges beyond the position. Returns whether there were any: the file must then be replaced, not truncated. */
    boolean forgetFrom(int position) {
        return sentUpTo.getAndAccumulate(position, Math::min) > position;
    }

    /** Fails all further transfers, because another log may open the file without knowing of its ranges. */
    void revoke() {
        revoked = true;
    }

    private ByteBuffer add(FileRanges ranges, Held held, int position, BatchSummary batches, boolean isChecked) {
        sentUpTo.accumulateAndGet(position + batches.sizeBytes(), Math::max);
        return ranges.add(held, position, batches, isChecked);
    }

    /** Null if the file cannot be sent from. A staged file soon belongs to another segment, which would not know of its ranges. */
    private @Nullable Held hold() throws IOException {
        Shared<FileHandle> file = files.isStaged() ? null : log.acquire();
        if (file == null) {
            return null;
        }
        if (file.resource().channel() != null && PageCache.isKnown() && descriptors.tryAddRange()) {
            return new Held(file);
        }
        file.release();
        return null;
    }

    private final class Held implements FileRange.Source {
        private final Shared<FileHandle> file;

        Held(Shared<FileHandle> file) {
            this.file = file;
        }

        /** After an error the ordinary read finds out whether the disk has failed. */
        boolean load(HeaderWalk.Found found) {
            try {
                return PageCache.load(
                        channel(), found.position(), found.batches().sizeBytes());
            } catch (IOException e) {
                return false;
            }
        }

        @Override
        public FileChannel channel() throws IOException {
            if (revoked) {
                throw new IOException("the log of " + files.log() + " is closed");
            }
            return Objects.requireNonNull(file.resource().channel());
        }

        @Override
        public void read(ByteBuffer target, int position) throws IOException {
            file.resource().readFully(target, position);
        }

        @Override
        public void release() {
            file.release();
            descriptors.removeRange();
        }
    }
}
