package io.tidemark.tiering.read;

import com.google.protobuf.ByteString;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.TimeSearch;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.TopicId;
import io.tidemark.record.Codec;
import io.tidemark.record.LogRecord;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Envelope;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Page;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.testkit.MemoryStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** A partition's objects, a model of their records, and a leader's manifest of them. */
final class StoredPartition implements ManifestSource {
    static final Writer WRITER = new Writer(1, 1, 1);

    final TierKeys keys;
    final List<RecordBatch> batches = new ArrayList<>();
    final List<AbortedTxn> aborted = new ArrayList<>();
    final List<Extent> parts = new ArrayList<>();

    @Nullable
    Manifest manifest;

    boolean confirmsLoss = true;

    private final MemoryStore store;
    private final Random random;
    private final List<Extent> extents = new ArrayList<>();
    private MetaName name = MetaName.claim(WRITER);
    private long names;
    private long endOffset;

    StoredPartition(MemoryStore store, int partition, Random random) {
        this.store = store;
        this.keys = new TierKeys(new TopicId(1, 2), partition);
        this.random = random;
    }

    long endOffset() {
        return endOffset;
    }

    /** Each batch has two records, whose timestamps rise only roughly. */
    StoredPartition addParts(int count, int blocks, int batchesInBlock, IntSupplier valueBytes) {
        for (int i = 0; i < count; i++) {
            addPart(blocks, batchesInBlock, valueBytes);
        }
        return this;
    }

    private void addPart(int blockCount, int batchesInBlock, IntSupplier valueBytes) {
        long baseOffset = endOffset;
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        List<Trailer.Block> blocks = new ArrayList<>();
        for (int i = 0; i < blockCount; i++) {
            ByteArrayOutputStream block = new ByteArrayOutputStream();
            long maxTimestampMs = -1;
            for (int j = 0; j < batchesInBlock; j++) {
                RecordBatch batch = nextBatch(valueBytes.getAsInt());
                block.writeBytes(bytesOf(batch.bytes()));
                maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestampMs());
            }
            int crc = Envelope.crc(ByteBuffer.wrap(block.toByteArray()));
            blocks.add(new Trailer.Block(object.size(), block.size(), endOffset, maxTimestampMs, crc));
            object.writeBytes(block.toByteArray());
        }
        ByteBuffer trailer =
                new Trailer(blocks, abortedIn(baseOffset, endOffset), ByteString.copyFromUtf8("p"), List.of()).encode();
        long maxTimestampMs =
                blocks.stream().mapToLong(Trailer.Block::maxTimestampMs).max().orElseThrow();
        Extent part = new Extent(
                new DataName(baseOffset, WRITER, names++, false),
                endOffset,
                object.size(),
                trailer.remaining(),
                Envelope.storedCrc(trailer),
                new Extent.Times(maxTimestampMs, false, 0));
        object.writeBytes(bytesOf(trailer));
        store.objects().put(keys.of(part.name()), object.toByteArray());
        parts.add(part);
        extents.add(part);
    }

    private RecordBatch nextBatch(int valueBytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 24, 1 << 24);
        for (int i = 0; i < 2; i++) {
            byte[] value = new byte[valueBytes / 2];
            random.nextBytes(value);
            builder.tryAppend(10 * endOffset + random.nextInt(200), null, ByteBuffer.wrap(value), List.of());
        }
        RecordBatch batch = RecordBatch.at(ByteBuffer.wrap(bytesOf(builder.build(ProducerStamp.NONE))), 0);
        batch.assign(endOffset, 1);
        if (random.nextInt(8) == 0) {
            aborted.add(new AbortedTxn(aborted.size(), endOffset, endOffset + random.nextInt(40)));
        }
        endOffset = batch.nextOffset();
        batches.add(batch);
        return batch;
    }

    /** Moves the parts that are in no page yet into one. */
    StoredPartition page() {
        Page page = new Page(extents.stream().filter(each -> !each.isPage()).toList());
        Extent extent = page.extent(new DataName(page.parts().get(0).baseOffset(), WRITER, names++, true));
        store.objects().put(keys.of(extent.name()), bytesOf(page.encode()));
        extents.removeAll(page.parts());
        extents.add(extent);
        return this;
    }

    StoredPartition commit(long startOffset) {
        name = name.next();
        Manifest next = new Manifest(
                name,
                false,
                startOffset,
                endOffset,
                List.of(),
                extents.stream().filter(each -> each.endOffset() > startOffset).toList(),
                new Manifest.Source("c", "t", 1, new TreeMap<>()));
        store.objects().put(keys.of(name), bytesOf(next.encode(keys)));
        manifest = next;
        return this;
    }

    List<AbortedTxn> abortedIn(long from, long to) {
        return aborted.stream()
                .filter(txn -> txn.firstOffset() < to && txn.markerOffset() >= from)
                .toList();
    }

    /** What a read gives if all blocks are cached. */
    byte[] expected(ReadRequest request) {
        long limit = Math.min(
                request.limitOffset(),
                Extent.holding(parts, request.offset()).orElseThrow().endOffset());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (RecordBatch batch : batches.subList((int) (request.offset() / 2), (int) (limit / 2))) {
            boolean isOwed = bytes.size() == 0 && request.minimum() == ReadRequest.Minimum.ONE_BATCH;
            if (!isOwed && bytes.size() + batch.sizeBytes() > request.maxBytes()) {
                break;
            }
            bytes.writeBytes(bytesOf(batch.bytes()));
        }
        return bytes.toByteArray();
    }

    TimeSearch.Result expected(TimeSearch search, long from) {
        for (RecordBatch batch : batches) {
            for (LogRecord record : batch.records()) {
                if (record.offset() >= from
                        && record.offset() < search.boundOffset()
                        && record.timestampMs() >= search.timestampMs()) {
                    return new TimeSearch.Found(record.offset(), record.timestampMs());
                }
            }
        }
        return new TimeSearch.None();
    }

    static byte[] bytesOf(ByteBuffer buffer) {
        return MemoryStore.bytesOf(Content.of(buffer));
    }

    @Override
    public @Nullable Manifest forOffset(long offset) {
        return manifest;
    }

    @Override
    public boolean confirmsLoss(Manifest named, Extent missing) {
        return confirmsLoss;
    }
}
