package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ReflectiveChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.ClientWarnings;
import io.tidemark.server.api.Limit;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts connections from the moment they are accepted, and closes those beyond the limit at once: a broker without a descriptor for
 * its next segment halts. gRPC reports a connection only after its handshake, which is too late for that.
 */
final class ConnectionLimits extends ServerTransportFilter {
    private static final Attributes.Key<Channel> CHANNEL = Attributes.Key.create("tidemark-channel");

    private final ClientBudgets budgets;
    private final ClientWarnings warnings;
    private final AtomicInteger receivingStreams = new AtomicInteger();
    private final Map<Ends, Channel> open = new ConcurrentHashMap<>();
    private @Nullable Health health;

    /** All that gRPC says about a connection. */
    private record Ends(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    ConnectionLimits(ClientBudgets budgets, ClientWarnings warnings) {
        this.warnings = warnings;
        this.budgets = budgets;
    }

    /** Closes the connection of a call with these attributes, and discards what it has not sent. */
    static void disconnect(Attributes call) {
        Channel channel = call.get(CHANNEL);
        // From the first handler on, because gRPC's own would wait for the open calls.
        ChannelHandlerContext first =
                channel == null ? null : channel.pipeline().firstContext();
        if (first != null) {
            var unused = first.close();
        }
    }

    /** Keeps {@link Health.Condition#ACCEPTING} current from now on. */
    synchronized void showIn(Health shown) {
        health = shown;
        budgets.onConnectionChange(this::show);
        show();
    }

    /** The margin keeps the condition steady while waiting clients take each connection that becomes free. */
    private synchronized void show() {
        if (health == null) {
            return;
        }
        Limit connections = budgets.connections();
        if (connections.used() < connections.max() - connections.max() / 16) {
            health.holds(Health.Condition.ACCEPTING);
        } else {
            health.fails(Health.Condition.ACCEPTING);
        }
    }

    ServerChannel newServerChannel() {
        ServerChannel channel = new ReflectiveChannelFactory<ServerChannel>(NettyLoops.listening()).newChannel();
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                if (admit((Channel) accepted)) {
                    context.fireChannelRead(accepted);
                }
            }
        });
        return channel;
    }

    private boolean admit(Channel channel) {
        if (!budgets.tryOpenConnection()) {
            // It has no event loop yet, which an ordinary close needs.
            channel.unsafe().closeForcibly();
            return false;
        }
        channel.pipeline().addFirst(new KafkaClientDetector(warnings));
        Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
        open.put(ends, channel);
        var unused = channel.closeFuture().addListener(closed -> {
            open.remove(ends, channel);
            budgets.connectionClosed();
        });
        return true;
    }

    /** Runs on the connection's event loop, before its first stream. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        Channel channel = open.get(new Ends(
                attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        if (channel == null) {
            return attributes;
        }
        ReceiveBuffers.watch(channel, budgets.receivedBytes(), receivingStreams);
        return attributes.toBuilder().set(CHANNEL, channel).build();
    }
}
