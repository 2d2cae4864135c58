package io.tidemark.mirror.net;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.SystemClock;
import io.tidemark.runtime.SystemRandomness;
import io.tidemark.runtime.internal.DirectMemory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connections over TCP to the sources that files describe. It has no thread before the first {@link #connect}. Thread-safe. */
public final class NettySources implements Sources, AutoCloseable {
    private static final int WORKERS = 4;
    private static final int MAX_WAITING_TASKS = 4_096;

    private final Function<String, SourceSettings> settings;
    private final int threads;
    private final Randomness randomness;
    private final FrameMemory memory;
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            WORKERS,
            WORKERS,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_TASKS),
            new NamedDaemons("mirror-connect"));
    private final Map<Tickets.Owner, Tickets> tickets = new ConcurrentHashMap<>();
    private @Nullable EventLoopGroup group;

    NettySources(Function<String, SourceSettings> settings, int threads, Randomness randomness, FrameMemory memory) {
        this.settings = settings;
        this.threads = threads;
        this.randomness = randomness;
        this.memory = memory;
        workers.allowCoreThreadTimeOut(true);
    }

    /**
     * The sources of a broker. {@code NAME.properties} and the files that it names are read at each connect.
     *
     * @param threads that read and decrypt responses
     */
    public static NettySources ofDirectory(Path directory, int threads, Randomness randomness) {
        return new NettySources(
                name -> SourceSettings.of(SourceFile.in(directory, name)), threads, randomness, newMemory());
    }

    /**
     * One source, whatever name is asked for. The file is read once, so it may be a pipe.
     *
     * @throws SourceException if it cannot be used
     */
    public static NettySources ofFile(Path file) {
        SourceSettings settings = SourceSettings.of(SourceFile.at(file));
        return new NettySources(name -> settings, 1, new SystemRandomness(), newMemory());
    }

    private static FrameMemory newMemory() {
        return new FrameMemory(DirectMemory.maxBytes() / 4);
    }

    @Override
    public CompletableFuture<SourceConnection> connect(String name, Optional<Endpoint> broker, EventLoop loop) {
        CompletableFuture<SourceConnection> connected = new CompletableFuture<>();
        CompletableFuture<BrokerChannel> opened = group().map(open -> new Dial(new Dial.Means(
                                (SingleThreadEventLoop) open.next(),
                                new Workers(workers),
                                memory,
                                randomness,
                                this::ticketsOf))
                        .start(() -> settings.apply(name), broker))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new SourceException(Kind.UNREACHABLE, "the link is closed")));
        var _ = opened.whenComplete((channel, failure) -> loop.execute(() -> {
            if (failure == null) {
                connected.complete(new LoopConnection(channel, loop));
            } else {
                connected.completeExceptionally(failure);
            }
        }));
        return connected;
    }

    private Tickets ticketsOf(Tickets.Owner owner) {
        return tickets.computeIfAbsent(owner, first -> new Tickets(first, new SystemClock()));
    }

    private synchronized Optional<EventLoopGroup> group() {
        if (workers.isShutdown()) {
            return Optional.empty();
        }
        if (group == null) {
            group = new MultiThreadIoEventLoopGroup(
                    threads, new DefaultThreadFactory("mirror-io", true), NioIoHandler.newFactory());
        }
        return Optional.of(group);
    }

    /** Begins to close all connections and to end the threads; does not wait. */
    @Override
    public synchronized void close() {
        workers.shutdown();
        if (group != null) {
            var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
