package io.tidemark.groups.shell;

import io.tidemark.groups.Evictable;
import io.tidemark.groups.MemoryLevel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Evicts what is idle from all shards of a coordinator in one order, since they share one limit. A round of evictions asks each loop what it
 * would evict, and then always moves to the loop whose entry is first. One round runs at a time; with one loop it ends within the call that
 * began it. Thread-safe.
 */
final class Evictor {
    /** Bounds the delay of one request. Only a broker that has taken over another's shards has more to evict. */
    static final int MAX_AT_ONCE = 4096;

    /** Several loops begin to evict this part of the limit early, so that requests rarely wait for a round. */
    static final int HEAD_START_DIVISOR = 256;

    /** After several loops had nothing to evict, requests do not ask them again for this long. */
    static final Duration PAUSE = Duration.ofMillis(100);

    private final ShellContext<?> context;
    private final List<? extends Shards> all;
    private final long headStartBytes;
    private final long pauseNs;
    private final AtomicReference<@Nullable Round> running = new AtomicReference<>();
    private volatile long pausedUntilNs;

    /** The shards of one loop. */
    interface Shards {
        /** Runs a task on their loop. */
        void execute(Runnable task);

        /** The estimated heap of those that are loaded. Thread-safe. */
        long loadedBytes();

        /** The first entry that they would evict. Confined to their loop. */
        Optional<Offer> offer();
    }

    record Offer(Evictable what, Runnable evict) {}

    Evictor(ShellContext<?> context, List<? extends Shards> all) {
        this.context = context;
        this.all = all;
        this.headStartBytes = all.size() == 1 ? 0 : context.maxHeapBytes / HEAD_START_DIVISOR;
        this.pauseNs = all.size() == 1 ? 0 : PAUSE.toNanos();
        this.pausedUntilNs = context.clock.monotonicNs();
    }

    /**
     * To be called before each request, on the loop of {@code caller}.
     *
     * @return false if the request could be refused for memory that a round is about to free; {@code resume} then runs on that loop once the
     *     round has ended
     */
    boolean makeRoom(Shards caller, Runnable resume) {
        if (!isHigh(headStartBytes) || context.clock.monotonicNs() - pausedUntilNs < 0) {
            return true;
        }
        Round round = joinOrBegin(caller);
        if (round.ended.isDone() || !isHigh(0)) {
            return true;
        }
        var _ = round.ended.thenRun(() -> caller.execute(resume));
        return false;
    }

    private Round joinOrBegin(Shards caller) {
        Round fresh = new Round();
        Round other = running.compareAndExchange(null, fresh);
        if (other != null) {
            return other;
        }
        fresh.visit(caller);
        return fresh;
    }

    /** The loaded shards must not make room for one that is still loading: that may hold what should go first. */
    private boolean isHigh(long extraBytes) {
        return reachesHigh(context.heapBytes.get() + extraBytes)
                && reachesHigh(all.stream().mapToLong(Shards::loadedBytes).sum() + extraBytes);
    }

    private boolean reachesHigh(long usedBytes) {
        return MemoryLevel.HIGH.isReached(context.maxHeapBytes - usedBytes, context.maxHeapBytes);
    }

    /** Its state is confined to the loop that it visits. */
    private final class Round {
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final Deque<Shards> unasked = new ArrayDeque<>(all);
        /** As of the last visit to each loop. */
        private final Map<Shards, Evictable> offers = new LinkedHashMap<>();

        private int steps;

        void visit(Shards here) {
            Shards next = null;
            try {
                next = evictAt(here);
            } finally {
                moveTo(next);
            }
        }

        /** Evicts while this loop has the first entry. Returns the loop to visit next, or null if the round is over. */
        private @Nullable Shards evictAt(Shards here) {
            unasked.remove(here);
            while (steps++ < MAX_AT_ONCE && isHigh(headStartBytes)) {
                Optional<Offer> own = here.offer();
                own.ifPresentOrElse(offer -> offers.put(here, offer.what()), () -> offers.remove(here));
                Shards next = unasked.isEmpty() ? firstInOrder() : unasked.getFirst();
                if (next == null) {
                    pausedUntilNs = context.clock.monotonicNs() + pauseNs;
                }
                if (!here.equals(next)) {
                    return next;
                }
                Offer first = own.orElseThrow();
                first.evict().run();
                context.limits.evicted(first.what().name());
            }
            return null;
        }

        private @Nullable Shards firstInOrder() {
            return offers.entrySet().stream()
                    .min(Map.Entry.comparingByValue(Evictable.ORDER))
                    .map(Map.Entry::getKey)
                    .orElse(null);
        }

        private void moveTo(@Nullable Shards next) {
            if (next == null) {
                running.set(null);
                ended.complete(true);
            } else {
                next.execute(() -> visit(next));
            }
        }
    }
}
