package io.tidemark.tiering.format;

import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.tiering.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the state of a log at the end of one of its parts. */
public final class TierEnds {
    private static final Logger LOG = LoggerFactory.getLogger(TierEnds.class);

    private TierEnds() {}

    /** At the tier end. */
    public static CompletableFuture<RestartPoint> last(TierObjects objects, Manifest manifest) {
        List<Extent> extents = manifest.extents();
        return extents.isEmpty()
                ? CompletableFuture.completedFuture(RestartPoint.withoutProducers(manifest.endOffset(), -1))
                : after(objects, manifest, extents.getLast());
    }

    /** Empty if no part of the manifest ends at the offset. */
    public static CompletableFuture<Optional<RestartPoint>> at(TierObjects objects, Manifest manifest, long offset) {
        Optional<Extent> entry = Extent.holding(manifest.extents(), offset - 1);
        CompletableFuture<Optional<Extent>> part = entry.filter(Extent::isPage)
                .map(page -> objects.page(page).thenApply(loaded -> Extent.holding(loaded.parts(), offset - 1)))
                .orElseGet(() -> CompletableFuture.completedFuture(entry));
        return part.thenCompose(found -> found.filter(each -> each.endOffset() == offset)
                .map(each -> after(objects, manifest, each).thenApply(Optional::of))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    /**
     * A trailer that is unreadable twice costs the producer states, which only old retries need. Waiting for it would stop uploads and new
     * replicas for good (KAFKA-16209).
     */
    private static CompletableFuture<RestartPoint> after(TierObjects objects, Manifest manifest, Extent part) {
        long offset = part.endOffset();
        int epoch = manifest.epochAt(offset - 1);
        return objects.trailer(part)
                .exceptionallyCompose(failure -> StoreException.isAboutOneObject(failure)
                        ? objects.trailer(part)
                        : CompletableFuture.failedFuture(failure))
                .thenApply(trailer -> trailer.restartPoint(offset, epoch))
                .exceptionallyCompose(failure -> {
                    if (!StoreException.isAboutOneObject(failure)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    LOG.error(
                            "continuing topic {} without the producer states at offset {}: {}",
                            manifest.source().topic(),
                            offset,
                            failure.getMessage());
                    return CompletableFuture.completedFuture(RestartPoint.withoutProducers(offset, epoch));
                });
    }
}
