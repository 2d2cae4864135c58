package io.tidemark.mirror.net;

import io.grpc.netty.shaded.io.netty.channel.ChannelException;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadEventLoop;
import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Randomness;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One connect: it tries each address of each server until one can be reached. Confined to its I/O loop, once started. */
final class Dial {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Means means;
    private final CompletableFuture<BrokerChannel> result = new CompletableFuture<>();
    private final Queue<Endpoint> servers = new ArrayDeque<>();

    /** Of the first of {@link #servers}. */
    private final Queue<InetAddress> addresses = new ArrayDeque<>();

    private @Nullable SourceException lastFailure;

    /** What a connection runs on. */
    record Means(
            SingleThreadEventLoop io,
            Workers workers,
            FrameMemory memory,
            Randomness randomness,
            Function<Tickets.Owner, Tickets> tickets) {}

    Dial(Means means) {
        this.means = means;
    }

    /** @param broker empty for the bootstrap servers */
    CompletableFuture<BrokerChannel> start(Supplier<SourceSettings> file, Optional<Endpoint> broker) {
        try {
            ScheduledFuture<?> timer = means.io().schedule(this::timeOut, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            // A loop that shuts down cancels its timers.
            var _ = timer.addListener(ended -> result.completeExceptionally(Failures.closed()));
            var unusedToo = result.whenComplete((channel, failure) -> timer.cancel(false));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Failures.closed());
        }
        then(means.workers().run(file), settings -> begin(settings, broker), result::completeExceptionally);
        return result;
    }

    private void begin(SourceSettings settings, Optional<Endpoint> broker) {
        List<Endpoint> all = new ArrayList<>(broker.map(List::of).orElseGet(settings::bootstrapServers));
        // Otherwise servers that drop packets could use up the time of every connect.
        Collections.rotate(all, means.randomness().nextInt(all.size()));
        servers.addAll(all);
        resolve(settings);
    }

    private void resolve(SourceSettings settings) {
        Endpoint server = servers.element();
        then(
                means.workers().run(() -> lookUp(server)),
                found -> {
                    addresses.addAll(found);
                    open(settings);
                },
                failure -> next(settings, failure));
    }

    private static List<InetAddress> lookUp(Endpoint server) {
        try {
            return List.of(InetAddress.getAllByName(server.host()));
        } catch (UnknownHostException e) {
            throw Failures.at(server, Kind.UNREACHABLE, "the host name cannot be resolved");
        }
    }

    private void open(SourceSettings settings) {
        BrokerChannel channel;
        try {
            channel = new BrokerChannel(servers.element(), settings, means);
        } catch (ChannelException e) {
            result.completeExceptionally(
                    Failures.at(servers.element(), Kind.UNREACHABLE, "cannot open a socket: " + Failures.reason(e)));
            return;
        }
        then(
                channel.open(addresses.remove()),
                opened -> {
                    if (!result.complete(channel)) {
                        channel.close();
                    }
                },
                failure -> next(settings, failure));
    }

    /** A refused login is not repeated at the other servers. */
    private void next(SourceSettings settings, SourceException failure) {
        lastFailure = failure;
        if (addresses.isEmpty()) {
            servers.remove();
        }
        if (failure.kind() != Kind.UNREACHABLE || servers.isEmpty() || result.isDone()) {
            result.completeExceptionally(failure);
        } else if (addresses.isEmpty()) {
            resolve(settings);
        } else {
            open(settings);
        }
    }

    private void timeOut() {
        String cause = "no connection within " + TIMEOUT.toSeconds() + " s";
        if (lastFailure != null) {
            result.completeExceptionally(lastFailure);
        } else if (servers.isEmpty()) {
            result.completeExceptionally(
                    new SourceException(Kind.UNREACHABLE, cause + ": the source's files are still being read"));
        } else {
            result.completeExceptionally(Failures.at(servers.element(), Kind.UNREACHABLE, cause));
        }
    }

    private <T> void then(CompletableFuture<T> step, Consumer<T> onValue, Consumer<SourceException> onFailure) {
        var _ = step.handleAsync(
                        (value, thrown) -> {
                            if (thrown == null) {
                                onValue.accept(value);
                            } else if (Failures.unwrap(thrown) instanceof SourceException failure) {
                                onFailure.accept(failure);
                            } else {
                                throw new CompletionException(Failures.unwrap(thrown));
                            }
                            return null;
                        },
                        means.io())
                .whenComplete((done, thrown) -> {
                    if (thrown != null) {
                        Throwable cause = Failures.unwrap(thrown);
                        result.completeExceptionally(
                                cause instanceof RejectedExecutionException ? Failures.closed() : cause);
                    }
                });
    }
}
