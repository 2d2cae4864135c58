package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.tidemark.runtime.Clock;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Threads that move bytes: epoll where there is one, else NIO. */
public final class NettyLoops implements AutoCloseable {
    private static final boolean EPOLL = Epoll.isAvailable();

    private final EventLoopGroup group;

    /** @param name of the threads, which are daemons */
    public NettyLoops(String name, int threads) {
        this(name, threads, io());
    }

    private NettyLoops(String name, int threads, IoHandlerFactory io) {
        this.group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), io);
    }

    /** Loops whose time is divided fairly between clients. */
    public static NettyLoops measured(String name, int threads, Clock clock) {
        IoHandlerFactory io = io();
        return new NettyLoops(name, threads, loop -> new MeasuredIo(io.newHandler(loop), clock));
    }

    /** A loop that is alone in its group; the caller shuts the group down. */
    public static EventLoop single(ThreadFactory thread) {
        return new MultiThreadIoEventLoopGroup(1, thread, io()).next();
    }

    private static IoHandlerFactory io() {
        return EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    public EventLoopGroup group() {
        return group;
    }

    /** What connections that go out are. */
    public static Class<? extends Channel> outgoing() {
        return EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Why the native transport cannot be loaded, if so; NIO serves then. */
    public static Optional<Throwable> whyNotNative() {
        return Optional.ofNullable(Epoll.unavailabilityCause());
    }

    /** What listening sockets are. */
    public static Class<? extends ServerChannel> listening() {
        return EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Begins to end the threads; does not wait. */
    @Override
    public void close() {
        var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** The direct memory that Netty lets this process use, in bytes. */
    public static long maxDirectMemory() {
        return PlatformDependent.maxDirectMemory();
    }
}
