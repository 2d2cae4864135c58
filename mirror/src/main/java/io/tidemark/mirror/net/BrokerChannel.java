package io.tidemark.mirror.net;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.MalformedResponseException;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.model.Endpoint;
import io.tidemark.model.internal.Links;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The socket to one broker of a source, with its calls. The first failure closes it, and fails them all. Confined to its I/O loop, except
 * where a method says otherwise.
 */
final class BrokerChannel extends ChannelInboundHandlerAdapter {
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final Duration LOGIN_STEP_TIMEOUT = Duration.ofSeconds(10);

    /** A broker serves a connection's requests one by one; the others only hide the round trip. */
    private static final int MAX_IN_FLIGHT = 8;

    private static final int MAX_WAITING = 100_000;

    /** A call looks for progress this often within its timeout, which begins again whenever bytes have arrived. */
    private static final int CHECKS = 4;

    private final Endpoint server;
    private final SourceSettings settings;
    private final Dial.Means means;
    private final Channel channel = new NioSocketChannel();
    private final FrameReader frames;
    private final Queue<Call<?, ?>> waiting = new ArrayDeque<>();
    private final Queue<Call<?, ?>> inFlight = new ArrayDeque<>();
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    /** Netty does not close the channels of a loop that is shut down while it runs its tasks. */
    private final Runnable onShutdown = this::endAsClosed;

    private volatile Versions versions = Versions.NONE;
    private volatile @Nullable SourceException failure;
    private @Nullable ScheduledFuture<?> loginTimer;
    private Session session = Session.LOGGING_IN;
    private int correlationId;
    private long bytesAtLogin;

    private enum Session {
        LOGGING_IN,
        VALID,
        /** A login begins once the requests in flight have their responses (KIP-368). */
        ENDING
    }

    BrokerChannel(Endpoint server, SourceSettings settings, Dial.Means means) {
        this.server = server;
        this.settings = settings;
        this.means = means;
        frames = new FrameReader(channel, means.memory(), this::maxFrameBytes, this::onFrame);
    }

    /** Connects, negotiates versions and logs in. */
    CompletableFuture<Void> open(InetAddress address) {
        try {
            connect(address);
        } catch (RuntimeException e) {
            failIf(e);
            channel.unsafe().closeForcibly();
        }
        return opened;
    }

    private void connect(InetAddress address) {
        means.io().addShutdownHook(onShutdown);
        settings.tls().ifPresent(tls -> {
            SslHandler handler = tls.newHandler(PooledByteBufAllocator.DEFAULT, server.host(), server.port());
            var _ = handler.handshakeFuture().addListener(done -> failIf(done.cause()));
            channel.pipeline().addLast(handler);
        });
        channel.pipeline().addLast(frames);
        ChannelFuture connected = new Bootstrap()
                .group(means.io())
                .channelFactory((ChannelFactory<Channel>) () -> channel)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        frames.allocator(settings.tls().isEmpty()))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .disableResolver()
                .handler(this)
                .connect(new InetSocketAddress(address, server.port()));
        var _ = connected.addListener(done -> {
            if (!done.isSuccess()) {
                fail(Kind.UNREACHABLE, "cannot connect: " + Failures.reason(done.cause()));
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var _ = Versions.negotiate(this)
                .thenAccept(found -> {
                    versions = found;
                    logIn();
                })
                .whenComplete((done, thrown) -> failIf(thrown));
    }

    private void logIn() {
        session = Session.LOGGING_IN;
        var _ = settings.login()
                .map(login -> login.run(this, means))
                .orElseGet(() -> CompletableFuture.completedFuture(0L))
                .thenAccept(this::onLoggedIn)
                .whenCompleteAsync((done, thrown) -> failIf(thrown), means.io());
    }

    /** The rest of a lifetime is for the requests that are on their way. */
    private void onLoggedIn(long lifetimeMs) {
        session = Session.VALID;
        bytesAtLogin = frames.receivedBytes();
        if (lifetimeMs > 0 && isOpen()) {
            loginTimer = means.io()
                    .schedule(
                            () -> {
                                session = Session.ENDING;
                            },
                            lifetimeMs / 4 * 3,
                            TimeUnit.MILLISECONDS);
        }
        opened.complete(null);
        sendWaiting();
    }

    /** Of a channel that is connected. */
    InetSocketAddress remoteAddress() {
        return (InetSocketAddress) channel.remoteAddress();
    }

    /** A request of the negotiation or of a login, which passes those that wait. */
    <Q, R> CompletableFuture<R> exchange(Api<Q, R> api, int version, Q request) {
        Call<Q, R> call = new Call<>(api, version, request, LOGIN_STEP_TIMEOUT, FrameReader.Frame::release);
        if (begin(call)) {
            // A login is small, and a source that drags it out must not keep the connect open.
            ScheduledFuture<?> timer =
                    means.io().schedule(() -> timeOut(call), call.timeout().toMillis(), TimeUnit.MILLISECONDS);
            var _ = call.response().whenComplete((response, thrown) -> timer.cancel(false));
            send(call);
        }
        return call.response();
    }

    /** Thread-safe. */
    void submit(Call<?, ?> call) {
        try {
            means.io().execute(() -> {
                if (waiting.size() >= MAX_WAITING) {
                    fail(Kind.UNREACHABLE, MAX_WAITING + " requests wait for it");
                }
                if (begin(call)) {
                    new Watch(call).start();
                    waiting.add(call);
                    sendWaiting();
                }
            });
        } catch (RejectedExecutionException e) {
            call.response().completeExceptionally(Failures.closed());
        }
    }

    private boolean begin(Call<?, ?> call) {
        SourceException ended = failure;
        if (ended != null) {
            call.response().completeExceptionally(ended);
        }
        return ended == null;
    }

    private void timeOut(Call<?, ?> call) {
        if (frames.waitsForMemory()) {
            fail(Kind.UNREACHABLE, "other responses of sources use all their memory; raise -XX:MaxDirectMemorySize");
        } else {
            fail(
                    Kind.UNREACHABLE,
                    "no response to " + call.api().name() + " within "
                            + call.timeout().toMillis() + " ms");
        }
    }

    /** The timeout of one call. Responses come in order, so any byte that arrives brings this one nearer. */
    private final class Watch {
        private final Call<?, ?> call;
        private long seenBytes = frames.receivedBytes();
        private int quietChecks;

        Watch(Call<?, ?> call) {
            this.call = call;
        }

        void start() {
            long periodNs = Math.max(1, call.timeout().toNanos() / CHECKS);
            ScheduledFuture<?> timer =
                    means.io().scheduleWithFixedDelay(this::check, periodNs, periodNs, TimeUnit.NANOSECONDS);
            var _ = call.response().whenComplete((response, thrown) -> timer.cancel(false));
        }

        private void check() {
            quietChecks = frames.receivedBytes() == seenBytes ? quietChecks + 1 : 0;
            seenBytes = frames.receivedBytes();
            if (quietChecks < CHECKS) {
                return;
            }
            if (frames.makeRoom(call.timeout())) {
                quietChecks = 0;
            } else {
                timeOut(call);
            }
        }
    }

    private void sendWaiting() {
        if (session == Session.ENDING && inFlight.isEmpty() && !waiting.isEmpty()) {
            logIn();
        }
        while (session == Session.VALID && inFlight.size() < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            send(waiting.remove());
        }
    }

    private void send(Call<?, ?> call) {
        ByteBuf frame;
        try {
            frame = Unpooled.wrappedBuffer(
                    call.write(correlationId + 1, Links.CLIENT_ID).toArray(ByteBuffer[]::new));
        } catch (RuntimeException e) {
            // The caller's mistake, not the source's.
            call.response().completeExceptionally(e);
            return;
        }
        correlationId++;
        inFlight.add(call);
        var _ = channel.writeAndFlush(frame).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    private int maxFrameBytes() {
        Call<?, ?> call = inFlight.peek();
        if (call == null) {
            throw new SourceException(Kind.MALFORMED, "it has sent bytes that no request asked for");
        }
        return call.maxResponseBytes();
    }

    private void onFrame(FrameReader.Frame frame) {
        Call<?, ?> call = inFlight.element();
        Runnable completion;
        try {
            completion = call.read(frame, correlationId - inFlight.size() + 1);
        } catch (MalformedResponseException e) {
            fail(Kind.MALFORMED, "its response to " + call.api().name() + " is malformed: " + e.getMessage());
            return;
        }
        inFlight.remove();
        completion.run();
        sendWaiting();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
        failIf(thrown);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        failIf(new ClosedChannelException());
    }

    private void failIf(@Nullable Throwable thrown) {
        if (thrown == null || failure != null) {
            return;
        }
        Throwable cause = Failures.unwrap(thrown);
        SourceException found = cause instanceof SourceException known
                ? known
                : Failures.ofTls(cause)
                        .orElseGet(() -> cause instanceof IOException
                                ? closedBySource()
                                : new SourceException(Kind.UNREACHABLE, "the connection has failed: " + cause));
        fail(found.kind(), found.getMessage());
    }

    /** A broker tells a client of another protocol nothing; only the moment at which it closes is a hint. */
    private SourceException closedBySource() {
        if (means.io().isShuttingDown()) {
            return Failures.closed();
        }
        Call<?, ?> call = inFlight.peek();
        String closed = "the source has closed the connection";
        if (call != null && call.api().equals(ApiVersionsMessages.API)) {
            return new SourceException(
                    Kind.UNREACHABLE,
                    closed + " at once; is this a port for Kafka's clients, and does it match security.protocol="
                            + settings.protocol() + "?"
                            + (settings.tls().isPresent() ? " It may also want a client certificate." : ""));
        }
        if (call != null
                && frames.receivedBytes() == bytesAtLogin
                && settings.login().isEmpty()) {
            return new SourceException(
                    Kind.DENIED,
                    closed + " at the first request, as it does if it wants SASL; check security.protocol");
        }
        return new SourceException(Kind.UNREACHABLE, closed);
    }

    private void fail(Kind kind, String cause) {
        end(Failures.at(server, kind, cause));
    }

    private void endAsClosed() {
        end(Failures.closed());
    }

    private void end(SourceException cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        means.io().removeShutdownHook(onShutdown);
        if (loginTimer != null) {
            loginTimer.cancel(false);
        }
        frames.stop();
        if (channel.isRegistered()) {
            var _ = channel.close();
        }
        opened.completeExceptionally(cause);
        inFlight.addAll(waiting);
        waiting.clear();
        while (!inFlight.isEmpty()) {
            inFlight.remove().response().completeExceptionally(cause);
        }
    }

    /** Thread-safe. */
    Versions versions() {
        return versions;
    }

    /** Thread-safe. */
    boolean isOpen() {
        return failure == null;
    }

    /** Thread-safe. */
    void close() {
        try {
            means.io().execute(this::endAsClosed);
        } catch (RejectedExecutionException e) {
            // The shutdown hook closes it.
        }
    }
}
