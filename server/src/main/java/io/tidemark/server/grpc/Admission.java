package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.OpenConnections;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The first handler of a listening socket for clients. It counts a connection as it is accepted, and closes one beyond the limit at
 * once, because a broker without a file descriptor for its next segment halts.
 */
public final class Admission extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<OpenConnections.Connection> ADMITTED = AttributeKey.valueOf("tidemark-admitted");

    private final OpenConnections connections;

    private Admission(OpenConnections connections) {
        this.connections = connections;
    }

    /** For a listening socket: the {@link ConnectionRate}, and then this. */
    public static ChannelHandler to(ClientBudgets budgets) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel server) {
                server.pipeline()
                        .addFirst(new ConnectionRate(budgets.throttling()), new Admission(budgets.openConnections()));
            }
        };
    }

    /** Closes a channel that has no event loop yet, which an ordinary close needs. */
    static void closeUnregistered(Channel channel) {
        channel.unsafe().closeForcibly();
    }

    /** The entry of a channel that was admitted. */
    public static OpenConnections.Connection of(Channel channel) {
        return channel.attr(ADMITTED).get();
    }

    /** Closes a channel, and discards what it has not sent. */
    static void disconnect(Channel channel) {
        // From the first handler on, because gRPC's own would wait for the open calls.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext server, Object accepted) {
        Channel channel = (Channel) accepted;
        String address = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
        Optional<OpenConnections.Connection> admitted = connections.admit(address, () -> disconnect(channel));
        if (admitted.isEmpty()) {
            closeUnregistered(channel);
            return;
        }
        channel.attr(ADMITTED).set(admitted.get());
        var _ = channel.closeFuture().addListener(closed -> admitted.get().closed());
        server.fireChannelRead(channel);
    }
}
