package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import java.time.Duration;

/** The sockets of one gRPC listener, which gRPC itself would close only after a GOAWAY. Thread-safe. */
final class OpenSockets {
    private final ChannelGroup listening = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final ChannelGroup accepted = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);

    /** Tracks a new listening socket and the connections that it accepts. */
    ServerChannel track(ServerChannel server) {
        listening.add(server);
        server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object connection) {
                accepted.add((Channel) connection);
                context.fireChannelRead(connection);
            }
        });
        return server;
    }

    /** Closes them all as the end of the process would, and waits for that. */
    void abort(Duration limit) {
        listening.close().awaitUninterruptibly(limit.toMillis());
        accepted.forEach(
                channel -> channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise())));
        accepted.newCloseFuture().awaitUninterruptibly(limit.toMillis());
    }
}
