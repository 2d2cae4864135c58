package io.tidemark.server.mirror;

import com.google.protobuf.Message;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.api.Responder;
import io.tidemark.server.api.mapping.Responses;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs operators' calls that need a source. Each has its own connections, which are closed when it ends, its time is over or its caller is
 * gone. Thread-safe; never blocks. It has no thread until the first call.
 */
public final class SourceCalls {
    /** The name of the loop. */
    public static final String LOOP = "mirror-calls";

    /** Calls that run at a time; those beyond are refused. */
    static final int MAX_CALLS = 16;

    static final Duration MAX_TIME = Duration.ofMinutes(5);

    private final Sources sources;
    private final Function<String, Optional<MirrorLink>> links;
    private final BooleanSupplier hasMetadata;
    private final EventLoops loops;
    private final Duration timeout;
    private final IdleSources idle = new IdleSources(MAX_CALLS);

    // Guarded by this.
    private final Set<Call<?>> running = new LinkedHashSet<>();
    private EventLoops.@Nullable Loop loop;
    private boolean isClosed;

    /** What one call does. */
    @FunctionalInterface
    public interface Work<A> {
        /**
         * Called on the loop. It may throw, or fail with, a {@link SourceException} or an {@link IllegalArgumentException} about the request.
         *
         * @param source checks the link's cluster id, if there is a link; once the call has ended, all that uses it fails
         */
        CompletableFuture<A> start(SourceCluster source, EventLoop loop);
    }

    /** @param timeout of each request to a source */
    public SourceCalls(
            Sources sources,
            Function<String, Optional<MirrorLink>> links,
            BooleanSupplier hasMetadata,
            EventLoops loops,
            Duration timeout) {
        this.sources = sources;
        this.links = links;
        this.hasMetadata = hasMetadata;
        this.loops = loops;
        this.timeout = timeout;
    }

    /**
     * Gives the responder the outcome of the work. The caller must have been authorized.
     *
     * @param name of the source, which need not have a link
     * @param empty a response with the fields {@code error} and {@code error_message}
     */
    public <A extends Message> void run(String name, Responder<A> responder, A empty, Work<A> work) {
        submit(name, responder, empty, call -> call.start(work, response -> false));
    }

    /**
     * The same for one of many short calls, which takes over the connections of an earlier one.
     *
     * @param isSound whether a response leaves them fit for the next
     */
    public <A extends Message> void runInSeries(
            String name, Responder<A> responder, A empty, Work<A> work, Predicate<A> isSound) {
        submit(name, responder, empty, call -> {
            idle.take(call.key).ifPresent(earlier -> call.source = earlier);
            call.start(work, isSound);
        });
    }

    private <A extends Message> void submit(String name, Responder<A> responder, A empty, Consumer<Call<A>> start) {
        if (!hasMetadata.getAsBoolean()) {
            // Every link and topic would seem absent, which is final. Clients of all releases retry this code.
            refuse(responder, empty, ErrorCode.NOT_CONTROLLER, "this broker has no metadata from a controller yet");
            return;
        }
        Optional<Call<A>> admitted = admit(name, responder, empty);
        if (admitted.isEmpty()) {
            refuse(responder, empty, ErrorCode.THROTTLED, "this broker runs no more calls to sources for now");
            return;
        }
        Call<A> call = admitted.get();
        call.home.execute(() -> start.accept(call));
    }

    /** The same for a step of an operator's command that reads only this broker's logs. */
    public <A extends Message> void runHere(
            Responder<A> responder, A empty, Function<EventLoop, CompletableFuture<A>> work) {
        run("", responder, empty, (_, home) -> work.apply(home));
    }

    /** Ends the calls that run. */
    public synchronized void close() {
        isClosed = true;
        EventLoops.Loop open = loop;
        List<Call<?>> left = List.copyOf(running);
        if (open != null) {
            open.execute(() -> {
                left.forEach(Call::abort);
                idle.close();
                open.close();
            });
        }
    }

    private synchronized <A extends Message> Optional<Call<A>> admit(String name, Responder<A> responder, A empty) {
        if (isClosed || running.size() >= MAX_CALLS) {
            return Optional.empty();
        }
        if (loop == null) {
            loop = loops.open(LOOP);
        }
        Call<A> call = new Call<>(name, responder, empty, loop);
        running.add(call);
        return Optional.of(call);
    }

    private synchronized boolean release(Call<?> call) {
        return running.remove(call);
    }

    private static <A extends Message> void refuse(Responder<A> responder, A empty, ErrorCode error, String message) {
        responder.respond(Responses.withError(empty, error, message), error);
    }

    /** Confined to the loop once it is admitted. */
    private final class Call<A extends Message> {
        private final IdleSources.Key key;
        private final Responder<A> responder;
        private final A empty;
        private final EventLoop home;
        private SourceCluster source;
        private Cancellable timer = () -> {};

        Call(String name, Responder<A> responder, A empty, EventLoop home) {
            this.responder = responder;
            this.empty = empty;
            this.home = home;
            String clusterId =
                    links.apply(name).map(MirrorLink::sourceClusterId).orElse("");
            this.key = new IdleSources.Key(name, clusterId);
            this.source = new SourceCluster(sources, name, clusterId, home, timeout);
        }

        void start(Work<A> work, Predicate<A> isSound) {
            // A tenth of the caller's time is left to the response, which says that it is the source that is slow.
            Duration left = responder.timeLeft(MAX_TIME).dividedBy(10).multipliedBy(9);
            Duration limit = left.compareTo(MAX_TIME) < 0 ? left : MAX_TIME;
            timer = home.schedule(
                    limit,
                    () -> fail(new SourceException(
                            SourceException.Kind.UNREACHABLE, "no result within " + limit.toMillis() + " ms")));
            responder.whenGone(() -> home.execute(this::end));
            var _ = CompletableFuture.completedFuture(source)
                    .thenCompose(same -> work.start(same, home))
                    .whenComplete((response, thrown) -> home.execute(() -> {
                        if (thrown != null) {
                            fail(thrown);
                        } else if (end(isSound.test(response))) {
                            responder.respond(response, AdminMapper.error(response));
                        }
                    }));
        }

        void abort() {
            if (end()) {
                responder.fail(Responder.Failure.STOPPED_IN_DOUBT, "the broker is stopping");
            }
        }

        private void fail(Throwable thrown) {
            if (!end()) {
                return;
            }
            Throwable cause =
                    thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
            if (cause instanceof SourceException) {
                refuse(responder, empty, ErrorCode.SOURCE_FAILED, "source " + key.name() + ": " + cause.getMessage());
            } else if (cause instanceof IllegalArgumentException) {
                refuse(responder, empty, ErrorCode.INVALID_REQUEST, String.valueOf(cause.getMessage()));
            } else {
                responder.fail(cause);
            }
        }

        /** Whether it had not ended before. */
        private boolean end() {
            return end(false);
        }

        private boolean end(boolean keepsConnections) {
            boolean wasRunning = release(this);
            timer.cancel();
            if (wasRunning && keepsConnections) {
                idle.keep(key, source, home);
            } else if (wasRunning) {
                source.close();
            }
            return wasRunning;
        }
    }
}
