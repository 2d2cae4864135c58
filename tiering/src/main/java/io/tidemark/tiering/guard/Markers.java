package io.tidemark.tiering.guard;

import io.tidemark.runtime.Clock;
import io.tidemark.tiering.format.Marker;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;

/**
 * Reads and writes markers for one cluster.
 *
 * @param hosts those of this broker's ZooKeeper
 */
record Markers(ObjectStore store, String clusterId, List<String> hosts, Clock clock) {
    private static final String TAKE_OVER = "\"tidemark tier init --force\"";

    /** What the cluster's marker says of a bucket. */
    sealed interface Verdict permits Ours, Missing, Foreign {}

    /**
     * @param isCurrent whether it names exactly our hosts
     * @param isDated as {@link Marker#isDated}
     */
    record Ours(boolean isCurrent, boolean isDated) implements Verdict {}

    record Missing() implements Verdict {}

    /** Only an operator can tell that the bucket is ours. */
    record Foreign(String reason) implements Verdict {}

    /** The marker of any cluster. */
    CompletableFuture<Optional<Marker>> read(String id) {
        return find(Marker.key(id)).thenApply(found -> found.map(bytes -> Marker.decode(id, bytes)));
    }

    CompletableFuture<Verdict> judge() {
        return read(clusterId)
                .thenApply(found -> found.map(this::judge).orElseGet(Missing::new))
                .exceptionally(failure -> new Foreign(only(Kind.DAMAGED, failure)
                                .getMessage() + "; if this is the cluster's bucket, run " + TAKE_OVER));
    }

    private Verdict judge(Marker marker) {
        if (!Collections.disjoint(marker.hosts(), hosts)) {
            return new Ours(marker.hosts().equals(hosts), marker.isDated());
        }
        return new Foreign("the store's marker names ZooKeeper at " + String.join(",", marker.hosts())
                + ", and this broker has " + String.join(",", hosts) + ". A clone of a cluster needs a copy of the"
                + " bucket. On that copy, or if ZooKeeper has moved, run " + TAKE_OVER);
    }

    /** As {@link #judge()}, but writes a missing marker if the bucket has {@link Marker#INVITATION}. */
    CompletableFuture<Verdict> judgeOrAccept() {
        return judge().thenCompose(verdict -> verdict instanceof Missing
                // Also without an invitation: another broker may have accepted it between the two gets.
                ? acceptInvitation().thenCompose(done -> judge())
                : CompletableFuture.completedFuture(verdict));
    }

    private CompletableFuture<Void> acceptInvitation() {
        return find(Marker.INVITATION)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.allOf()
                        : write().thenCompose(done -> store.delete(Marker.INVITATION)));
    }

    /** The marker is a sign of life itself, until the controller gives one. */
    CompletableFuture<Void> write() {
        return write(clock.wallMs());
    }

    CompletableFuture<Void> write(long writtenMs) {
        return store.put(Marker.key(clusterId), Content.of(new Marker(clusterId, hosts, writtenMs).encode()));
    }

    /** When any cluster last showed that it runs. Empty if it has no marker, and perhaps if that is longer ago than {@link Marker#FRESH}. */
    CompletableFuture<OptionalLong> lastAliveMs(String id) {
        return read(id).thenCompose(found -> found.isEmpty()
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : new LifeSigns(store, Marker.signPrefix(id), clock)
                        .newestMs()
                        .thenApply(signMs -> LongStream.concat(
                                        signMs.stream(),
                                        found.filter(Marker::isDated).stream().mapToLong(Marker::writtenMs))
                                .max()));
    }

    private CompletableFuture<Optional<ByteBuffer>> find(String key) {
        return store.get(key, Marker.MAX_BYTES).thenApply(Optional::of).exceptionally(failure -> {
            var _ = only(Kind.NOT_FOUND, failure);
            return Optional.empty();
        });
    }

    /** Passes every other failure on. */
    private static StoreException only(Kind kind, Throwable failure) {
        return StoreException.in(failure)
                .filter(e -> e.kind() == kind)
                .orElseThrow(
                        () -> failure instanceof CompletionException same ? same : new CompletionException(failure));
    }
}
