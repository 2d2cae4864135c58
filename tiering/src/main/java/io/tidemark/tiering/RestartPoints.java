package io.tidemark.tiering;

import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.tier.RemoteTier;
import io.tidemark.tiering.format.TierEnds;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.write.Writers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the points at which one follower restarts its log. The store is asked even if the leader has sent the point: where it responds and
 * lacks the tier, this follower's records may be the last copy. Thread-safe.
 */
final class RestartPoints {
    /** A load that takes longer is not waited for, if the leader has sent the point. */
    static final int PATIENCE_TICKS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(RestartPoints.class);

    private final TopicPartition partition;
    private final TierObjects objects;
    private final TaskFailureHandler failures;
    private final long patienceNs;
    private final AtomicBoolean isLoading = new AtomicBoolean();
    private final AtomicReference<Optional<RestartPoint>> loaded = new AtomicReference<>(Optional.empty());
    private volatile boolean hasFailed;
    private volatile boolean isStoreFailing;
    private volatile long beganNs;

    RestartPoints(TopicPartition partition, TierObjects objects, TaskFailureHandler failures, Duration tick) {
        this.partition = partition;
        this.objects = objects;
        this.failures = failures;
        this.patienceNs = PATIENCE_TICKS * tick.toNanos();
    }

    /** As {@link RemoteTier#takeRestartPoint}. An earlier point counts, or a tier end that rises quickly would never be reached. */
    Optional<RestartPoint> take(long tierEnd, @Nullable RestartPoint sent, long nowNs) {
        Optional<RestartPoint> point = loaded.getAndSet(Optional.empty());
        if (point.isEmpty() && sent != null && (isStoreFailing || (isLoading.get() && nowNs - beganNs > patienceNs))) {
            isStoreFailing = false;
            return Optional.of(sent);
        }
        if (point.isEmpty() && isLoading.compareAndSet(false, true)) {
            beganNs = nowNs;
            var _ = objects.head()
                    .thenCompose(head -> head.map(manifest -> TierEnds.at(objects, manifest, tierEnd))
                            .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())))
                    .whenComplete((found, failure) -> {
                        if (failure == null) {
                            loaded.set(found);
                        } else {
                            report(failure);
                        }
                        hasFailed = failure != null;
                        isStoreFailing = failure != null && !StoreException.isAboutOneObject(failure);
                        isLoading.set(false);
                    });
        }
        return point;
    }

    private void report(Throwable failure) {
        if (StoreException.in(failure).isEmpty()) {
            failures.onTaskFailure(Writers.LOOP, failure);
        } else if (!hasFailed) {
            LOG.warn("{} cannot read the end of its tier: {}", partition, failure.getMessage());
        }
    }
}
