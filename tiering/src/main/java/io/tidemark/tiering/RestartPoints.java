package io.tidemark.tiering;

import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.tier.RemoteTier;
import io.tidemark.tiering.format.TierEnds;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.write.Writers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the points at which one follower restarts its log. Thread-safe. */
final class RestartPoints {
    private static final Logger LOG = LoggerFactory.getLogger(RestartPoints.class);

    private final TopicPartition partition;
    private final TierObjects objects;
    private final TaskFailureHandler failures;
    private final AtomicBoolean isLoading = new AtomicBoolean();
    private final AtomicReference<Optional<RestartPoint>> loaded = new AtomicReference<>(Optional.empty());
    private volatile boolean hasFailed;

    RestartPoints(TopicPartition partition, TierObjects objects, TaskFailureHandler failures) {
        this.partition = partition;
        this.objects = objects;
        this.failures = failures;
    }

    /** As {@link RemoteTier#takeRestartPoint}. An earlier point counts, or a tier end that rises quickly would never be reached. */
    Optional<RestartPoint> take(long tierEnd) {
        Optional<RestartPoint> point = loaded.getAndSet(Optional.empty());
        if (point.isEmpty() && isLoading.compareAndSet(false, true)) {
            var unused = objects.head()
                    .thenCompose(head -> head.map(manifest -> TierEnds.at(objects, manifest, tierEnd))
                            .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())))
                    .whenComplete((found, failure) -> {
                        if (failure == null) {
                            loaded.set(found);
                        } else {
                            report(failure);
                        }
                        hasFailed = failure != null;
                        isLoading.set(false);
                    });
        }
        return point;
    }

    private void report(Throwable failure) {
        if (StoreException.in(failure).isEmpty()) {
            failures.onTaskFailure(Writers.LOOP, failure);
        } else if (!hasFailed) {
            LOG.warn("{} cannot read its tier, and copies nothing until it can: {}", partition, failure.getMessage());
        }
    }
}
