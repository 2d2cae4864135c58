package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import io.tidemark.model.Endpoint;
import io.tidemark.server.grpc.Admission;
import io.tidemark.server.grpc.EndOfLoopExecutor;
import io.tidemark.server.grpc.NettyLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A port for Kafka's clients. The first of a broker has the threads that move the bytes and run the handlers of all. Thread-safe. */
public final class KafkaListener {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaListener.class);
    private static final long CLOSE_WAIT_MS = 1_000;

    private final NettyLoops acceptor;
    private final NettyLoops workers;
    private final boolean ownsLoops;
    private final ChannelGroup clients = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final Channel server;
    private final int port;
    private volatile boolean stopping;

    /**
     * Binds, and serves from then on.
     *
     * @throws IOException that names the address, if it cannot be bound
     */
    public KafkaListener(Endpoint address, KafkaContext context, KafkaSecurity security, int threads)
            throws IOException {
        this(
                address,
                context,
                security,
                new NettyLoops("kafka-accept", 1),
                NettyLoops.measured("kafka-io", threads, context.clock()),
                true);
    }

    /**
     * Binds another port that uses this one's threads, and must be stopped before it.
     *
     * @throws IOException that names the address, if it cannot be bound
     */
    public KafkaListener another(Endpoint address, KafkaContext context, KafkaSecurity security) throws IOException {
        return new KafkaListener(address, context, security, acceptor, workers, false);
    }

    private KafkaListener(
            Endpoint address,
            KafkaContext context,
            KafkaSecurity security,
            NettyLoops acceptor,
            NettyLoops workers,
            boolean ownsLoops)
            throws IOException {
        this.acceptor = acceptor;
        this.workers = workers;
        this.ownsLoops = ownsLoops;
        ChannelFuture bound = new ServerBootstrap()
                .group(acceptor.group(), workers.group())
                .channel(NettyLoops.listening())
                .handler(Admission.to(context.limits().shared()))
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        clients.add(channel);
                        if (stopping) {
                            var _ = channel.close();
                        } else {
                            KafkaChannelHandler.install(channel, context, security);
                        }
                    }
                })
                .bind(new InetSocketAddress(address.host(), address.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            closeLoops();
            Throwable cause = bound.cause();
            String why = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            throw new IOException("cannot listen for Kafka clients on " + address + ": " + why, cause);
        }
        server = bound.channel();
        port = ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** The port that was bound; also after the stop. */
    public int port() {
        return port;
    }

    public int connectionCount() {
        return clients.size();
    }

    /** Work that handlers defer runs at the end of each pass of this listener's loops. */
    public void collectIn(EndOfLoopExecutor passes) {
        passes.add(workers);
    }

    /** Takes no new connections and requests. Each connection closes once it has sent its open requests' responses. Idempotent. */
    public void beginStop() {
        if (!stopping) {
            stopping = true;
            server.close().awaitUninterruptibly(CLOSE_WAIT_MS);
            clients.forEach(client -> client.pipeline().fireUserEventTriggered(KafkaChannelHandler.STOP));
        }
    }

    /** Closes the port and all connections without responding to open requests. {@link #stop} must follow. */
    public void abort() {
        stopping = true;
        server.close().awaitUninterruptibly(CLOSE_WAIT_MS);
        clients.close().awaitUninterruptibly(CLOSE_WAIT_MS);
    }

    /** As {@link #beginStop}; then waits up to {@code grace}, closes the connections that are left, and ends the threads. */
    public void stop(Duration grace) {
        beginStop();
        if (!clients.newCloseFuture().awaitUninterruptibly(grace.toMillis())) {
            LOG.info("closing {} Kafka connections that still have open requests", clients.size());
            clients.close().awaitUninterruptibly(CLOSE_WAIT_MS);
        }
        closeLoops();
    }

    private void closeLoops() {
        if (ownsLoops) {
            acceptor.close();
            workers.close();
        }
    }
}
