package io.tidemark.tiering.write;

import io.tidemark.runtime.EventLoop;
import io.tidemark.tiering.TierEnvironment;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the objects of generations that are over. */
public final class Purges {
    private static final Logger LOG = LoggerFactory.getLogger(Purges.class);

    private final TierEnvironment environment;
    private final EventLoop loop;
    private final ObjectStore store;
    private final Turns turns;

    /** The tiers to look at again. */
    private final Set<TierKeys> watched = new HashSet<>();

    private boolean isClosed;

    Purges(TierEnvironment environment, EventLoop loop) {
        this.environment = environment;
        this.loop = loop;
        this.store = new LoopedStore(environment.bucket().manifests(), loop, () -> !isClosed);
        this.turns = new Turns(loop, environment.settings().limits().openings());
    }

    /** Succeeds when the generation has only its claim and its tombstone left, or a higher one has taken the tier over. */
    public CompletableFuture<Void> purge(TierKeys keys, int generation) {
        return turns.run(new Object(), slot -> commitAndSweep(keys, generation)).thenRun(() -> watch(keys));
    }

    /** A put to the tier may still land. Once it no longer can, the tier is purged again if it was purged meanwhile. */
    void watch(TierKeys keys) {
        if (!isClosed && watched.add(keys)) {
            loop.schedule(environment.settings().claimLifetime(), () -> repeat(keys));
        }
    }

    void close() {
        isClosed = true;
    }

    private void repeat(TierKeys keys) {
        watched.remove(keys);
        var unused = turns.run(
                        new Object(),
                        slot -> new TierObjects(store, keys)
                                .metaNames()
                                .thenCompose(names -> purgeIfPurged(keys, names)))
                .exceptionally(failure -> {
                    if (StoreException.in(failure).isPresent()) {
                        LOG.debug("cannot look for late objects of {}; trying again later", keys, failure);
                        watch(keys);
                    } else if (!isClosed) {
                        environment.failures().onTaskFailure(Writers.LOOP, failure);
                    }
                    return null;
                });
    }

    private CompletableFuture<Void> purgeIfPurged(TierKeys keys, List<MetaName> names) {
        return names.stream()
                .map(MetaName::writer)
                .max(Comparator.naturalOrder())
                .filter(Writer::isPurging)
                .map(writer -> commitAndSweep(keys, writer.generation()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Lower claims go at once: the tombstone stays, and what a writer that misses it may still confirm is purged as well. */
    private CompletableFuture<Void> commitAndSweep(TierKeys keys, int generation) {
        Manifest tombstone = Manifest.tombstone(generation);
        Fence fence = new Fence(store, keys, tombstone.name().writer(), environment.rules());
        return fence.claim()
                .thenCompose(names -> fence.commit(tombstone))
                .thenCompose(done -> new Sweep(store, keys, new Garbage(tombstone, 0, true, environment.rules()))
                        .run(Sweep.Scope.ALL))
                .exceptionallyCompose(failure -> failure.getCause() instanceof Fence.Fenced
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }
}
