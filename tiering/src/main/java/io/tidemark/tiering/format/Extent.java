package io.tidemark.tiering.format;

import io.tidemark.wire.store.v1.ExtentEntry;
import java.util.List;
import java.util.Optional;

/**
 * A manifest's entry for a part, or for a page of parts.
 *
 * @param endOffset the offset after its last batch. Its first batch may begin below its base offset, if that was the log start
 * @param sizeBytes of the batches; for a page, of those of all its parts
 * @param indexBytes the size of a part's {@link Trailer}, which follows the batches, or of the whole page
 * @param indexCrc the CRC of those bytes' {@link Envelope}
 */
public record Extent(DataName name, long endOffset, long sizeBytes, int indexBytes, int indexCrc, Times times) {
    /**
     * @param maxTimestampMs the largest timestamp of a record, or -1
     * @param hasUndated some record has no timestamp
     * @param uploadedMs -1 if the leader's clock was not confirmed
     */
    public record Times(long maxTimestampMs, boolean hasUndated, long uploadedMs) {
        /** Of the records of both. */
        public Times and(Times other) {
            return new Times(
                    Math.max(maxTimestampMs, other.maxTimestampMs),
                    hasUndated || other.hasUndated,
                    Math.max(uploadedMs, other.uploadedMs));
        }
    }

    public long baseOffset() {
        return name.baseOffset();
    }

    public boolean isPage() {
        return name.isPage();
    }

    /** Where the trailer or the page begins in the object. */
    public long indexPosition() {
        return isPage() ? 0 : sizeBytes;
    }

    /** The first of these extents that ends above the offset. */
    public static Optional<Extent> holding(List<Extent> extents, long offset) {
        int index = indexAt(extents, offset);
        return index < extents.size() ? Optional.of(extents.get(index)) : Optional.empty();
    }

    /** Its index; the number of extents if there is none. */
    public static int indexAt(List<Extent> extents, long offset) {
        return Offsets.firstEndingAbove(extents, Extent::endOffset, offset);
    }

    ExtentEntry toEntry() {
        return ExtentEntry.newBuilder()
                .setName(name.toString())
                .setEndOffset(endOffset)
                .setSizeBytes(sizeBytes)
                .setIndexBytes(indexBytes)
                .setIndexCrc(indexCrc)
                .setMaxTimestampMs(times.maxTimestampMs())
                .setHasUndated(times.hasUndated())
                .setUploadedMs(times.uploadedMs())
                .build();
    }

    /** The entries of the named object, which must follow each other without a gap up to {@code endOffset}. */
    static List<Extent> of(String object, List<ExtentEntry> entries, long endOffset) {
        List<Extent> extents = entries.stream().map(entry -> of(object, entry)).toList();
        for (int i = 0; i < extents.size(); i++) {
            Extent extent = extents.get(i);
            long next = i + 1 < extents.size() ? extents.get(i + 1).baseOffset() : endOffset;
            if (extent.endOffset != next
                    || extent.baseOffset() >= next
                    || extent.sizeBytes < 0
                    || extent.indexBytes < 0
                    || extent.indexBytes > Envelope.MAX_BYTES) {
                throw Envelope.damaged(object, "its entry for " + extent.name + " has wrong offsets or sizes");
            }
        }
        return extents;
    }

    private static Extent of(String object, ExtentEntry entry) {
        DataName name = DataName.parse(entry.getName())
                .orElseThrow(() -> Envelope.damaged(object, "an entry has an invalid name"));
        return new Extent(
                name,
                entry.getEndOffset(),
                entry.getSizeBytes(),
                entry.getIndexBytes(),
                entry.getIndexCrc(),
                new Times(entry.getMaxTimestampMs(), entry.getHasUndated(), entry.getUploadedMs()));
    }
}
