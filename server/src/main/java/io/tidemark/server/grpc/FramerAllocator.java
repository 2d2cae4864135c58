package io.tidemark.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.netty.buffer.AbstractByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.CompositeByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import org.jspecify.annotations.Nullable;

/**
 * Lets a response reach the socket in its own buffers, although gRPC accepts only arrays (decision 0018).
 *
 * <p>For each message, gRPC's framer takes a buffer from the connection's allocator, writes the length prefix, has the message drain
 * itself, and sends the buffer. While a {@link Message} is being sent, this allocator gives the framer a composite buffer, to which the
 * message appends its own buffers instead of draining. If the framer does anything else, the composite is an ordinary small buffer and the
 * message is copied.
 */
final class FramerAllocator extends AbstractByteBufAllocator {
    /** Must be the interceptor next to the transport, so that the framer is the first to allocate. */
    static final ServerInterceptor INTERCEPTOR = new Interceptor();

    /** The flag for compression, and the length. */
    private static final int PREFIX_BYTES = 5;

    private static final ThreadLocal<@Nullable Message> SENDING = new ThreadLocal<>();

    private final ByteBufAllocator pool;

    /** A serialized response that may have buffers to append. */
    interface Message {
        boolean prefersAppending();

        /** Comes before the drain. The framer owns the buffer. */
        void framedIn(CompositeByteBuf buffer);
    }

    FramerAllocator(ByteBufAllocator pool) {
        super(PooledByteBufAllocator.defaultPreferDirect());
        this.pool = pool;
    }

    /** Wraps the allocator of each connection that a new listening socket accepts. */
    static ServerChannel install(ServerChannel server) {
        ChannelInitializer<Channel> afterOptions = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel connection) {
                connection.config().setAllocator(new FramerAllocator(connection.alloc()));
            }
        };
        server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object connection) {
                ((Channel) connection).pipeline().addLast(afterOptions);
                context.fireChannelRead(connection);
            }
        });
        return server;
    }

    /** True if the framer's buffer holds the prefix of an uncompressed message of this size, and nothing else. */
    static boolean endsAfterPrefix(CompositeByteBuf buffer, int messageBytes) {
        return buffer.refCnt() == 1
                && buffer.writerIndex() == PREFIX_BYTES
                && buffer.getByte(0) == 0
                && buffer.getInt(1) == messageBytes;
    }

    @Override
    public ByteBuf buffer(int initialCapacity, int maxCapacity) {
        Message message = SENDING.get();
        if (message == null) {
            return pool.buffer(initialCapacity, maxCapacity);
        }
        SENDING.set(null);
        // One byte is spare, because a framer may send a buffer as soon as it is full.
        ByteBuf prefix = pool.directBuffer(PREFIX_BYTES + 1).writerIndex(PREFIX_BYTES + 1);
        CompositeByteBuf buffer = pool.compositeDirectBuffer(Integer.MAX_VALUE).addComponent(false, prefix);
        message.framedIn(buffer);
        return buffer;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return pool.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return pool.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return pool.isDirectBufferPooled();
    }

    private static final class Interceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(new Call<>(call), headers);
        }
    }

    private static final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {
        Call(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A response) {
            SENDING.set(response instanceof Message message && message.prefersAppending() ? message : null);
            try {
                super.sendMessage(response);
            } finally {
                SENDING.set(null);
            }
        }
    }
}
