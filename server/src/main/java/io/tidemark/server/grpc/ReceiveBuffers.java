package io.tidemark.server.grpc;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.tidemark.client.net.internal.MessageFraming;
import io.tidemark.core.buffer.internal.TransferProgress;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.SlowTransfers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the transport buffers for the streams of one connection: messages that are incomplete, and messages that their service has
 * not asked for. gRPC bounds both for each stream only. While the sum over all connections is at its limit, streams that hold at least
 * the average are ended with RESOURCE_EXHAUSTED. Not reading would be no remedy, because an incomplete message is freed only by reading
 * the rest. Before it comes to that, {@link SlowTransfers} ends the streams whose messages arrive most slowly.
 *
 * <p>Lives on the connection's event loop.
 */
final class ReceiveBuffers extends Http2FrameListenerDecorator {
    /** No event says that a service has read a message, so streams that hold bytes are counted again this often. */
    private static final long RECOUNT_MS = 100;

    /** Frames are copied once this part of the limit is used. */
    private static final int COPY_FROM_PART = 8;

    private final ChannelHandlerContext context;
    private final Http2ConnectionHandler http2;
    private final Limit limit;
    private final SlowTransfers slow;
    private final AtomicInteger holders;
    private final Clock clock;
    private final Map<Integer, Buffered> streams = new HashMap<>();
    private boolean recountScheduled;

    private final class Buffered implements SlowTransfers.Transfer {
        private final Http2Stream stream;
        private final MessageFraming framing = new MessageFraming();
        private long countedBytes;
        private volatile @Nullable TransferProgress progress;

        /** The number of the message that {@link #progress} is about. */
        private long watchedMessage;

        private long movedNs;

        Buffered(Http2Stream stream) {
            this.stream = stream;
        }

        /** A message that its service has not asked for is not late by its sender's fault. */
        void watch() {
            if (countedBytes == 0 || http2.decoder().flowController().unconsumedBytes(stream) > 0) {
                forget();
                return;
            }
            TransferProgress last = progress;
            long nowNs = clock.monotonicNs();
            long sinceNs = last != null && watchedMessage == framing.completeMessages() ? last.sinceNs() : nowNs;
            watchedMessage = framing.completeMessages();
            if (last == null || last.movedBytes() != countedBytes) {
                movedNs = nowNs;
            }
            boolean isMoving = nowNs - movedNs < SlowTransfers.SLOW.toNanos();
            progress = new TransferProgress(countedBytes, framing.missingBytes(), countedBytes, sinceNs, isMoving);
            slow.add(this);
        }

        void forget() {
            if (progress != null) {
                progress = null;
                slow.remove(this);
            }
        }

        @Override
        public @Nullable TransferProgress progress() {
            return progress;
        }

        @Override
        public void evict() {
            context.executor().execute(() -> {
                if (progress != null) {
                    streams.remove(stream.id());
                    count(this, 0);
                    refuse(stream, limit::refusal);
                }
            });
        }
    }

    private ReceiveBuffers(
            ChannelHandlerContext context,
            Http2ConnectionHandler http2,
            ClientBudgets budgets,
            AtomicInteger holders,
            Clock clock) {
        super(http2.decoder().frameListener());
        this.context = context;
        this.http2 = http2;
        this.limit = budgets.receivedBytes();
        this.slow = budgets.slowRequests();
        this.holders = holders;
        this.clock = clock;
    }

    /**
     * Counts for a connection that has finished its handshake and has no stream yet.
     *
     * @param holders streams of all connections that hold bytes
     */
    static void watch(Channel channel, ClientBudgets budgets, AtomicInteger holders, Clock clock) {
        ChannelHandlerContext context = channel.pipeline().context(Http2ConnectionHandler.class);
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        ReceiveBuffers buffers = new ReceiveBuffers(context, http2, budgets, holders, clock);
        http2.decoder().frameListener(buffers);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamActive(Http2Stream stream) {
                buffers.streams.put(stream.id(), buffers.new Buffered(stream));
            }

            @Override
            public void onStreamClosed(Http2Stream stream) {
                Buffered closed = buffers.streams.remove(stream.id());
                if (closed != null) {
                    buffers.count(closed, 0);
                }
            }
        });
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Buffered buffered = streams.get(streamId);
        if (buffered != null) {
            buffered.framing.pass(data);
        }
        // A frame is a slice that pins a whole socket read, shared with other streams. Copies take what is counted, and
        // no more.
        ByteBuf frame = limit.used() > limit.max() / COPY_FROM_PART ? data.copy() : data.retain();
        int processed;
        try {
            processed = super.onDataRead(ctx, streamId, frame, padding, endOfStream);
        } finally {
            frame.release();
        }
        if (buffered != null) {
            recount(buffered);
        }
        return processed;
    }

    private void recount(Buffered buffered) {
        if (!streams.containsKey(buffered.stream.id())) {
            return;
        }
        // Flow control takes back the bytes of a message that was asked for, although they are held until it is
        // complete.
        long unread = http2.decoder().flowController().unconsumedBytes(buffered.stream);
        long heldBytes = Math.max(unread, buffered.framing.incompleteBytes());
        count(buffered, heldBytes);
        if (heldBytes == 0) {
            return;
        }
        if (limit.isFull() && heldBytes * holders.get() >= limit.used()) {
            streams.remove(buffered.stream.id());
            count(buffered, 0);
            // Not from within the decoder, which still uses the stream.
            context.executor().execute(() -> refuse(buffered.stream, limit::hit));
        } else if (!recountScheduled) {
            recountScheduled = true;
            var _ = context.executor().schedule(this::recountAll, RECOUNT_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void recountAll() {
        recountScheduled = false;
        List.copyOf(streams.values()).forEach(this::recount);
        streams.values().forEach(Buffered::watch);
        slow.makeRoom();
    }

    private void count(Buffered buffered, long heldBytes) {
        long before = buffered.countedBytes;
        if (heldBytes == before) {
            return;
        }
        if (heldBytes == 0) {
            buffered.forget();
        }
        if (before == 0 || heldBytes == 0) {
            holders.addAndGet(before == 0 ? 1 : -1);
        }
        limit.add(heldBytes - before);
        buffered.countedBytes = heldBytes;
    }

    /** The client gets a status; to gRPC and the service the call is one that the client cancelled, which frees its buffers. */
    private void refuse(Http2Stream stream, Supplier<String> why) {
        if (stream.state() == Http2Stream.State.CLOSED) {
            return;
        }
        String message = why.get();
        if (stream.state().localSideOpen() && !stream.isTrailersSent()) {
            Http2Headers trailers = new DefaultHttp2Headers();
            if (!stream.isHeadersSent()) {
                trailers.status("200").add("content-type", "application/grpc");
            }
            trailers.addInt("grpc-status", Status.Code.RESOURCE_EXHAUSTED.value())
                    .add("grpc-message", message);
            var _ = http2.encoder().writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise());
        }
        try {
            listener.onRstStreamRead(context, stream.id(), Http2Error.CANCEL.code());
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
        var _ = http2.resetStream(context, stream.id(), Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
        http2.flush(context);
    }
}
