package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Trailer;
import org.jspecify.annotations.Nullable;

/**
 * What one load gives, and the key of the cache. Its bytes never change.
 *
 * @param block null for the extent's index: a page, or a part's trailer
 */
record Item(TierKeys keys, Extent extent, Trailer.@Nullable Block block) {
    static Item indexOf(TierKeys keys, Extent extent) {
        return new Item(keys, extent, null);
    }

    int sizeBytes() {
        return block == null ? extent.indexBytes() : block.sizeBytes();
    }

    /** Whether both are blocks of one object, and this one begins where the other ends. */
    boolean follows(Item other) {
        Trailer.Block before = other.block();
        return block != null
                && before != null
                && block.position() == before.position() + before.sizeBytes()
                && keys.equals(other.keys())
                && extent.equals(other.extent());
    }

    String objectKey() {
        return keys.of(extent.name());
    }
}
