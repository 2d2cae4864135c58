package io.tidemark.tiering.write;

import com.google.protobuf.ByteString;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.ReadResult;
import io.tidemark.core.log.internal.ProducerHistory;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.log.internal.RestartPoint.Outcome;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Envelope;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks a log's batches from the tier end on, and makes parts of them. Reads the disk, so it runs on an upload thread. Not thread-safe. */
final class PartBuilder {
    private final LocalLog log;
    private final TierSettings.Sizes sizes;
    private final SafetyRules rules;
    private final long limitOffset;
    private final ProducerHistory producers;
    private long offset;

    PartBuilder(LocalLog log, TierSettings.Sizes sizes, SafetyRules rules, RestartPoint tierEnd, long limitOffset) {
        this.log = log;
        this.sizes = sizes;
        this.rules = rules;
        this.offset = tierEnd.offset();
        this.limitOffset = limitOffset;
        this.producers = log.log().tiering().producersFrom(tierEnd.producers());
    }

    /**
     * At most {@code count} parts, numbered from {@code firstNumber}; fewer if the batches below the limit run out.
     *
     * @param nowMs the checked time, or -1
     * @throws StoreException as {@link LocalLog#read}
     */
    List<Part> build(int count, Writer writer, long firstNumber, long nowMs) {
        List<Part> parts = new ArrayList<>();
        while (parts.size() < count) {
            DataName name = new DataName(offset, writer, firstNumber + parts.size(), false);
            Contents contents = read();
            if (contents.blocks.isEmpty()) {
                break;
            }
            parts.add(log.guarded(() -> finish(name, contents, nowMs)));
        }
        return parts;
    }

    /** What the blocks of one part have shown so far. */
    private static final class Contents {
        private final List<Trailer.Block> blocks = new ArrayList<>();
        private final List<EpochStart> epochs = new ArrayList<>();
        private long sizeBytes;
        private long endPosition;
        private int lastEpoch = -1;
        private boolean hasUndated;
    }

    private Contents read() {
        Contents contents = new Contents();
        ReadLease lease = log.buffers().lease();
        while (contents.sizeBytes < sizes.partBytes() && offset < limitOffset) {
            try {
                ReadResult.Data read = log.read(offset, sizes.blockBytes(), limitOffset, lease);
                if (!read.batches().hasRemaining()) {
                    break;
                }
                addBlock(read.batches(), contents);
                contents.endPosition = read.position() + read.batches().remaining();
            } finally {
                lease.release();
            }
        }
        return contents;
    }

    private void addBlock(ByteBuffer batches, Contents contents) {
        long maxTimestampMs = -1;
        for (RecordBatch batch : RecordBatches.of(batches)) {
            // A read checks only the headers of the active segment.
            if (!batch.isCrcValid()) {
                throw new StoreException(
                        StoreException.Kind.DAMAGED,
                        "the local log is damaged: the CRC of " + batch + " does not match");
            }
            if (batch.partitionLeaderEpoch() != contents.lastEpoch) {
                contents.lastEpoch = batch.partitionLeaderEpoch();
                contents.epochs.add(new EpochStart(contents.lastEpoch, offset));
            }
            maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestampMs());
            contents.hasUndated |= batch.maxTimestampMs() < 0 && batch.recordCount() > 0;
            producers.apply(batch);
            offset = batch.nextOffset();
        }
        contents.blocks.add(new Trailer.Block(
                contents.sizeBytes, batches.remaining(), offset, maxTimestampMs, Envelope.crc(batches)));
        contents.sizeBytes += batches.remaining();
    }

    /** The aborts are incomplete if the log start has passed the part meanwhile, but then its put cannot read the batches. */
    private Part finish(DataName name, Contents contents, long nowMs) {
        List<AbortedTxn> aborted = log.log().transactions().aborted(name.baseOffset(), offset);
        Set<Long> abortedLater = new HashSet<>();
        aborted.stream().filter(txn -> txn.markerOffset() >= offset).forEach(txn -> abortedLater.add(txn.producerId()));
        // The part ends below the last stable offset, so every transaction that is open there has its marker.
        List<Outcome> open = producers.openTransactions().stream()
                .map(id -> new Outcome(id, !abortedLater.contains(id)))
                .toList();
        if (!rules.keeps(SafetyRule.PART_LISTS_LATER_ABORTS)) {
            aborted =
                    aborted.stream().filter(txn -> txn.markerOffset() < offset).toList();
        }
        Trailer trailer = new Trailer(
                contents.blocks, aborted, ByteString.copyFrom(producers.encode(offset, contents.lastEpoch)), open);
        ByteBuffer encoded = trailer.encode();
        long maxTimestampMs = contents.blocks.stream()
                .mapToLong(Trailer.Block::maxTimestampMs)
                .max()
                .orElseThrow();
        Extent extent = new Extent(
                name,
                offset,
                contents.sizeBytes,
                encoded.remaining(),
                Envelope.storedCrc(encoded),
                new Extent.Times(maxTimestampMs, contents.hasUndated, nowMs));
        return new Part(extent, trailer, contents.epochs, contents.endPosition);
    }
}
