package io.tidemark.tiering.guard;

import io.tidemark.runtime.Clock;
import io.tidemark.tiering.format.Marker;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty objects by which a controller shows that its cluster runs, or a broker tries the store. Each has its time as its name, so no
 * key gathers versions in a versioned bucket, and a listing can begin after the deleted ones. Thread-safe.
 */
final class LifeSigns {
    private static final Logger LOG = LoggerFactory.getLogger(LifeSigns.class);
    private static final int KEYS_PER_LIST = 100;

    private final ObjectStore store;
    private final String prefix;
    private final Clock clock;
    private final AtomicBoolean isSweeping = new AtomicBoolean();

    /** No sign up to this key is left. */
    private volatile String swept = "";

    LifeSigns(ObjectStore store, String prefix, Clock clock) {
        this.store = store;
        this.prefix = prefix;
        this.clock = clock;
    }

    /** Puts a sign. The stale ones are deleted afterwards, and nothing waits for that. */
    CompletableFuture<Void> put() {
        long nowMs = clock.wallMs();
        return store.put(key(nowMs), Content.of(ByteBuffer.allocate(0))).thenRun(() -> sweep(nowMs));
    }

    /** The time of the newest sign, unless that is older than {@link Marker#FRESH}. */
    CompletableFuture<OptionalLong> newestMs() {
        return store.list(prefix, key(clock.wallMs() - Marker.FRESH.toMillis()), KEYS_PER_LIST)
                .thenApply(keys -> times(keys).max());
    }

    /**
     * Keeps the fresh signs: a listing is not atomic, and could miss both the last one and its successor. Those that a wrong clock has
     * dated far ahead go too, or they would outlive the cluster.
     */
    private void sweep(long nowMs) {
        if (!isSweeping.compareAndSet(false, true)) {
            return;
        }
        String stale = key(nowMs - Marker.FRESH.toMillis());
        var _ = store.list(prefix, swept.compareTo(stale) < 0 ? swept : stale, KEYS_PER_LIST)
                .thenCompose(keys -> CompletableFuture.allOf(times(keys)
                                .filter(timeMs -> Math.abs(nowMs - timeMs) >= Marker.FRESH.toMillis())
                                .mapToObj(timeMs -> store.delete(key(timeMs)))
                                .toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> swept = keys.size() < KEYS_PER_LIST ? stale : swept))
                .whenComplete((done, failure) -> {
                    isSweeping.set(false);
                    if (failure != null) {
                        LOG.debug("cannot delete the stale objects below {}", prefix, failure);
                    }
                });
    }

    private String key(long timeMs) {
        return prefix + String.format(Locale.ROOT, "%015d", Math.max(0, timeMs));
    }

    /** Foreign objects are left out. */
    private LongStream times(List<String> keys) {
        return keys.stream()
                .map(key -> key.substring(prefix.length()))
                .filter(name -> name.matches("\\d{15}"))
                .mapToLong(Long::parseLong);
    }
}
