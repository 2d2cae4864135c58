package io.tidemark.tiering.write;

import io.tidemark.model.SafetyRule;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One pass that lists a partition's objects and deletes the {@link Garbage}. It holds one listing and one page at a time. */
final class Sweep {
    /** Enough for what one commit drops from the front, so that the usual listing is short. */
    private static final int FIRST_LIST_LIMIT = 16;

    private static final int DELETES_AT_ONCE = 8;

    private final ObjectStore store;
    private final TierKeys keys;
    private final TierObjects objects;
    private final Garbage garbage;
    private final Optional<Manifest> swept;
    private boolean missesMeta;
    private boolean missesData;

    /** How much a sweep looks at; each includes the ones before it. */
    enum Scope {
        /** Claims and manifests. */
        META,
        /** What was dropped from the front. */
        FRONT,
        /** What an earlier writer has put after its last manifest. */
        ENDS,
        ALL
    }

    Sweep(ObjectStore store, TierKeys keys, Garbage garbage) {
        this(store, keys, garbage, Optional.empty());
    }

    /** @param swept by an earlier sweep; the listings then begin at it, and not among the delete markers of a versioned bucket */
    Sweep(ObjectStore store, TierKeys keys, Garbage garbage, Optional<Manifest> swept) {
        this.swept = swept;
        this.store = store;
        this.keys = keys;
        this.objects = new TierObjects(store, keys);
        this.garbage = garbage;
    }

    CompletableFuture<Void> run(Scope scope) {
        return swept.map(last -> objects.metaNamesFrom(last.name()))
                .orElseGet(objects::metaNames)
                .thenCompose(names -> {
                    MetaName own = garbage.confirmed().name();
                    // A short listing omits the claim. The last sweep's manifest, which only this one deletes, stands
                    // in.
                    MetaName oldest = swept.map(Manifest::name).orElse(MetaName.claim(own.writer()));
                    boolean lacksOldest =
                            !names.contains(oldest) && garbage.rules().keeps(SafetyRule.CLAIM_BEFORE_LIST);
                    missesMeta = (lacksOldest || !names.contains(own))
                            && names.stream().noneMatch(name -> name.writer().isAbove(own.writer()));
                    return delete(
                            names.stream().filter(garbage::has).map(keys::of).toList());
                })
                .thenCompose(done -> sweepData(scope));
    }

    /** Whether the listing lacked the confirmed manifest or its writer's claim, and had no higher writer that sweeps them. */
    boolean missesMeta() {
        return missesMeta;
    }

    /** Whether a listing lacked an object that the manifest names. */
    boolean missesData() {
        return missesData;
    }

    /** @param isCut whether more keys may follow the last one */
    private boolean lacksNamed(String after, List<String> listed, boolean isCut) {
        Set<String> found = new HashSet<>(listed);
        return garbage.confirmed().extents().stream()
                .map(extent -> keys.of(extent.name()))
                .takeWhile(key -> !isCut || key.compareTo(listed.getLast()) <= 0)
                .anyMatch(key -> key.compareTo(after) > 0 && !found.contains(key));
    }

    private CompletableFuture<Void> sweepData(Scope scope) {
        Manifest tier = garbage.confirmed();
        return switch (scope) {
            case META -> CompletableFuture.completedFuture(null);
            case FRONT -> sweep(swept.map(this::beforeFront).orElse(""), tier.startOffset(), FIRST_LIST_LIMIT);
            case ENDS ->
                sweepData(Scope.FRONT)
                        .thenCompose(done ->
                                sweep(keys.beforeData(tier.endOffset()), Long.MAX_VALUE, TierObjects.LIST_LIMIT));
            case ALL -> sweep("", Long.MAX_VALUE, TierObjects.LIST_LIMIT);
        };
    }

    private String beforeFront(Manifest tier) {
        return keys.beforeData(
                tier.extents().stream().findFirst().map(Extent::baseOffset).orElse(tier.startOffset()));
    }

    /** The data after a key whose base offset is not above {@code lastBase}. */
    private CompletableFuture<Void> sweep(String after, long lastBase, int limit) {
        return store.list(keys.dataPrefix(), after, limit).thenCompose(listed -> {
            missesData |= lacksNamed(after, listed, listed.size() == limit);
            List<DataName> names = keys.dataNames(listed);
            boolean hasMore = listed.size() == limit && names.stream().allMatch(name -> name.baseOffset() <= lastBase);
            CompletableFuture<Void> deleted = deleteUnnamed(names.stream()
                    .filter(name -> name.baseOffset() <= lastBase && garbage.mayHave(name))
                    .toList());
            return hasMore
                    ? deleted.thenCompose(done -> sweep(listed.get(limit - 1), lastBase, TierObjects.LIST_LIMIT))
                    : deleted;
        });
    }

    private CompletableFuture<Void> deleteUnnamed(List<DataName> suspects) {
        Map<Optional<Extent>, List<DataName>> byPage = new LinkedHashMap<>();
        suspects.forEach(name -> byPage.computeIfAbsent(garbage.listing(name), page -> new ArrayList<>())
                .add(name));
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (Map.Entry<Optional<Extent>, List<DataName>> group : byPage.entrySet()) {
            all = all.thenCompose(done -> unnamed(group.getKey(), group.getValue()))
                    .thenCompose(names -> delete(names.stream().map(keys::of).toList()));
        }
        return all;
    }

    /** A page that cannot be read may name all of them. */
    private CompletableFuture<List<DataName>> unnamed(Optional<Extent> page, List<DataName> names) {
        if (page.isEmpty()) {
            return CompletableFuture.completedFuture(names);
        }
        return objects.page(page.get())
                .thenApply(loaded -> names.stream()
                        .filter(name -> !Garbage.names(loaded.parts(), name))
                        .toList())
                .exceptionallyCompose(failure -> StoreException.isAboutOneObject(failure)
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> delete(List<String> doomed) {
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (int from = 0; from < doomed.size(); from += DELETES_AT_ONCE) {
            List<String> some = doomed.subList(from, Math.min(doomed.size(), from + DELETES_AT_ONCE));
            all = all.thenCompose(
                    done -> LoopedStore.all(some.stream().map(store::delete).toList()));
        }
        return all;
    }
}
