package io.tidemark.tiering.read;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.internal.tier.TierReader;
import io.tidemark.tiering.format.Trailer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Copies the batches of one read from the cached blocks that follow each other in a part. For one thread. */
final class BlockCopy implements AutoCloseable {
    private final LoadCache cache;
    private final Cursor.AtBlock first;
    private final ReadRequest request;
    private final List<Load> retained = new ArrayList<>();
    private final List<Range> ranges = new ArrayList<>();
    private int sizeBytes;
    private long nextOffset;

    private record Range(Load block, int from, int to) {
        boolean endsBlock() {
            return to == block.item.sizeBytes();
        }
    }

    /** Takes over the retained block. */
    BlockCopy(LoadCache cache, Cursor.AtBlock first, ReadRequest request) {
        this.cache = cache;
        this.first = first;
        this.request = request;
        this.nextOffset = request.offset();
        retained.add(first.load());
    }

    TierReader.Batches run() {
        Load block = first.load();
        for (int next = first.index() + 1; block != null && select(block); next++) {
            block = retainIfCached(next);
        }
        if (sizeBytes == 0) {
            return new TierReader.Batches(ByteBuffer.allocate(0), List.of());
        }
        return new TierReader.Batches(
                copy(),
                first.trailer().aborted().stream()
                        .filter(txn -> txn.firstOffset() < nextOffset && txn.markerOffset() >= request.offset())
                        .toList());
    }

    /** The offset after the batches that were copied. */
    long nextOffset() {
        return nextOffset;
    }

    @Override
    public void close() {
        retained.forEach(Load::release);
    }

    /** Chooses the block's batches that belong to the read. Returns whether the next block may have more. */
    private boolean select(Load block) {
        ByteBuffer bytes = block.bytes();
        int from = 0;
        int to = 0;
        while (to < bytes.limit()) {
            RecordBatch batch = RecordBatch.headerAt(bytes, to);
            if (batch.lastOffset() < request.offset()) {
                from += batch.sizeBytes();
            } else if (batch.lastOffset() < request.limitOffset() && fits(batch)) {
                sizeBytes += batch.sizeBytes();
                nextOffset = batch.nextOffset();
            } else {
                break;
            }
            to += batch.sizeBytes();
        }
        if (to > from) {
            ranges.add(new Range(block, from, to));
        }
        return to == bytes.limit();
    }

    private boolean fits(RecordBatch batch) {
        return (long) sizeBytes + batch.sizeBytes() <= request.maxBytes()
                || (sizeBytes == 0 && request.minimum() == ReadRequest.Minimum.ONE_BATCH);
    }

    private @Nullable Load retainIfCached(int index) {
        List<Trailer.Block> blocks = first.trailer().blocks();
        Load load = index < blocks.size()
                ? cache.find(new Item(first.load().item.keys(), first.part(), blocks.get(index)))
                : null;
        if (load == null || !load.isLoaded() || !load.retain()) {
            return null;
        }
        retained.add(load);
        return load;
    }

    private ByteBuffer copy() {
        if (sizeBytes > request.maxBytes()) {
            request.lease().chargeOversized(sizeBytes);
        }
        ByteBuffer leased = request.lease().reserve(sizeBytes, ranges.getFirst().from());
        ByteBuffer target = leased != null ? leased : ByteBuffer.allocate(sizeBytes);
        int position = 0;
        for (Range range : ranges) {
            target.put(position, range.block().bytes(), range.from(), range.to() - range.from());
            position += range.to() - range.from();
            if (range.endsBlock()) {
                cache.markRead(range.block());
            } else {
                cache.markPartlyRead(range.block());
            }
        }
        if (leased != null) {
            request.lease().keep(sizeBytes);
        }
        return target;
    }
}
