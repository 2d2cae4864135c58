package io.tidemark.tiering.store;

import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.runtime.Cancellable;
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
import java.util.function.Consumer;
import java.util.function.Function;

/** One set of threads in front of a store, with a bounded queue and a deadline for each call. Threads start on demand and end when idle. */
final class ThreadedStore implements ObjectStore {
    static final int MAX_QUEUED = 16_384;

    /** From the moment of the call, so it includes the wait for a thread. */
    static final Duration DEADLINE = Duration.ofSeconds(30);

    /** A call gets a second more for so many bytes. */
    static final int SLOWEST_BYTES_PER_SECOND = 512 << 10;

    private final BlockingStore store;
    private final Scheduler deadlines;
    private final ThreadPoolExecutor threads;
    private final Set<Call> open = ConcurrentHashMap.newKeySet();

    ThreadedStore(BlockingStore store, String name, int threadCount, Scheduler deadlines) {
        this.store = store;
        this.deadlines = deadlines;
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
        return run("put", key, content.sizeBytes(), call -> store.put(call, valid(key), content));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return submit("get", key, 0, call -> store.get(call, valid(key), maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        ByteBuffer target = into.slice();
        return run("get", key, target.remaining(), call -> store.get(call, valid(key), position, target));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return submit("list", prefix, 0, call -> {
            int slash = prefix.lastIndexOf('/');
            if (slash >= 0) {
                valid(prefix.substring(0, slash));
            }
            return store.list(call, prefix, after, limit);
        });
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return run("delete", key, 0, call -> store.delete(call, valid(key)));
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
    private CompletableFuture<Void> run(String operation, String key, long bytes, Consumer<Call> work) {
        return submit(operation, key, bytes, call -> {
            work.accept(call);
            return null;
        });
    }

    private <T> CompletableFuture<T> submit(String operation, String key, long bytes, Function<Call, T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Call call = new Call(result::completeExceptionally);
        Runnable task = () -> {
            try {
                call.check();
                result.complete(work.apply(call));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        };
        open.add(call);
        Duration limit = DEADLINE.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND);
        Cancellable deadline = deadlines.schedule(limit, () -> {
            String what = threads.remove(task) ? " found no free thread" : " did not end";
            call.end(new StoreException(
                    Kind.SLOW, "the " + operation + " of " + key + what + " within " + limit.toSeconds() + " s"));
        });
        var unused = result.whenComplete((value, failure) -> {
            deadline.cancel();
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

    /** Fails the open calls. Interrupts none of them, and does not wait. */
    void close() {
        threads.shutdown();
        open.forEach(call -> call.end(closed()));
    }

    boolean awaitStopped(Duration limit) throws InterruptedException {
        return threads.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static StoreException closed() {
        return new StoreException(Kind.DOWN, "the broker is stopping");
    }
}
