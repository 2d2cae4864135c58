package io.tidemark.tiering.inspect;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.StoredPartition.Records;
import io.tidemark.model.tier.StoredPartition.Source;
import io.tidemark.model.tier.StoredPartition.State;
import io.tidemark.model.tier.TierCheck.Damage;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A partition's newest manifest, and the names around it.
 *
 * @param names all claims and manifests, ascending
 * @param manifest empty if there is none, or it is damaged
 */
record Head(TierKeys keys, List<MetaName> names, Optional<Manifest> manifest, Optional<Damage> damage) {
    /** A busy writer may replace the head between the listing and the get, more than once. */
    private static final int ATTEMPTS = 8;

    static CompletableFuture<Head> read(ObjectStore store, TierKeys keys) {
        return read(new TierObjects(store, keys), keys, 1);
    }

    private static CompletableFuture<Head> read(TierObjects objects, TierKeys keys, int attempt) {
        return objects.metaNames().thenCompose(names -> {
            Optional<MetaName> head = TierObjects.headOf(names);
            if (head.isEmpty()) {
                // A listing is not atomic, so it can miss both a head and the one that replaces it.
                return attempt == 1
                        ? read(objects, keys, attempt + 1)
                        : CompletableFuture.completedFuture(new Head(keys, names, Optional.empty(), Optional.empty()));
            }
            return objects.manifest(head.get())
                    .thenApply(manifest -> new Head(keys, names, Optional.of(manifest), Optional.empty()))
                    .exceptionallyCompose(failure -> {
                        StoreException cause = StoreException.in(failure).orElse(null);
                        if (cause != null && cause.kind() == StoreException.Kind.DAMAGED) {
                            Damage damage = new Damage(keys.of(head.get()), String.valueOf(cause.getMessage()));
                            return CompletableFuture.completedFuture(
                                    new Head(keys, names, Optional.empty(), Optional.of(damage)));
                        }
                        return cause != null && cause.kind() == StoreException.Kind.NOT_FOUND && attempt < ATTEMPTS
                                ? read(objects, keys, attempt + 1)
                                : CompletableFuture.failedFuture(failure);
                    });
        });
    }

    StoredPartition describe() {
        State state = state();
        Optional<Manifest> stored = manifest.filter(any -> state == State.STORED);
        return new StoredPartition(
                keys.topicId(),
                keys.partition(),
                state,
                highestWriter().map(Writer::generation).orElse(0),
                highestEpoch(),
                stored.map(Manifest::source)
                        .map(of -> new Source(of.clusterId(), of.topic(), of.partitionCount(), of.configs()))
                        .orElse(Source.UNKNOWN),
                stored.map(Head::records).orElse(Records.NONE));
    }

    private State state() {
        if (highestWriter().filter(Writer::isPurging).isPresent()) {
            return State.PURGED;
        }
        if (damage.isPresent()) {
            return State.DAMAGED;
        }
        return manifest.filter(head -> !head.closed()).isPresent() ? State.STORED : State.EMPTY;
    }

    private Optional<Writer> highestWriter() {
        return names.stream().map(MetaName::writer).max(Writer::compareTo);
    }

    private int highestEpoch() {
        return IntStream.concat(
                        names.stream()
                                .map(MetaName::writer)
                                .filter(writer -> !writer.isPurging())
                                .mapToInt(Writer::leaderEpoch),
                        manifest.stream()
                                .flatMap(head -> head.epochs().stream())
                                .mapToInt(EpochStart::epoch))
                .max()
                .orElse(-1);
    }

    private static Records records(Manifest head) {
        return new Records(
                head.startOffset(),
                head.endOffset(),
                head.sizeBytes(),
                head.extents().stream()
                        .mapToLong(extent -> extent.times().uploadedMs())
                        .max()
                        .orElse(-1));
    }
}
