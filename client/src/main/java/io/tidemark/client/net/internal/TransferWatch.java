package io.tidemark.client.net.internal;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.collection.IntObjectHashMap;
import io.grpc.netty.shaded.io.netty.util.collection.IntObjectMap;
import io.tidemark.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells both ends of a gRPC connection that a message is arriving slowly. Lives on the connection's event loop, and sees the socket's bytes
 * before any other handler.
 *
 * <p>gRPC's keepalive counts only whole frames that arrive. On a thin link a large frame takes longer than that allows, and a sender gets
 * nothing at all, while its ping waits behind its own data. So the receiver counts bytes, and reports them in the other direction, which is
 * free: a server with a PING, and a client with the acknowledgement of one, because servers limit their clients' pings. Any gRPC peer
 * takes these as signs of life.
 */
public final class TransferWatch extends ChannelInboundHandlerAdapter {
    /** A message that is complete sooner needs no report. */
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long REPORT_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** A smaller read that completes no DATA frame is a ping or the like, not a part of a message. */
    private static final int MIN_PART_BYTES = 128;

    /** The payload of a server's report. */
    private static final long REPORT = 0x6d6f76696e67L;

    /** The payload of grpc-java's keepalive. Its servers log a warning for the acknowledgement of any other. */
    private static final long KEEPALIVE = 0xDEAD;

    private final boolean isServer;
    private final Movement movement;
    private final Clock clock;
    private @Nullable Frames frames;
    private boolean isTiming;
    private long nextReportNs;

    private TransferWatch(boolean isServer, Movement movement, Clock clock) {
        this.isServer = isServer;
        this.movement = movement;
        this.clock = clock;
    }

    /** For an accepted channel, before gRPC has added its handlers. */
    public static TransferWatch ofServer(Clock clock) {
        return new TransferWatch(true, new Movement(clock), clock);
    }

    /**
     * For a new channel that has its other handlers, except gRPC's.
     *
     * @param movement notes each sign of a slow message, in either direction
     */
    public static Channel installInClient(Channel channel, Movement movement, Clock clock) {
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                // Others put handlers first at this event, and those may hold bytes back.
                context.fireChannelActive();
                context.pipeline().addFirst(new TransferWatch(false, movement, clock));
                context.pipeline().remove(this);
            }
        });
        return channel;
    }

    /** Makes this end's keepalive begin again, as a frame from the other end would. */
    public void noteLife() {
        if (frames != null) {
            frames.feedKeepalive();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int sizeBytes = ((ByteBuf) message).readableBytes();
        Frames watched = attach(context);
        context.fireChannelRead(message);
        if (watched == null) {
            // The read may have ended the TLS handshake, after which streams begin.
            var _ = attach(context);
            return;
        }
        boolean isPart = watched.hasData ? watched.hasPart : sizeBytes >= MIN_PART_BYTES;
        if (isPart) {
            onPart(watched);
        } else if (watched.hasData && watched.incompleteStreams == 0) {
            isTiming = false;
        }
        watched.hasData = false;
        watched.hasPart = false;
    }

    private @Nullable Frames attach(ChannelHandlerContext context) {
        if (frames == null) {
            ChannelHandlerContext grpc = context.pipeline().context(Http2ConnectionHandler.class);
            if (grpc != null) {
                frames = new Frames(grpc, (Http2ConnectionHandler) grpc.handler());
                frames.listen();
            }
        }
        return frames;
    }

    private void onPart(Frames watched) {
        long nowNs = clock.monotonicNs();
        if (!isTiming) {
            isTiming = true;
            nextReportNs = nowNs + SLOW_NS;
        } else if (nowNs - nextReportNs >= 0) {
            nextReportNs = nowNs + REPORT_PAUSE_NS;
            watched.onMovement();
            watched.feedKeepalive();
            watched.report();
        }
    }

    /** Sees the frames before gRPC does. */
    private final class Frames extends Http2FrameListenerDecorator {
        private final ChannelHandlerContext grpc;
        private final Http2ConnectionHandler http2;

        /** Without the streams that began before this listened: their first bytes are unknown. */
        private final IntObjectMap<MessageFraming> streams = new IntObjectHashMap<>();

        private int incompleteStreams;

        /** Whether the current read has completed a DATA frame. */
        private boolean hasData;

        /** Whether one of those has ended within a message. */
        private boolean hasPart;

        Frames(ChannelHandlerContext grpc, Http2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.grpc = grpc;
            this.http2 = http2;
        }

        void listen() {
            http2.decoder().frameListener(this);
            http2.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onStreamActive(Http2Stream stream) {
                    streams.put(stream.id(), new MessageFraming());
                }

                @Override
                public void onStreamClosed(Http2Stream stream) {
                    MessageFraming closed = streams.remove(stream.id());
                    incompleteStreams -= closed == null ? 0 : Long.signum(closed.incompleteBytes());
                }
            });
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
                throws Http2Exception {
            hasData = true;
            MessageFraming framing = streams.get(streamId);
            if (framing != null) {
                incompleteStreams -= Long.signum(framing.incompleteBytes());
                framing.pass(data);
                incompleteStreams += Long.signum(framing.incompleteBytes());
                hasPart = hasPart || framing.incompleteBytes() > 0;
            }
            return super.onDataRead(ctx, streamId, data, padding, endOfStream);
        }

        @Override
        public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
            if (!isServer && data == REPORT) {
                onMovement();
            }
            super.onPingRead(ctx, data);
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
            super.onPingAckRead(ctx, isServer && data == REPORT ? KEEPALIVE : data);
        }

        void onMovement() {
            movement.note();
            // gRPC has the kernel close a client's socket that delivers nothing for the keepalive's timeout. The queue
            // of a thin link can be longer than that, and the keepalive itself still finds a dead connection.
            if (!isServer && grpc.channel() instanceof EpollSocketChannel socket && socket.isActive()) {
                socket.config().setTcpUserTimeout(0);
            }
        }

        /** gRPC only notes the time for these two frames; the decoder is what responds to a ping. */
        void feedKeepalive() {
            try {
                if (isServer) {
                    listener.onPingAckRead(grpc, KEEPALIVE);
                } else {
                    listener.onPingRead(grpc, KEEPALIVE);
                }
            } catch (Http2Exception e) {
                http2.onError(grpc, false, e);
            }
        }

        /** A peer that sends and never reads must not make reports pile up. */
        void report() {
            if (grpc.channel().isWritable()) {
                var _ = http2.encoder().writePing(grpc, !isServer, isServer ? REPORT : KEEPALIVE, grpc.newPromise());
                http2.flush(grpc);
            }
        }
    }
}
