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

    /** A request to S3 costs more processor time than receiving a block, so the blocks of a part are loaded in groups of this many. */
    private static final int GROUP_BLOCKS = 4;

    /** A smaller window loads block by block: it would be empty for too long while it waits for room for a group. */
    private static final int MIN_GROUPS_IN_WINDOW = 4;

    private final TierKeys keys;
    private final LoadCache cache;
    private final long offset;
    private final long windowBytes;
    private long leftBytes;
    private int leftItems = MAX_ITEMS;

    private ReadAhead(TierKeys keys, LoadCache cache, long offset, long windowBytes) {
        this.keys = keys;
        this.cache = cache;
        this.offset = offset;
        this.windowBytes = windowBytes;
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
        if (!prefetch(index, false)) {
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
        List<Trailer.Block> blocks = trailer.blocks();
        for (int i = trailer.blockAt(offset); i < blocks.size() && leftBytes > 0; i++) {
            int first = i - i % GROUP_BLOCKS;
            long groupBytes = groupBytes(blocks, first);
            boolean isGrouped = groupBytes * MIN_GROUPS_IN_WINDOW <= windowBytes;
            if (isGrouped && i == first && groupBytes > leftBytes) {
                leftBytes = 0;
            } else if (prefetch(new Item(keys, part, blocks.get(i)), isGrouped && i > first)) {
                leftBytes -= blocks.get(i).sizeBytes();
            } else {
                return false;
            }
        }
        return true;
    }

    private static long groupBytes(List<Trailer.Block> blocks, int first) {
        Trailer.Block last = blocks.get(Math.min(first + GROUP_BLOCKS, blocks.size()) - 1);
        return last.position() + last.sizeBytes() - blocks.get(first).position();
    }

    private boolean prefetch(Item item, boolean sharesGet) {
        return leftItems-- > 0 && cache.prefetch(item, sharesGet);
    }
}
