package io.tidemark.tiering.store;

import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.tiering.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One set of threads in front of a store, with a bounded queue. It ends the calls that stand still. Threads start on demand and end when
 * idle.
 */
final class ThreadedStore implements ObjectStore {
    static final int MAX_QUEUED = 16_384;

    /** How long a call may stand still, beyond {@link Progress#timeToDrain}. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /**
     * A versioned bucket sends nothing while it passes over delete markers, and takes as long when the listing is repeated. This holds only
     * while other calls move.
     */
    static final Duration PATIENCE_OF_SLOW_LISTINGS = Duration.ofMinutes(5);

    /** For how long listings count as slow, after one has stood still while other calls moved. */
    static final Duration SLOW_LISTINGS_LAST = Duration.ofMinutes(15);

    /** A listing ends then even if it moves: fencing needs it to be far shorter than the hour for which a superseded claim stays. */
    static final Duration LONGEST_LISTING = Duration.ofMinutes(15);

    private static final String LIST = "list";

    private final BlockingStore store;
    private final Scheduler deadlines;
    private final Clock clock;
    private final ThreadPoolExecutor threads;
    private final Set<Call> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong anyMovedNs;
    private volatile long listingsSlowUntilNs;

    ThreadedStore(BlockingStore store, String name, int threadCount, Scheduler deadlines, Clock clock) {
        this.store = store;
        this.deadlines = deadlines;
        this.clock = clock;
        anyMovedNs = new AtomicLong(clock.monotonicNs());
        listingsSlowUntilNs = clock.monotonicNs();
        threads = new ThreadPoolExecutor(
                threadCount,
                threadCount,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED),
                new NamedDaemons(name));
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        return run("put", key, call -> store.put(call, valid(key), content));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return submit("get", key, call -> store.get(call, valid(key), maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return get(key, position, List.of(into));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        List<ByteBuffer> targets = into.stream().map(ByteBuffer::slice).toList();
        return run("get", key, call -> store.get(call, valid(key), position, targets));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return submit(LIST, prefix, call -> {
            int slash = prefix.lastIndexOf('/');
            if (slash >= 0) {
                valid(prefix.substring(0, slash));
            }
            return store.list(call, prefix, after, limit);
        });
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return run("delete", key, call -> store.delete(call, valid(key)));
    }

    /** No key leads out of the store's directory or prefix, or to a temporary file. */
    private static String valid(String key) {
        boolean isValid = key.chars().noneMatch(c -> c < ' ' || c == '\\')
                && Arrays.stream(key.split("/", -1)).noneMatch(name -> name.isEmpty() || name.startsWith("."));
        if (!isValid) {
            throw new StoreException(Kind.DENIED, "\"" + key + "\" is not a valid key");
        }
        return key;
    }

    @SuppressWarnings("NullAway") // the only value of Void
    private CompletableFuture<Void> run(String operation, String key, Consumer<Call> work) {
        return submit(operation, key, call -> {
            work.accept(call);
            return null;
        });
    }

    private <T> CompletableFuture<T> submit(String operation, String key, Function<Call, T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Progress progress = new Progress(clock, anyMovedNs);
        Call call = new Call(result::completeExceptionally, progress);
        Runnable task = () -> {
            try {
                call.check();
                progress.onStarted();
                T value = work.apply(call);
                progress.onMoved();
                result.complete(value);
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        };
        open.add(call);
        Watch watch = new Watch(operation, key, call, task);
        watch.checkAfter(PATIENCE);
        var _ = result.whenComplete((value, failure) -> {
            watch.cancel();
            open.remove(call);
        });
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            call.end(
                    threads.isShutdown()
                            ? closed()
                            : new StoreException(Kind.SLOW, MAX_QUEUED + " calls already wait for the store"));
        }
        return result;
    }

    /** The timer of one call. */
    private final class Watch {
        private final String operation;
        private final String key;
        private final Call call;
        private final Runnable task;
        private final long beganNs = clock.monotonicNs();
        private final boolean areListingsSlow = beganNs - listingsSlowUntilNs < 0;

        // Guarded by this.
        private Cancellable timer = () -> {};
        private boolean isCancelled;

        Watch(String operation, String key, Call call, Runnable task) {
            this.operation = operation;
            this.key = key;
            this.call = call;
            this.task = task;
        }

        synchronized void checkAfter(Duration delay) {
            if (!isCancelled) {
                timer = deadlines.schedule(delay, this::check);
            }
        }

        synchronized void cancel() {
            isCancelled = true;
            timer.cancel();
        }

        private void check() {
            long nowNs = clock.monotonicNs();
            boolean isListing = operation.equals(LIST);
            boolean othersMove = nowNs - anyMovedNs.get() < PATIENCE.toNanos();
            Duration patience = isListing && areListingsSlow && othersMove
                    ? PATIENCE_OF_SLOW_LISTINGS
                    : PATIENCE.plus(call.progress().timeToDrain());
            Duration still = call.progress().stillFor();
            Duration left = patience.minus(still);
            if (isListing && nowNs - beganNs >= LONGEST_LISTING.toNanos()) {
                threads.remove(task);
                end("did not end within", LONGEST_LISTING);
            } else if (left.compareTo(Duration.ZERO) > 0) {
                checkAfter(left.compareTo(PATIENCE) < 0 ? left : PATIENCE);
            } else if (threads.remove(task)) {
                end("found no free thread, and no call has moved for", still);
            } else {
                if (isListing && othersMove) {
                    listingsSlowUntilNs = nowNs + SLOW_LISTINGS_LAST.toNanos();
                }
                end("stood still for", still);
            }
        }

        private void end(String how, Duration time) {
            call.end(new StoreException(
                    Kind.SLOW, "the " + operation + " of " + key + " " + how + " " + time.toSeconds() + " s"));
        }
    }

    /** Fails the open calls. Interrupts none of them, and does not wait. */
    void close() {
        threads.shutdown();
        open.forEach(call -> call.end(closed()));
    }

    boolean awaitStopped(Duration limit) throws InterruptedException {
        return threads.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    static StoreException closed() {
        return new StoreException(Kind.DOWN, "the broker is stopping");
    }
}
