package io.tidemark.client.net;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.grpc.stub.MetadataUtils;
import io.tidemark.client.auth.Tokens;
import io.tidemark.client.net.internal.Movement;
import io.tidemark.client.net.internal.TransferWatch;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.mapping.ClientIdHeader;
import io.tidemark.mapping.GrpcTarget;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Connections over gRPC: one channel per broker and a spare for a consumer, one event loop for all, callbacks on the transport's thread (a
 * hand-off to another thread would halve the throughput on two cores).
 */
public final class GrpcTransport implements ClientTransport {
    private static final int FLOW_CONTROL_WINDOW_BYTES = 8 << 20;
    private static final long CLOSE_QUIET_MS = 0;
    private static final long CLOSE_TIMEOUT_MS = 1_000;
    private static final Duration READ_BUFFER_IDLE = Duration.ofSeconds(5);

    private static final Clock CLOCK = new SystemClock();

    /** Shared, so that the bound holds for any number of consumers in a process. */
    private static final ReadBuffers READ_BUFFERS =
            new ReadBuffers(Math.min(64 << 20, PlatformDependent.maxDirectMemory() / 16), CLOCK);

    private final Settings settings;
    private final Optional<TlsContext> tls;
    private final String clientId;
    private final EventLoopGroup group;
    private final Supplier<Channel> sockets;
    private final boolean largeResponses;
    private volatile Optional<BearerHeader> bearer = Optional.empty();
    private volatile boolean ignoresProxy;

    /**
     * @param callTimeout deadline of unary calls, counted from each call
     * @param maxMessageBytes largest message either way
     */
    public record Settings(Duration callTimeout, int maxMessageBytes) {
        /**
         * Any response is accepted. A fetch bounds its own response, except that the first batch is returned whole: with a limit
         * here, a larger batch that a broker has stored would block its partition for ever.
         */
        public static final Settings DEFAULT = new Settings(Duration.ofSeconds(5), Integer.MAX_VALUE);
    }

    /** In plaintext. */
    public GrpcTransport(Settings settings) {
        this(settings, Optional.empty());
    }

    /** @param tls empty for plaintext */
    public GrpcTransport(Settings settings, Optional<TlsContext> tls) {
        this(settings, tls, "");
    }

    /** @param clientId sent with every call; empty for none */
    public GrpcTransport(Settings settings, Optional<TlsContext> tls, String clientId) {
        this(settings, tls, clientId, false);
    }

    private GrpcTransport(Settings settings, Optional<TlsContext> tls, String clientId, boolean largeResponses) {
        this.largeResponses = largeResponses;
        this.clientId = clientId;
        this.tls = tls;
        this.settings = settings;
        DefaultThreadFactory threads = new DefaultThreadFactory("tidemark-client-io", true);
        boolean epoll = Epoll.isAvailable();
        this.group = new MultiThreadIoEventLoopGroup(
                1, threads, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        this.sockets = epoll ? EpollSocketChannel::new : NioSocketChannel::new;
    }

    /**
     * Returns a transport that receives responses of megabytes with less processor time. In exchange, the process keeps some direct memory
     * for a few seconds after its last use (docs/limits.md).
     */
    public static GrpcTransport forConsumer(Settings settings, Optional<TlsContext> tls, String clientId) {
        GrpcTransport transport = new GrpcTransport(settings, tls, clientId, true);
        long periodMs = READ_BUFFER_IDLE.toMillis();
        var unusedTimer = transport.group.scheduleWithFixedDelay(
                () -> READ_BUFFERS.trim(READ_BUFFER_IDLE), periodMs, periodMs, TimeUnit.MILLISECONDS);
        // This may have been the last transport that trims.
        var unusedEnd = transport.group.terminationFuture().addListener(ended -> READ_BUFFERS.trim(Duration.ZERO));
        return transport;
    }

    /** Sends a token with each call, and keeps it fresh until the transport closes. To be called before the first connection. */
    public void authenticateWith(Tokens tokens) {
        bearer = Optional.of(new BearerHeader(tokens));
        var unusedTimer = group.scheduleWithFixedDelay(tokens::refreshIfDue, 0, 1, TimeUnit.SECONDS);
    }

    /** Connects directly, whatever proxy the JVM has for HTTPS. To be called before the first connection. */
    public void ignoreProxy() {
        ignoresProxy = true;
    }

    @Override
    public BrokerConnection connect(Endpoint broker) {
        return connect(broker, broker);
    }

    /** A connection to {@code broker}, whose certificate is checked against the address that it advertises. */
    public BrokerConnection connect(Endpoint broker, Endpoint advertised) {
        Movement movement = new Movement(CLOCK);
        ManagedChannel channel = build(broker, advertised, movement);
        // A channel connects at its first call, so this one costs no socket on an ordinary link.
        ManagedChannel bypass = largeResponses ? build(broker, advertised, new Movement(CLOCK)) : channel;
        return new GrpcBrokerConnection(channel, bypass, broker, settings.callTimeout(), movement, CLOCK);
    }

    private ManagedChannel build(Endpoint broker, Endpoint advertised, Movement movement) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(GrpcTarget.of(broker));
        if (ignoresProxy) {
            builder.proxyDetector(address -> null);
        }
        if (!advertised.equals(broker)) {
            builder.overrideAuthority(advertised.toString());
        }
        if (!clientId.isEmpty()) {
            builder.intercept(MetadataUtils.newAttachHeadersInterceptor(ClientIdHeader.of(clientId)));
        }
        bearer.ifPresent(builder::intercept);
        builder.intercept(new MetadataDeadline(movement, group));
        return (tls.isPresent() ? builder.sslContext(tls.get()) : builder.usePlaintext())
                .eventLoopGroup(group)
                .channelFactory(() -> TransferWatch.installInClient(newChannel(), movement, CLOCK))
                .directExecutor()
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .maxInboundMessageSize(settings.maxMessageBytes())
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .build();
    }

    private Channel newChannel() {
        Channel channel = sockets.get();
        if (largeResponses) {
            channel.config().setRecvByteBufAllocator(READ_BUFFERS.newAllocator());
            channel.pipeline().addFirst(new LargeFrames());
        }
        return channel;
    }

    @Override
    public void close() {
        var _ = group.shutdownGracefully(CLOSE_QUIET_MS, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
