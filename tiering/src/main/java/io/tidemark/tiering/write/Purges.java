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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the objects of generations that are over. */
public final class Purges {
    private static final Logger LOG = LoggerFactory.getLogger(Purges.class);
    private static final int KEYS_PER_LIST = 100;

    private final TierEnvironment environment;
    private final ObjectStore store;
    private final Turns turns;

    /** The key after which the sweep of purged tiers goes on. */
    private String cursor = "";

    private boolean isSweeping;
    private boolean isClosed;

    Purges(TierEnvironment environment, EventLoop loop) {
        this.environment = environment;
        this.store = new LoopedStore(environment.bucket().manifests(), loop, () -> !isClosed);
        this.turns = new Turns(loop, environment.settings().limits().openings());
    }

    /** Succeeds when the generation has only its claim and its tombstone left, or a higher one has taken the tier over. */
    public CompletableFuture<Void> purge(TierKeys keys, int generation) {
        return turns.run(new Object(), slot -> commitAndSweep(keys, generation));
    }

    /**
     * Goes through the bucket, one partition at a time, and deletes what was put into tiers after their purge: they have no writer that
     * would. A failure ends the pass, and the next one goes on from there.
     */
    public void sweepPurged() {
        if (!isSweeping) {
            isSweeping = true;
            sweepNext();
        }
    }

    void close() {
        isClosed = true;
    }

    private void sweepNext() {
        var _ = store.list("", cursor, KEYS_PER_LIST)
                .thenCompose(this::sweepFirstOf)
                .whenComplete((done, failure) -> {
                    if (failure == null && !cursor.isEmpty()) {
                        sweepNext();
                        return;
                    }
                    isSweeping = false;
                    if (failure != null && StoreException.in(failure).isPresent()) {
                        LOG.debug("cannot sweep the purged tiers after key {}", cursor, failure);
                    } else if (failure != null && !isClosed) {
                        environment.failures().onTaskFailure(Writers.LOOP, failure);
                    }
                });
    }

    /** Sweeps the first partition that has more than a purge leaves, and moves the cursor past it. */
    private CompletableFuture<Void> sweepFirstOf(List<String> listed) {
        String previous = cursor;
        for (String key : listed) {
            TierKeys keys = TierKeys.holding(key).orElse(null);
            if (keys != null && !isLeftByPurge(keys, key, previous)) {
                cursor = keys.afterAll();
                return new TierObjects(store, keys).metaNames().thenCompose(names -> purgeIfPurged(keys, names));
            }
            previous = key;
        }
        cursor = listed.size() < KEYS_PER_LIST ? "" : listed.get(KEYS_PER_LIST - 1);
        return CompletableFuture.completedFuture(null);
    }

    /** A purge leaves the keys of one writer. Those of an earlier purge were put late, and are listed beside them. */
    private static boolean isLeftByPurge(TierKeys keys, String key, String previous) {
        return writerOf(keys, key)
                .filter(Writer::isPurging)
                .filter(writer -> writer.equals(writerOf(keys, previous).orElse(writer)))
                .isPresent();
    }

    /** Empty unless the key is a claim or a manifest of that partition. */
    private static Optional<Writer> writerOf(TierKeys keys, String key) {
        return key.startsWith(keys.metaPrefix())
                ? keys.metaNames(List.of(key)).stream().map(MetaName::writer).findFirst()
                : Optional.empty();
    }

    private CompletableFuture<Void> purgeIfPurged(TierKeys keys, List<MetaName> names) {
        return names.stream()
                .map(MetaName::writer)
                .max(Comparator.naturalOrder())
                .filter(Writer::isPurging)
                .map(writer -> purge(keys, writer.generation()))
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
