package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Trailer;
import java.util.List;

/** One pass over what follows a sequential reader's offset, which starts the loads that are missing there. */
final class ReadAhead {
    /** Bounds the pass where parts are tiny. */
    private static final int MAX_ITEMS = 128;

    private final TierKeys keys;
    private final LoadCache cache;
    private final long offset;
    private long leftBytes;
    private int leftItems = MAX_ITEMS;

    private ReadAhead(TierKeys keys, LoadCache cache, long offset, long windowBytes) {
        this.keys = keys;
        this.cache = cache;
        this.offset = offset;
        this.leftBytes = windowBytes;
    }

    /** Loads the blocks in the window, and the trailer that follows it, so that the window never waits at the end of a part. */
    static void run(TierKeys keys, LoadCache cache, Manifest manifest, long offset, long windowBytes) {
        new ReadAhead(keys, cache, offset, windowBytes).through(manifest.extents());
    }

    /** These return whether the pass goes on. */
    private boolean through(List<Extent> extents) {
        for (int i = Extent.indexAt(extents, offset); i < extents.size(); i++) {
            if (!through(extents.get(i))) {
                return false;
            }
        }
        return true;
    }

    private boolean through(Extent extent) {
        Item index = Item.indexOf(keys, extent);
        if (!prefetch(index)) {
            return false;
        }
        Load load = cache.find(index);
        if (load == null || !load.isLoaded()) {
            boolean isInWindow = leftBytes > 0;
            leftBytes -= extent.sizeBytes();
            return isInWindow && !extent.isPage() && extent.baseOffset() >= offset;
        }
        load.wasUsed = true;
        return extent.isPage() ? through(load.page().parts()) : leftBytes > 0 && through(extent, load.trailer());
    }

    private boolean through(Extent part, Trailer trailer) {
        for (int i = trailer.blockAt(offset); i < trailer.blocks().size() && leftBytes > 0; i++) {
            Trailer.Block block = trailer.blocks().get(i);
            if (!prefetch(new Item(keys, part, block))) {
                return false;
            }
            leftBytes -= block.sizeBytes();
        }
        return true;
    }

    private boolean prefetch(Item item) {
        return leftItems-- > 0 && cache.prefetch(item);
    }
}
