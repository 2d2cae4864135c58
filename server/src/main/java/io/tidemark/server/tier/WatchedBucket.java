package io.tidemark.server.tier;

import io.tidemark.coordination.internal.StoreAccess;
import io.tidemark.model.Finding;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.tiering.guard.BucketGuard;
import io.tidemark.tiering.guard.StoreStatus;
import io.tidemark.tiering.store.Bucket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A broker's bucket behind its {@link BucketGuard}, with the store's part of {@code cluster health}. Thread-safe. */
final class WatchedBucket implements StoreAccess {
    private final BrokerContext context;
    private final BucketGuard guard;
    private final BooleanSupplier hasTieredReplicas;

    WatchedBucket(
            BrokerContext context, String clusterId, BooleanSupplier isController, BooleanSupplier hasTieredReplicas) {
        BrokerEnvironment environment = context.environment();
        this.context = context;
        this.hasTieredReplicas = hasTieredReplicas;
        guard = new BucketGuard(
                environment.bucket(),
                new BucketGuard.Owner(clusterId, context.config().remote().markerHosts(), isController),
                environment.scheduler(),
                environment.clock(),
                environment.registry(),
                environment.rules());
        context.health().add(this::findings);
    }

    /** As {@link BucketGuard#bucket}. */
    Bucket bucket() {
        return guard.bucket();
    }

    /** As {@link BucketGuard#isUp}. */
    boolean isUp() {
        return guard.isUp();
    }

    boolean isWrongBucket() {
        return !guard.isUp() && guard.status().state() == StoreStatus.State.WRONG_BUCKET;
    }

    StoreStatus status() {
        return guard.status();
    }

    @Override
    public boolean isSuspect() {
        StoreStatus.State state = guard.status().state();
        // Most clusters have no store, and are spared the pass over their partitions.
        return state == StoreStatus.State.NONE
                ? hasTieredReplicas.getAsBoolean()
                : state.isFailure() && hasTieredTopics();
    }

    @Override
    public void trial(Consumer<Boolean> succeeded) {
        var _ = guard.trial().whenComplete((done, failure) -> succeeded.accept(failure == null));
    }

    /** As {@link BucketGuard#init}. */
    CompletableFuture<Boolean> init(boolean force, boolean dryRun) {
        return guard.init(
                force, dryRun, context.environment().randomness("tier init").nextLong());
    }

    /** As {@link BucketGuard#markerAge}. */
    CompletableFuture<Optional<Duration>> markerAge(String clusterId) {
        return guard.markerAge(clusterId);
    }

    private List<Finding> findings() {
        StoreStatus status = guard.status();
        if (!status.state().isFailure()) {
            return List.of();
        }
        // Only a warning, so that the rolling restart that gives the brokers their store can go on.
        if (guard.lacksMarker() && !hasTieredTopics()) {
            return List.of(new Finding(Finding.Kind.TIER_STORE_UNINITIALIZED, "", status.reason()));
        }
        String what = switch (status.state()) {
            case DENIED -> "denies access";
            case WRONG_BUCKET -> "is the wrong bucket";
            default -> "is " + status.state().label();
        };
        return List.of(new Finding(
                Finding.Kind.TIER_STORE_FAILING,
                status.state().label(),
                "the store of tiered topics " + what + ": " + status.reason()));
    }

    private boolean hasTieredTopics() {
        return context.metadata().view().topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .anyMatch(state -> state.tier().isTiered());
    }

    void close() {
        guard.close();
    }
}
