package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ReflectiveChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.ClientWarnings;
import io.tidemark.server.api.Limit;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Holds the connections of the gRPC listener for clients to their limits. gRPC itself reports one only after its handshake. */
final class ConnectionLimits extends ServerTransportFilter {
    private final ClientBudgets budgets;
    private final ClientWarnings warnings;
    private final Clock clock;
    private final AtomicInteger receivingStreams = new AtomicInteger();
    private final Map<Ends, Channel> open = new ConcurrentHashMap<>();
    private @Nullable Health health;

    /** All that gRPC says about a connection. */
    private record Ends(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    ConnectionLimits(ClientBudgets budgets, ClientWarnings warnings, Clock clock) {
        this.clock = clock;
        this.warnings = warnings;
        this.budgets = budgets;
    }

    /** Keeps {@link Health.Condition#ACCEPTING} current from now on. */
    synchronized void showIn(Health shown) {
        health = shown;
        budgets.openConnections().onChange(this::show);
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
        channel.pipeline().addFirst(Admission.to(budgets), new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object admitted) {
                track((Channel) admitted);
                context.fireChannelRead(admitted);
            }
        });
        return channel;
    }

    private void track(Channel channel) {
        channel.pipeline().addFirst(new KafkaClientDetector(warnings));
        Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
        open.put(ends, channel);
        var _ = channel.closeFuture().addListener(closed -> open.remove(ends, channel));
    }

    /** Runs on the connection's event loop, before its first stream. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        Channel channel = open.get(new Ends(
                attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        if (channel == null) {
            return attributes;
        }
        ReceiveBuffers.watch(channel, budgets, receivingStreams, clock);
        return attributes.toBuilder()
                .set(ClientChannel.KEY, new ClientChannel(channel))
                .build();
    }
}
