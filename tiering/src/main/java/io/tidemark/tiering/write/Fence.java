package io.tidemark.tiering.write;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Puts a writer's claim and manifests, and finds out whether a higher writer exists (R2). */
final class Fence {
    private final ObjectStore store;
    private final TierKeys keys;
    private final TierObjects objects;
    private final Writer writer;
    private final SafetyRules rules;

    /** Fails the work of a writer that has seen a higher one. */
    static final class Fenced extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient Writer highest;

        Fenced(Writer highest) {
            super(
                    "the bucket has a higher writer, of generation " + highest.generation() + " and leader epoch "
                            + highest.leaderEpoch(),
                    null,
                    false,
                    false);
            this.highest = highest;
        }

        Writer highest() {
            return highest;
        }
    }

    Fence(ObjectStore store, TierKeys keys, Writer writer, SafetyRules rules) {
        this.store = store;
        this.keys = keys;
        this.objects = new TierObjects(store, keys);
        this.writer = writer;
        this.rules = rules;
    }

    /** Claims the tier, and then lists it. No lower writer confirms a manifest that the listing lacks. */
    CompletableFuture<List<MetaName>> claim() {
        CompletableFuture<Void> claimed = rules.keeps(SafetyRule.CLAIM_BEFORE_LIST)
                ? store.put(keys.of(MetaName.claim(writer)), Content.of(ByteBuffer.allocate(0)))
                : CompletableFuture.completedFuture(null);
        return claimed.thenCompose(done -> objects.metaNames()).thenApply(this::requireNoHigher);
    }

    /** Puts the manifest, which is confirmed when the future succeeds. After a failure it must be repeated, unchanged. */
    CompletableFuture<?> commit(Manifest manifest) {
        CompletableFuture<Void> put = store.put(keys.of(manifest.name()), Content.of(manifest.encode(keys)));
        return rules.keeps(SafetyRule.LIST_CONFIRMS_MANIFEST) ? put.thenCompose(done -> check(manifest.name())) : put;
    }

    /** Succeeds if no higher writer existed when it was called. */
    CompletableFuture<List<MetaName>> check(MetaName own) {
        return objects.metaNamesAfter(own).thenApply(this::requireNoHigher);
    }

    private List<MetaName> requireNoHigher(List<MetaName> names) {
        Writer highest = names.stream()
                .map(MetaName::writer)
                .max(Comparator.naturalOrder())
                .orElse(writer);
        if (highest.isAbove(writer)) {
            throw new Fenced(highest);
        }
        return names;
    }
}
