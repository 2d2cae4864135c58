package io.tidemark.server.peer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.RecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.tidemark.runtime.internal.ReusedBuffer;
import io.tidemark.runtime.internal.SharedBuffers;
import io.tidemark.server.grpc.BorrowedBuffer;
import io.tidemark.server.grpc.MessageLimits;
import org.jspecify.annotations.Nullable;

/**
 * Receives a fetch response into contiguous memory, from which its batches are appended without a copy (decision 0018).
 *
 * <p>It allows the leader HTTP/2 frames large enough for a whole response, and passes each frame's payload to the decoder in one buffer.
 * Without TLS the socket reads into that buffer; with TLS the decrypted bytes are copied there. The bytes themselves pass unchanged, and
 * the decoder validates them. Lives on the connection's event loop.
 */
final class FrameAssembler extends ChannelInboundHandlerAdapter {
    /** The first read of a response. What it brings of a larger frame is copied. */
    static final int FIRST_READ_BYTES = 32 << 10;

    private static final int LENGTH_BYTES = 3;

    private final SharedBuffers memory;
    private boolean settingsSent;
    private int headerBytesRead;
    private int length;

    /** Of a frame that is passed on as it comes. */
    private int payloadBytesLeft;

    /** The incomplete payload; its capacity is the frame's length. */
    private @Nullable ByteBuf payload;

    FrameAssembler(SharedBuffers memory) {
        this.memory = memory;
    }

    /** For a new channel, before gRPC has added its handlers. It adds the one for TLS when the channel becomes active. */
    static Channel install(Channel channel, SharedBuffers memory) {
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                context.fireChannelActive();
                FrameAssembler assembler = new FrameAssembler(memory);
                ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
                if (tls == null) {
                    channel.config().setRecvByteBufAllocator(assembler.socketReads());
                    context.pipeline().addFirst(assembler);
                } else {
                    context.pipeline().addAfter(tls.name(), null, assembler);
                }
                context.pipeline().remove(this);
            }
        });
        return channel;
    }

    /** Makes the socket read the rest of an incomplete payload in place. A handler in front of this one must pass each buffer on as it is. */
    RecvByteBufAllocator socketReads() {
        // A response's first bytes, and its rest.
        return new DefaultMaxMessagesRecvByteBufAllocator(2) {
            @Override
            public MaxMessageHandle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public int guess() {
                        return FIRST_READ_BYTES;
                    }

                    @Override
                    public ByteBuf allocate(ByteBufAllocator allocator) {
                        return payload == null ? super.allocate(allocator) : payload.retain();
                    }
                };
            }
        };
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a buffer's equals compares its bytes
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf read = (ByteBuf) message;
        try {
            if (read == payload) {
                passIfComplete(context, read);
            } else {
                split(context, read);
            }
        } finally {
            read.release();
        }
        if (!settingsSent) {
            allowLargeFrames(context);
        }
    }

    private void split(ChannelHandlerContext context, ByteBuf read) {
        while (read.isReadable()) {
            ByteBuf target = payload;
            if (target == null) {
                context.fireChannelRead(read.readRetainedSlice(scan(context, read)));
            } else {
                target.writeBytes(read, Math.min(read.readableBytes(), target.writableBytes()));
                passIfComplete(context, target);
            }
        }
    }

    /** Counts the bytes before the first payload that must be assembled, and allocates that. */
    private int scan(ChannelHandlerContext context, ByteBuf read) {
        int at = read.readerIndex();
        int end = read.writerIndex();
        while (at < end && payload == null) {
            if (payloadBytesLeft > 0) {
                int passed = Math.min(payloadBytesLeft, end - at);
                payloadBytesLeft -= passed;
                at += passed;
            } else if (endsHeader(read.getUnsignedByte(at++))) {
                if (length > end - at && length <= MessageLimits.PEER_FRAME_BYTES) {
                    payload = allocate(context.alloc(), length);
                } else {
                    payloadBytesLeft = length;
                }
                length = 0;
            }
        }
        return at - read.readerIndex();
    }

    private boolean endsHeader(int nextByte) {
        if (headerBytesRead < LENGTH_BYTES) {
            length = length << Byte.SIZE | nextByte;
        }
        headerBytesRead = (headerBytesRead + 1) % Http2CodecUtil.FRAME_HEADER_LENGTH;
        return headerBytesRead == 0;
    }

    /** Netty's pool is the second choice for a large buffer, because it frees and allocates a whole chunk for it. */
    private ByteBuf allocate(ByteBufAllocator allocator, int sizeBytes) {
        ReusedBuffer reused = sizeBytes > FIRST_READ_BYTES ? memory.acquire(sizeBytes) : null;
        return reused == null
                ? allocator.directBuffer(sizeBytes, sizeBytes)
                : new BorrowedBuffer(allocator, reused.bytes(), reused::release).clear();
    }

    private void passIfComplete(ChannelHandlerContext context, ByteBuf assembled) {
        if (!assembled.isWritable()) {
            payload = null;
            context.fireChannelRead(assembled);
        }
    }

    /** gRPC has no option for it. Its own settings must be the first, and have been sent by the time its handler has read something. */
    private void allowLargeFrames(ChannelHandlerContext context) {
        ChannelHandlerContext grpc = context.pipeline().context(Http2ConnectionHandler.class);
        if (grpc != null) {
            settingsSent = true;
            Http2Settings settings = new Http2Settings().maxFrameSize(MessageLimits.PEER_FRAME_BYTES);
            var _ = ((Http2ConnectionHandler) grpc.handler())
                    .encoder()
                    .writeSettings(grpc, settings, grpc.newPromise());
            grpc.flush();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (payload != null) {
            payload.release();
            payload = null;
        }
    }
}
