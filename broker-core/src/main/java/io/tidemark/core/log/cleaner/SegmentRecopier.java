package io.tidemark.core.log.cleaner;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes what is left of neighbouring segments into one new segment. For one thread.
 *
 * <p>Each run of removed batches leaves one {@link Placeholder}, so the new segment covers the offsets that the old ones did and
 * neither makes a gap nor hides one. A run ends with its leader epoch: a follower learns where epochs begin from the batches that it copies, and one that
 * took an epoch for later than it is would, as a leader, let others keep records that were never committed (I2).
 *
 * <p>A single segment is only read until a batch of it changes, and then copied from its start. Most old segments of a log with lasting
 * keys stay as they are, and a copy of one would be written, forced and unlinked for nothing, while appends wait for the disk.
 */
final class SegmentRecopier {
    private static final int MAX_UNFORCED_BYTES = 4 << 20;

    private final CleanableLog log;
    private final LogConfig config;
    private final List<Segment> sources;
    private final SegmentFiles files;
    private final BatchFilter filter;
    private final ChunkReader reader;
    private final CleaningStats stats;
    private final CopyRoom room;
    private final ByteBuffer out;
    private @Nullable Segment destination;
    private @Nullable Placeholder removed;
    private @Nullable Placeholder justScanned;
    private @Nullable Change firstChange;
    private int unforcedBytes;

    /** What is left of the batch with that base offset. */
    private record Change(long offset, BatchFilter.Filtered left) {}

    /**
     * What is copied where.
     *
     * @param sources neighbours
     * @param endBase base of the segment behind them
     * @param files of the new segment
     */
    record Copy(CleanableLog log, LogConfig config, List<Segment> sources, long endBase, SegmentFiles files) {}

    SegmentRecopier(Copy copy, BatchFilter filter, CleaningTools tools, CleaningStats stats, CopyRoom room) {
        this.room = room;
        this.log = copy.log();
        this.config = copy.config();
        this.sources = copy.sources();
        this.files = copy.files();
        this.filter = filter;
        this.reader = new ChunkReader(copy.sources(), copy.endBase(), tools.ioBufferBytes());
        this.stats = stats;
        this.out = ByteBuffer.allocate(Math.max(tools.ioBufferBytes(), RecordBatch.HEADER_BYTES));
    }

    /** Copies some more batches; behind the last, the new segment is whole and durable if it is worth swapping. Bytes moved are counted. */
    Outcome step() throws IOException {
        ChunkReader.Outcome read = reader.next();
        if (read == ChunkReader.Outcome.GONE) {
            return Outcome.ABORTED;
        }
        if (read == ChunkReader.Outcome.END) {
            if (isWorthSwapping()) {
                finish();
            }
            return Outcome.DONE;
        }
        stats.read(reader.chunkBytes());
        if (isWorthSwapping()) {
            copyChunk();
        } else {
            scanChunk();
        }
        return Outcome.MORE;
    }

    /** Whether a copy would differ from its sources, as far as they were read; only then one is written. */
    boolean isWorthSwapping() {
        return firstChange != null || sources.size() > 1;
    }

    /** Gives up: closes and deletes what was written. */
    void abandon() {
        Segment written = destination;
        if (written != null) {
            written.release();
            log.discardIfLarge(files, written.sizeBytes());
        }
        SegmentSwap.discard(log.space().io(), files);
    }

    private void scanChunk() {
        for (RecordBatch batch : reader.batches()) {
            reader.giveWay(batch);
            BatchFilter.Filtered left = filter.filter(batch);
            if (isChange(batch, left.fate())) {
                firstChange = new Change(batch.baseOffset(), left);
                reader.rewind();
                return;
            }
            justScanned = left.fate() == BatchFilter.Fate.DROPPED ? Placeholder.standingFor(batch) : null;
        }
    }

    /** A placeholder is dropped and written again as it was, unless it joins the one in front of it. */
    private boolean isChange(RecordBatch batch, BatchFilter.Fate fate) {
        return switch (fate) {
            case AS_IS -> false;
            case CHANGED -> true;
            case DROPPED ->
                Placeholder.in(batch).isEmpty() || (justScanned != null && justScanned.isContinuedBy(batch));
        };
    }

    private void copyChunk() throws IOException {
        for (RecordBatch batch : reader.batches()) {
            reader.giveWay(batch);
            BatchFilter.Filtered left = leftOf(batch);
            ByteBuffer bytes = left.bytes();
            if (bytes == null) {
                remove(batch);
            } else {
                endRun();
                write(bytes);
            }
        }
    }

    /** No record is judged, and counted, a second time; a placeholder is, for it may join what is removed behind it. */
    private BatchFilter.Filtered leftOf(RecordBatch batch) {
        Change first = firstChange;
        if (first == null || batch.baseOffset() > first.offset() || batch.recordCount() == 0) {
            return filter.filter(batch);
        }
        return batch.baseOffset() == first.offset() ? first.left() : BatchFilter.Filtered.asIs(batch);
    }

    private void remove(RecordBatch batch) throws IOException {
        Placeholder run = removed;
        if (run != null && run.isContinuedBy(batch)) {
            removed = run.through(batch.lastOffset());
        } else {
            endRun();
            removed = Placeholder.standingFor(batch);
        }
    }

    private void endRun() throws IOException {
        Placeholder run = removed;
        if (run != null) {
            write(run.bytes());
            removed = null;
        }
    }

    private void finish() throws IOException {
        endRun();
        flush();
        Segment written = destination();
        written.seal();
        written.force();
        written.release();
    }

    private void write(ByteBuffer batch) throws IOException {
        if (batch.remaining() > out.remaining()) {
            flush();
        }
        if (batch.remaining() > out.capacity()) {
            append(batch);
        } else {
            out.put(batch.duplicate());
        }
    }

    private void flush() throws IOException {
        append(out.flip());
        out.clear();
    }

    private void append(ByteBuffer batches) throws IOException {
        if (!batches.hasRemaining()) {
            return;
        }
        room.take(batches.remaining());
        Segment target = destination();
        if ((long) target.sizeBytes() + batches.remaining() > Integer.MAX_VALUE) {
            throw new IllegalStateException("the rewritten batches no longer fit in one segment: " + target);
        }
        target.append(batches, config);
        stats.written(batches.remaining());
        unforcedBytes += batches.remaining();
        if (unforcedBytes >= MAX_UNFORCED_BYTES) {
            target.force();
            unforcedBytes = 0;
        }
    }

    private Segment destination() throws IOException {
        Segment open = destination;
        if (open == null) {
            SegmentSwap.discard(log.space().io(), files);
            open = Segment.create(log.space(), files, sources.getFirst().startPosition());
            destination = open;
        }
        return open;
    }
}
