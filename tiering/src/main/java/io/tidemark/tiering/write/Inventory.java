package io.tidemark.tiering.write;

import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One comparison of a manifest with the objects in the bucket. It holds the names of one partition's objects, and one page at a time. */
final class Inventory {
    private final ObjectStore store;
    private final TierKeys keys;
    private final Manifest manifest;
    private final Set<DataName> stored = new HashSet<>();
    private final List<Extent> missing = new ArrayList<>();

    Inventory(ObjectStore store, TierKeys keys, Manifest manifest) {
        this.store = store;
        this.keys = keys;
        this.manifest = manifest;
    }

    /** What it finds missing may have been swept by a higher writer; the caller rules that out afterwards. */
    CompletableFuture<Losses> take() {
        CompletableFuture<Void> all = list("");
        for (Extent extent : manifest.extents()) {
            all = all.thenCompose(done -> look(extent));
        }
        return all.thenApply(done -> new Losses(List.copyOf(missing)).within(manifest));
    }

    private CompletableFuture<Void> list(String after) {
        return store.list(keys.dataPrefix(), after, TierObjects.LIST_LIMIT).thenCompose(listed -> {
            stored.addAll(keys.dataNames(listed));
            return listed.size() < TierObjects.LIST_LIMIT
                    ? CompletableFuture.completedFuture(null)
                    : list(listed.getLast());
        });
    }

    /** A page that is there and damaged hides its parts. Readers and {@code tier verify} report it. */
    private CompletableFuture<Void> look(Extent extent) {
        if (!note(extent) || !extent.isPage()) {
            return CompletableFuture.completedFuture(null);
        }
        return new TierObjects(store, keys)
                .page(extent)
                .thenAccept(page -> page.parts().forEach(this::note))
                .exceptionallyCompose(failure -> StoreException.isAboutOneObject(failure)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns whether the object is there. */
    private boolean note(Extent extent) {
        boolean isStored = stored.contains(extent.name());
        if (!isStored) {
            missing.add(extent);
        }
        return isStored;
    }
}
