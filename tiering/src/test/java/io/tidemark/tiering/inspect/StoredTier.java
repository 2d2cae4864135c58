package io.tidemark.tiering.inspect;

import com.google.protobuf.ByteString;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.model.TopicId;
import io.tidemark.record.Codec;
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
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Writes one partition's objects step by step, as a leader does. A part has two blocks of one batch with five records. */
final class StoredTier {
    static final int PART_OFFSETS = 10;
    static final int EPOCH = 3;

    final TierKeys keys;
    final List<Extent> extents = new ArrayList<>();
    private final MemoryStore store;
    private final Manifest.Source source;
    private MetaName name;
    private long numbers;
    private long start;
    private long end;

    StoredTier(MemoryStore store, TopicId id, int partition, String topic) {
        this.store = store;
        this.keys = new TierKeys(id, partition);
        this.source = new Manifest.Source("c1", topic, partition + 1, new TreeMap<>(Map.of("retention.ms", "5")));
        this.name = MetaName.claim(new Writer(1, EPOCH, 7));
        store.objects().put(keys.of(name), new byte[0]);
        commit();
    }

    String key(Extent extent) {
        return keys.of(extent.name());
    }

    String headKey() {
        return keys.of(name);
    }

    /** Puts the claim of another writer, which continues. */
    StoredTier claim(int generation, int epoch) {
        name = MetaName.claim(new Writer(generation, epoch, 7));
        store.objects().put(keys.of(name), new byte[0]);
        return this;
    }

    /** Forgets what was put after these. */
    StoredTier continueFrom(List<Extent> committed) {
        extents.clear();
        extents.addAll(committed);
        end = committed.get(committed.size() - 1).endOffset();
        return this;
    }

    /** Puts parts, and no manifest. */
    StoredTier upload(int parts) {
        for (int i = 0; i < parts; i++) {
            upload(batch -> {});
        }
        return this;
    }

    /** Puts a part whose second batch is changed before the block's checksum is taken. */
    StoredTier upload(Consumer<ByteBuffer> change) {
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        List<Trailer.Block> blocks = new ArrayList<>();
        long base = end;
        for (int i = 0; i < 2; i++) {
            ByteBuffer batch = batch(end);
            if (i == 1) {
                change.accept(batch);
            }
            end += PART_OFFSETS / 2;
            blocks.add(new Trailer.Block(object.size(), batch.remaining(), end, 1, Envelope.crc(batch)));
            object.writeBytes(bytes(batch));
        }
        ByteBuffer trailer = new Trailer(blocks, List.of(), ByteString.EMPTY, List.of()).encode();
        Extent part = new Extent(
                new DataName(base, name.writer(), ++numbers, false),
                end,
                object.size(),
                trailer.remaining(),
                Envelope.storedCrc(trailer),
                new Extent.Times(1, false, 1_000 + end));
        object.writeBytes(bytes(trailer));
        store.objects().put(key(part), object.toByteArray());
        extents.add(part);
        return this;
    }

    /** Puts a page of the first parts that are in none, and no manifest. */
    StoredTier page(int parts) {
        int first = (int) extents.stream().filter(Extent::isPage).count();
        List<Extent> moved = extents.subList(first, first + parts);
        Page page = new Page(moved);
        Extent extent = page.extent(new DataName(moved.get(0).baseOffset(), name.writer(), ++numbers, true));
        store.objects().put(key(extent), bytes(page.encode()));
        moved.clear();
        extents.add(first, extent);
        return this;
    }

    /** Puts the next manifest, and deletes the older ones. */
    StoredTier commit() {
        name = name.next();
        store.objects().keySet().removeIf(key -> key.startsWith(keys.metaPrefix()) && !key.endsWith("-000000000000"));
        return put(new Manifest(name, false, start, end, List.of(new EpochStart(EPOCH, start)), extents, source));
    }

    /** Commits a later start, and deletes nothing. */
    StoredTier retain(long from) {
        start = from;
        extents.removeIf(extent -> extent.endOffset() <= from);
        return commit();
    }

    /** Deletes the parts below the start. */
    StoredTier sweep() {
        store.objects().subMap(keys.dataPrefix(), keys.beforeData(start)).clear();
        return this;
    }

    /** Commits a tombstone, and deletes no data. */
    StoredTier close() {
        store.objects().remove(headKey());
        Manifest tombstone = Manifest.tombstone(name.writer().generation());
        store.objects().put(keys.of(MetaName.claim(tombstone.name().writer())), new byte[0]);
        return put(tombstone);
    }

    private StoredTier put(Manifest manifest) {
        store.objects().put(keys.of(manifest.name()), bytes(manifest.encode(keys)));
        return this;
    }

    private static ByteBuffer batch(long baseOffset) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1_000, 1_000);
        for (int i = 0; i < PART_OFFSETS / 2; i++) {
            var unused = builder.tryAppend(1, null, ByteBuffer.allocate(3), List.of());
        }
        ByteBuffer batch = ByteBuffer.wrap(bytes(builder.build(ProducerStamp.NONE)));
        RecordBatch.at(batch, 0).assign(baseOffset, EPOCH);
        return batch;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        return MemoryStore.bytesOf(Content.of(buffer));
    }
}
