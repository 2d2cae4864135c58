package io.tidemark.tiering.format;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.wire.store.v1.EpochStartEntry;
import io.tidemark.wire.store.v1.ManifestObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the tier of one partition holds.
 *
 * @param closed the tier was purged, and takes no more records in this generation
 * @param startOffset the log start offset
 * @param endOffset the tier end: the next offset to upload
 * @param epochs the leader epochs of the batches from the start to the end
 * @param extents in offset order, without gaps, up to the end; the first may begin below the start, and the last is a part. Empty
 *     exactly if start and end are equal
 */
public record Manifest(
        MetaName name,
        boolean closed,
        long startOffset,
        long endOffset,
        List<EpochStart> epochs,
        List<Extent> extents,
        Source source) {
    private static final int VERSION = 1;

    /** What a restore needs to create the topic again. */
    public record Source(String clusterId, String topic, int partitionCount, SortedMap<String, String> configs) {}

    public Manifest {
        epochs = List.copyOf(epochs);
        extents = List.copyOf(extents);
    }

    /** A tier without records. */
    public static Manifest empty(MetaName name, long offset, Source source) {
        return new Manifest(name, false, offset, offset, List.of(), List.of(), source);
    }

    /** What a purge leaves of a generation. */
    public static Manifest tombstone(int generation) {
        return new Manifest(
                MetaName.claim(Writer.purging(generation)).next(),
                true,
                0,
                0,
                List.of(),
                List.of(),
                new Source("", "", 0, new TreeMap<>()));
    }

    /** The bytes of all batches in the tier. */
    public long sizeBytes() {
        return extents.stream().mapToLong(Extent::sizeBytes).sum();
    }

    /** The leader epoch of the last batch, or -1. */
    public int lastEpoch() {
        return epochAt(endOffset - 1);
    }

    /** The leader epoch of the batch at a tiered offset; -1 below the first. */
    public int epochAt(long offset) {
        int later = Offsets.firstEndingAbove(epochs, EpochStart::startOffset, offset);
        return later == 0 ? -1 : epochs.get(later - 1).epoch();
    }

    public ByteBuffer encode(TierKeys keys) {
        ManifestObject.Builder object = ManifestObject.newBuilder()
                .setVersion(VERSION)
                .setKey(keys.of(name))
                .setClosed(closed)
                .setLogStartOffset(startOffset)
                .setEndOffset(endOffset)
                .setClusterId(source.clusterId())
                .setTopic(source.topic())
                .setPartitionCount(source.partitionCount())
                .putAllConfigs(source.configs());
        epochs.forEach(each -> object.addEpochs(
                EpochStartEntry.newBuilder().setEpoch(each.epoch()).setStartOffset(each.startOffset())));
        extents.forEach(extent -> object.addExtents(extent.toEntry()));
        return Envelope.wrap(object.build());
    }

    /** @throws StoreException DAMAGED unless the bytes are the manifest of that name, in a version that this build reads */
    public static Manifest decode(TierKeys keys, MetaName name, ByteBuffer bytes) {
        String key = keys.of(name);
        ManifestObject object = Envelope.unwrap(key, bytes, ManifestObject.parser());
        if (object.getVersion() != VERSION) {
            throw new StoreException(
                    StoreException.Kind.DAMAGED,
                    "manifest " + key + " has version " + object.getVersion() + ", which this release does not read");
        }
        if (!object.getKey().equals(key)) {
            throw Envelope.damaged(key, "it was written under another key");
        }
        long start = object.getLogStartOffset();
        long end = object.getEndOffset();
        List<Extent> extents = Extent.of(key, object.getExtentsList(), end);
        boolean isCovered = extents.isEmpty()
                ? start == end
                : extents.getFirst().baseOffset() <= start
                        && start < end
                        && !extents.getLast().isPage();
        if (!isCovered) {
            throw Envelope.damaged(key, "its parts do not cover the offsets from " + start + " to " + end);
        }
        return new Manifest(
                name,
                object.getClosed(),
                start,
                end,
                object.getEpochsList().stream()
                        .map(each -> new EpochStart(each.getEpoch(), each.getStartOffset()))
                        .toList(),
                extents,
                new Source(
                        object.getClusterId(),
                        object.getTopic(),
                        object.getPartitionCount(),
                        new TreeMap<>(object.getConfigsMap())));
    }
}
