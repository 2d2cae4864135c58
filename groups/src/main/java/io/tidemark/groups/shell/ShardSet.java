package io.tidemark.groups.shell;

import io.tidemark.model.Finding;
import io.tidemark.runtime.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The shell of a coordinator: runs a shard for each partition of its topic that the broker leads. A partition always has the same loop, so that
 * its terms follow each other and its requests keep their order. Thread-safe, and never blocks. Each callback runs exactly once.
 */
public final class ShardSet<D extends Decider<E, R>, E, R> {
    public static final Duration CENSUS_INTERVAL = Duration.ofSeconds(2);

    private final LoopPlan plan;
    private final List<EventLoops.Loop> loops;
    private final List<EventLoops.Loop> loaders;
    private final ShellContext<R> context;
    private final List<ShardWorker<D, E, R>> workers;
    private final Evictor evictor;
    private final AtomicLong tokens = new AtomicLong();
    /** Only chooses a request's loop. That has its own count, and refuses what is not for its shards. */
    private volatile int partitionCount;

    /** @param commitTimeout how long a response waits for a write */
    public ShardSet(ShardLoop.Host host, Duration commitTimeout, ShardKind<D, R> kind) {
        this.plan = new LoopPlan(host.loopCount(), kind.maxHeapBytes());
        this.loops = open(host, kind.names().thread(), plan.loops());
        this.loaders = open(host, kind.names().loaderThread(), plan.loaders());
        this.context = new ShellContext<>(host, kind, commitTimeout);
        this.workers = IntStream.range(0, plan.loops())
                .mapToObj(
                        i -> new ShardWorker<D, E, R>(i, loops.get(i), loaders.get(i % loaders.size()), kind, context))
                .toList();
        this.evictor = new Evictor(context, workers);
    }

    private static List<EventLoops.Loop> open(ShardLoop.Host host, String kind, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> host.loops().open(LoopPlan.name(kind, i)))
                .toList();
    }

    /**
     * Drops and loads shards. Calls must not overlap.
     *
     * @param partitions the partition count of the topic; 0 if there is no usable one
     * @param led the partitions that this broker leads
     */
    public void lead(int partitions, SortedMap<Integer, GroupLog> led) {
        for (int i = 0; i < workers.size(); i++) {
            int loop = i;
            SortedMap<Integer, GroupLog> own = new TreeMap<>(led);
            own.keySet().removeIf(partition -> loopOf(partition) != loop);
            ShardWorker<D, E, R> worker = workers.get(loop);
            worker.execute(() -> worker.lead(partitions, own));
        }
        partitionCount = partitions;
    }

    /** The index of the loop that runs the partition's shard. */
    int loopOf(int partition) {
        return plan.loopOf(partition);
    }

    private ShardWorker<D, E, R> workerOf(String owner) {
        int partitions = partitionCount;
        return workers.get(partitions == 0 ? 0 : loopOf(ShardLoop.partitionOf(owner, partitions)));
    }

    /** A token that no other request has. */
    public long newToken() {
        return tokens.incrementAndGet();
    }

    /** Runs a request in the shard of a group or transactional id. Requests of one thread reach the shard in order. */
    public void submit(String owner, long token, E request, Consumer<R> callback) {
        ShardWorker<D, E, R> worker = workerOf(owner);
        serve(worker, token, callback, () -> route(worker.termOf(owner), token, request));
    }

    void submit(int partition, long token, E request, Consumer<R> callback) {
        ShardWorker<D, E, R> worker = workers.get(loopOf(partition));
        serve(worker, token, callback, () -> route(worker.termOf(partition), token, request));
    }

    private void serve(ShardWorker<D, E, R> worker, long token, Consumer<R> callback, Runnable request) {
        if (context.admit(token, callback)) {
            worker.execute(() -> worker.serve(evictor, request));
        }
    }

    private void route(Optional<ShardTerm<D, E, R>> term, long token, E request) {
        term.ifPresentOrElse(
                found -> found.submit(token, request), () -> context.respond(token, context.notCoordinator));
    }

    /**
     * Notifies the owner's shard, with {@code event}, that a request was abandoned. Does nothing once the request has
     * its response.
     */
    void abandon(String owner, long token, E event) {
        if (context.isOpen(token)) {
            ShardWorker<D, E, R> worker = workerOf(owner);
            worker.execute(() ->
                    worker.afterRequests(() -> worker.termOf(owner).ifPresent(term -> term.abandon(token, event))));
        }
    }

    /** @param eventOf runs on each loop with its index, and gives the event for its shards, if there is one */
    void decideAll(IntFunction<Optional<E>> eventOf) {
        for (int i = 0; i < workers.size(); i++) {
            int loop = i;
            ShardWorker<D, E, R> worker = workers.get(loop);
            worker.execute(() -> eventOf.apply(loop).ifPresent(worker::decideAll));
        }
    }

    /**
     * Runs a request in each shard, and merges the responses. Any failure fails the whole, since a partial result would
     * look complete.
     *
     * @param request creates a request from its token
     * @param success the type of a successful response
     */
    public <P extends R> void gather(
            LongFunction<E> request, Class<P> success, Function<Stream<P>, R> merge, Consumer<R> callback) {
        long token = newToken();
        if (!context.admit(token, callback)) {
            return;
        }
        Consumer<List<R>> respond = responses -> {
            Optional<R> failure =
                    responses.stream().filter(part -> !success.isInstance(part)).findFirst();
            context.respond(
                    token,
                    failure.orElseGet(() -> merge.apply(responses.stream().map(success::cast))));
        };
        this.<CompletableFuture<R>>collect(
                workers,
                worker -> worker.leading().map(term -> ask(worker, term, request)),
                parts -> whenAll(parts, respond));
    }

    private CompletableFuture<R> ask(ShardWorker<D, E, R> worker, ShardTerm<D, E, R> term, LongFunction<E> request) {
        CompletableFuture<R> part = new CompletableFuture<>();
        long token = newToken();
        if (context.admit(token, part::complete)) {
            worker.execute(() -> term.submit(token, request.apply(token)));
        }
        return part;
    }

    /** Reads each loaded shard on its loop. The callback gets no results if the coordinator is closed or overloaded. */
    public <T> void readAll(Function<D, T> read, Consumer<List<T>> callback) {
        query(workers, worker -> worker.loaded().stream().map(read), callback);
    }

    /** Reads the owner's shard on its loop. The result is empty if that is not loaded, or the coordinator is closed or overloaded. */
    <T> void read(String owner, Function<D, T> read, Consumer<Optional<T>> callback) {
        this.<T>query(
                List.of(workerOf(owner)),
                worker -> worker.termOf(owner).flatMap(ShardTerm::shard).map(read).stream(),
                results -> callback.accept(results.stream().findFirst()));
    }

    /** Counts as an open request, so that it is bounded and ends at the close. Its response is not used. */
    private <T> void query(
            List<ShardWorker<D, E, R>> asked,
            Function<ShardWorker<D, E, R>, Stream<T>> read,
            Consumer<List<T>> callback) {
        long token = newToken();
        AtomicReference<List<T>> found = new AtomicReference<>(List.of());
        if (context.admit(token, _ -> callback.accept(Objects.requireNonNull(found.get())))) {
            collect(asked, read, results -> {
                found.set(results);
                context.respond(token, context.notCoordinator);
            });
        }
    }

    /** Runs {@code read} on the loop of each worker. The callback gets all results, on the loop that was last. */
    private <T> void collect(
            List<ShardWorker<D, E, R>> asked,
            Function<ShardWorker<D, E, R>, Stream<T>> read,
            Consumer<List<T>> callback) {
        List<CompletableFuture<List<T>>> parts =
                asked.stream().map(_ -> new CompletableFuture<List<T>>()).toList();
        whenAll(parts, all -> callback.accept(all.stream().flatMap(List::stream).toList()));
        for (int i = 0; i < asked.size(); i++) {
            ShardWorker<D, E, R> worker = asked.get(i);
            CompletableFuture<List<T>> part = parts.get(i);
            worker.execute(() -> part.complete(read.apply(worker).toList()));
        }
    }

    private static <T> void whenAll(List<CompletableFuture<T>> parts, Consumer<List<T>> callback) {
        var _ = CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> callback.accept(
                        parts.stream().map(CompletableFuture::join).toList()));
    }

    /** A loaded shard, unless it waits for a write. Confined to the partition's loop. */
    public Optional<D> idle(int partition) {
        return workers.get(loopOf(partition))
                .termOf(partition)
                .filter(ShardTerm::isIdle)
                .flatMap(ShardTerm::shard);
    }

    /** The partitions that cannot be loaded, and those with records that cannot be decoded. */
    public List<Finding> findings() {
        return workers.stream()
                .flatMap(ShardWorker::leading)
                .flatMap(term -> term.finding().stream())
                .toList();
    }

    /** Stops the loops, and fails open and later requests with NOT_COORDINATOR. */
    public void close() {
        loops.forEach(EventLoops.Loop::close);
        loaders.forEach(EventLoops.Loop::close);
        context.close();
    }
}
