package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The way from a manifest through a page and a trailer to the block that a read or a search needs next. It keeps what it has found, so
 * it gets there even if the cache has room for only one of them at a time. Not thread-safe.
 */
final class Cursor {
    /** The time of a read, which passes no block. */
    static final long ANY_TIME = Long.MIN_VALUE;

    private final TierKeys keys;
    private final LoadCache cache;
    private final Load.Waiter waiter;
    private final long timestampMs;
    private long offset;

    /** The manifest's entry that led to the part: the part itself, or its page. */
    private @Nullable Extent entry;

    private @Nullable Extent part;
    private @Nullable Trailer trailer;
    private @Nullable Load awaited;

    /** How far it got. */
    sealed interface Step {}

    /** @param load of the block with that index; retained */
    record AtBlock(Manifest manifest, Extent part, Trailer trailer, int index, Load load) implements Step {}

    /** For a load, or for a manifest. */
    record Waiting() implements Step {}

    /** The manifest has nothing more. */
    record AtEnd() implements Step {}

    record BelowStart(long startOffset) implements Step {}

    /** The object of the load is missing or damaged. */
    record Bad(Load load, Loaded.Failed failure) implements Step {
        boolean isMissing() {
            return failure.kind() == StoreException.Kind.NOT_FOUND;
        }

        String message() {
            return isMissing() ? "object " + load.item.objectKey() + " is missing" : failure.message();
        }
    }

    /** @param timestampMs blocks whose records are all older are passed */
    Cursor(TierKeys keys, LoadCache cache, Load.Waiter waiter, long timestampMs, long offset) {
        this.keys = keys;
        this.cache = cache;
        this.waiter = waiter;
        this.timestampMs = timestampMs;
        this.offset = offset;
    }

    /** Takes over what a cursor at an earlier offset has found. */
    void continueFrom(Cursor earlier) {
        entry = earlier.entry;
        part = earlier.part;
        trailer = earlier.trailer;
    }

    void skipTo(long laterOffset) {
        offset = Math.max(offset, laterOffset);
    }

    /** Goes as far as the cache allows, and demands what is missing there. */
    Step advance(Manifest manifest, long boundOffset) {
        if (manifest.closed()) {
            return new AtEnd();
        }
        if (offset < manifest.startOffset() && timestampMs == ANY_TIME) {
            return new BelowStart(manifest.startOffset());
        }
        skipTo(manifest.startOffset());
        Step step = null;
        while (step == null) {
            Optional<Extent> holding = Extent.holding(manifest.extents(), offset);
            step = holding.isEmpty() || offset >= boundOffset ? new AtEnd() : within(manifest, holding.get());
        }
        return step;
    }

    void stopWaiting() {
        if (awaited != null) {
            cache.withdraw(awaited, waiter);
            awaited = null;
        }
    }

    /** Takes one step; null if there is a next one. */
    private @Nullable Step within(Manifest manifest, Extent holding) {
        if (passes(holding)) {
            return null;
        }
        Extent known = part;
        if (known == null || offset >= known.endOffset() || !holding.equals(entry)) {
            return holding.isPage() ? enterPage(holding) : enter(holding, holding);
        }
        if (passes(known)) {
            return null;
        }
        Trailer index = trailer;
        return index == null ? readTrailer(known) : toBlock(manifest, known, index);
    }

    private boolean passes(Extent extent) {
        boolean isTooOld = extent.times().maxTimestampMs() < timestampMs;
        if (isTooOld) {
            skipTo(extent.endOffset());
        }
        return isTooOld;
    }

    private @Nullable Step enter(Extent newEntry, Extent newPart) {
        entry = newEntry;
        part = newPart;
        trailer = null;
        return null;
    }

    private @Nullable Step enterPage(Extent page) {
        return with(Item.indexOf(keys, page), load -> {
            cache.markRead(load);
            List<Extent> parts = load.page().parts();
            for (Extent each : parts) {
                if (each.endOffset() > offset && !passes(each)) {
                    return enter(page, each);
                }
            }
            return null;
        });
    }

    private @Nullable Step readTrailer(Extent known) {
        return with(Item.indexOf(keys, known), load -> {
            cache.markRead(load);
            trailer = load.trailer();
            return null;
        });
    }

    private @Nullable Step toBlock(Manifest manifest, Extent known, Trailer index) {
        int at = index.blockAt(offset);
        Trailer.Block block = index.blocks().get(at);
        if (block.maxTimestampMs() < timestampMs) {
            skipTo(block.endOffset());
            return null;
        }
        // A block that cannot be retained is just being evicted, and is demanded in the next step.
        return with(
                new Item(keys, known, block),
                load -> load.retain() ? new AtBlock(manifest, known, index, at, load) : null);
    }

    private @Nullable Step with(Item item, Function<Load, @Nullable Step> ifLoaded) {
        if (awaited != null && !awaited.item.equals(item)) {
            stopWaiting();
        }
        Load load = cache.find(item);
        if (load == null || !load.isLoaded()) {
            load = cache.demand(item, waiter);
            awaited = load;
        }
        if (load.isLoaded()) {
            awaited = null;
            load.isAhead = false;
            return ifLoaded.apply(load);
        }
        return load.result instanceof Loaded.Failed failed && failed.isAboutTheObject()
                ? new Bad(load, failed)
                : new Waiting();
    }
}
