package io.tidemark.tiering.format;

import com.google.protobuf.ByteString;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.AbortedTxn;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.wire.store.v1.AbortEntry;
import io.tidemark.wire.store.v1.BlockEntry;
import io.tidemark.wire.store.v1.OutcomeEntry;
import io.tidemark.wire.store.v1.TrailerObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The end of a part: all that is needed to read it, and to continue the log after it.
 *
 * @param aborted the aborted transactions that overlap the part, by first offset
 * @param producers the producer states at the part's end
 * @param open the transactions that are open there
 */
public record Trailer(
        List<Block> blocks, List<AbortedTxn> aborted, ByteString producers, List<RestartPoint.Outcome> open) {
    /**
     * Whole batches under one checksum: the unit of reading and caching.
     *
     * @param position in the part
     * @param endOffset the offset after its last batch
     */
    public record Block(long position, int sizeBytes, long endOffset, long maxTimestampMs, int crc) {
        /** Whether the remaining bytes are this block. */
        public boolean matches(ByteBuffer bytes) {
            return bytes.remaining() == sizeBytes && Envelope.crc(bytes) == crc;
        }
    }

    public Trailer {
        blocks = List.copyOf(blocks);
        aborted = List.copyOf(aborted);
        open = List.copyOf(open);
    }

    /** The index of the first block that ends above the offset; the number of blocks if there is none. */
    public int blockAt(long offset) {
        return Offsets.firstEndingAbove(blocks, Block::endOffset, offset);
    }

    /** The state of the log at the part's end. */
    public RestartPoint restartPoint(long endOffset, int lastEpoch) {
        return new RestartPoint(endOffset, lastEpoch, producers.asReadOnlyByteBuffer(), open);
    }

    public ByteBuffer encode() {
        TrailerObject.Builder object = TrailerObject.newBuilder().setProducers(producers);
        blocks.forEach(block -> object.addBlocks(BlockEntry.newBuilder()
                .setEndOffset(block.endOffset())
                .setSizeBytes(block.sizeBytes())
                .setMaxTimestampMs(block.maxTimestampMs())
                .setCrc(block.crc())));
        aborted.forEach(txn -> object.addAborted(AbortEntry.newBuilder()
                .setProducerId(txn.producerId())
                .setFirstOffset(txn.firstOffset())
                .setMarkerOffset(txn.markerOffset())));
        open.forEach(txn -> object.addOpen(
                OutcomeEntry.newBuilder().setProducerId(txn.producerId()).setCommitted(txn.committed())));
        return Envelope.wrap(object.build());
    }

    /** @throws StoreException DAMAGED unless the bytes are the trailer that the part's extent names */
    public static Trailer decode(Extent part, ByteBuffer bytes) {
        TrailerObject object = Envelope.unwrap(part, bytes, TrailerObject.parser());
        List<Block> blocks = new ArrayList<>();
        long position = 0;
        for (BlockEntry entry : object.getBlocksList()) {
            blocks.add(new Block(
                    position, entry.getSizeBytes(), entry.getEndOffset(), entry.getMaxTimestampMs(), entry.getCrc()));
            position += entry.getSizeBytes();
        }
        if (position != part.sizeBytes() || blocks.isEmpty() || blocks.getLast().endOffset() != part.endOffset()) {
            throw Envelope.damaged(part.name().toString(), "its blocks do not match the manifest");
        }
        return new Trailer(
                blocks,
                object.getAbortedList().stream()
                        .map(entry ->
                                new AbortedTxn(entry.getProducerId(), entry.getFirstOffset(), entry.getMarkerOffset()))
                        .toList(),
                object.getProducers(),
                object.getOpenList().stream()
                        .map(entry -> new RestartPoint.Outcome(entry.getProducerId(), entry.getCommitted()))
                        .toList());
    }
}
