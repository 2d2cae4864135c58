package io.tidemark.tiering.read;

import io.tidemark.runtime.Cancellable;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierObjects;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A follower's copy of the head, which it loads only while consumers ask. The records that any manifest names are right. That an offset
 * is deleted, or an object lost, is believed only of a head that no higher writer may yet pass over. Thread-safe.
 */
final class FollowerHead implements ManifestSource {
    /** A head is dropped at this age, and loaded again from half of it on if it is in use. */
    static final Duration LIFETIME = Duration.ofSeconds(10);

    private static final int MAX_MISSING = 64;

    private final CachedReaders.Shared shared;
    private final TierObjects objects;

    // Guarded by this.
    private Runnable onManifest = () -> {};
    private @Nullable Head head;
    private @Nullable Cancellable expiry;
    private long loadsStarted;

    /** A load is in flight, or ended less than a tick ago. */
    private boolean isBusy;

    /** Somebody has asked for a later head meanwhile. */
    private boolean isWanted;

    private boolean isClosed;

    /** For each object that was found missing, how many loads had started by then. */
    private final Map<DataName, Long> missingSince = new LinkedHashMap<>();

    /** @param load counts from 1 */
    private record Head(Manifest manifest, boolean isConfirmed, long load, long loadedNs) {}

    FollowerHead(CachedReaders.Shared shared, TierObjects objects) {
        this.shared = shared;
        this.objects = objects;
    }

    /** @param listener called with no lock held when a head has arrived, or asking again would load one */
    synchronized void listen(Runnable listener) {
        onManifest = listener;
    }

    @Override
    public @Nullable Manifest forOffset(long offset) {
        Head known;
        synchronized (this) {
            known = head;
        }
        if (known == null || (offset < known.manifest().startOffset() && !known.isConfirmed())) {
            reload();
            return null;
        }
        if (offset >= known.manifest().endOffset()
                || shared.clock().monotonicNs() - known.loadedNs() >= LIFETIME.toNanos() / 2) {
            reload();
        }
        return known.manifest();
    }

    @Override
    public boolean confirmsLoss(Manifest manifest, Extent missing) {
        synchronized (this) {
            long since = missingSince.computeIfAbsent(missing.name(), _ -> loadsStarted);
            if (missingSince.size() > MAX_MISSING) {
                missingSince.remove(missingSince.keySet().iterator().next());
            }
            if (head != null
                    && head.isConfirmed()
                    && head.load() > since
                    && head.manifest().name().equals(manifest.name())) {
                return true;
            }
        }
        reload();
        return false;
    }

    synchronized void close() {
        isClosed = true;
        replace(null);
    }

    private void reload() {
        long load;
        synchronized (this) {
            isWanted = isBusy;
            if (isBusy || isClosed) {
                return;
            }
            isBusy = true;
            load = ++loadsStarted;
        }
        shared.loader().call(() -> load(load), failure -> Optional.<Head>empty(), this::onLoaded);
    }

    private CompletableFuture<Optional<Head>> load(long load) {
        return objects.head()
                .thenCompose(found -> found.map(manifest -> confirm(manifest, load))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    /** Lists after the head as its writer does: a writer that claims later than that will adopt it. */
    private CompletableFuture<Optional<Head>> confirm(Manifest manifest, long load) {
        return objects.metaNamesAfter(manifest.name())
                .thenApply(later -> Optional.of(
                        new Head(manifest, later.isEmpty(), load, shared.clock().monotonicNs())));
    }

    private void onLoaded(Optional<Head> loaded) {
        Runnable listener;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isWanted = loaded.isEmpty();
            loaded.ifPresent(this::replace);
            listener = onManifest;
        }
        shared.scheduler().schedule(shared.tick(), this::onPauseOver);
        if (loaded.isPresent()) {
            listener.run();
        }
    }

    private void onPauseOver() {
        Runnable listener;
        synchronized (this) {
            isBusy = false;
            listener = isWanted ? onManifest : () -> {};
        }
        listener.run();
    }

    private synchronized void replace(@Nullable Head next) {
        shared.cache().chargeManifests(bytesOf(next) - bytesOf(head));
        head = next;
        if (expiry != null) {
            expiry.cancel();
        }
        expiry = next == null ? null : shared.scheduler().schedule(LIFETIME, () -> expire(next.load()));
    }

    private synchronized void expire(long load) {
        if (head != null && head.load() == load) {
            replace(null);
        }
    }

    private static long bytesOf(@Nullable Head head) {
        return head == null
                ? 0
                : ItemLoader.bytesOfExtents(head.manifest().extents().size());
    }
}
