package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Trailer;
import org.jspecify.annotations.Nullable;

/**
 * What one get loads, and the key of the cache. Its bytes never change.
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

    String objectKey() {
        return keys.of(extent.name());
    }
}
