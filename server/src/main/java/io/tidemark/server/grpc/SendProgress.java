package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.client.net.internal.TransferWatch;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Counts what one connection of a listener sends, and keeps it alive while a backlog reaches its peer. The keepalive's ping waits behind
 * that backlog, and not every client reports that it receives ({@link TransferWatch}). Lives on the connection's event loop.
 */
final class SendProgress extends ChannelDuplexHandler {
    static final Duration PERIOD = Duration.ofSeconds(5);

    /** The kernel of a frozen client would take less than this in each period for hours, so it proves no life. */
    static final int TRICKLE_BYTES = 16 << 10;

    private final Runnable onLife;
    private volatile long writtenBytes;
    private volatile boolean isDelivering;
    private long checkedBytes;

    SendProgress(Runnable onLife) {
        this.onLife = onLife;
    }

    /** Watches the transfers of each connection that a new listening socket accepts. */
    static ServerChannel install(ServerChannel server, Clock clock) {
        server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object connection) {
                TransferWatch received = TransferWatch.ofServer(clock);
                ((Channel) connection).pipeline().addLast(received, new SendProgress(received::noteLife));
                context.fireChannelRead(connection);
            }
        });
        return server;
    }

    /**
     * Whether what was sent in one period shows that the peer lives.
     *
     * @param newBytes written in it
     * @param isBacklogged whether bytes wait for room in the socket
     */
    static boolean showsLife(boolean hasDelivered, long newBytes, boolean isBacklogged) {
        return hasDelivered && (isBacklogged || newBytes == 0 || newBytes >= TRICKLE_BYTES);
    }

    /** All that was written to the socket; HTTP/2 writes more only as the socket takes it. Thread-safe. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** Whether more than a trickle reached the peer in the last period. Thread-safe. */
    boolean isDelivering() {
        return isDelivering;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        long periodMs = PERIOD.toMillis();
        ScheduledFuture<?> checks = context.executor()
                .scheduleWithFixedDelay(() -> check(context.channel()), periodMs, periodMs, TimeUnit.MILLISECONDS);
        var _ = context.channel().closeFuture().addListener(closed -> checks.cancel(false));
        context.fireChannelActive();
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop writes it
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            writtenBytes += bytes.readableBytes();
        }
        var _ = context.write(message, promise);
    }

    private void check(Channel channel) {
        long newBytes = writtenBytes - checkedBytes;
        checkedBytes = writtenBytes;
        boolean hasDelivered =
                Sockets.showsDelivery(channel) ? Sockets.hasDeliveredWithin(channel, PERIOD) : newBytes > 0;
        isDelivering = showsLife(hasDelivered, newBytes, !channel.isWritable());
        if (isDelivering) {
            onLife.run();
        }
    }
}
