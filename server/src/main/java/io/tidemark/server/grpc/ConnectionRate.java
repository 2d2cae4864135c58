package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.tidemark.server.quota.Throttling;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Holds the new connections of a listening socket to the quota of their address (KIP-612). It comes before {@link Admission} and TLS, so
 * a connection that waits evicts no other and costs no handshake. Confined to the accepting loop.
 */
final class ConnectionRate extends ChannelInboundHandlerAdapter {
    /** Each holds a file descriptor that no limit counts. A further one is accepted or closed without its wait. */
    static final int MAX_WAITING = 256;

    private final Throttling throttling;
    private final Set<Channel> waiting = new HashSet<>();

    ConnectionRate(Throttling throttling) {
        this.throttling = throttling;
    }

    @Override
    public void channelRead(ChannelHandlerContext server, Object accepted) {
        Channel channel = (Channel) accepted;
        Throttling.Acceptance verdict = throttling.accept(
                channel.remoteAddress() instanceof InetSocketAddress remote
                        ? remote.getAddress().getHostAddress()
                        : "");
        if (verdict.delay().isZero() || waiting.size() >= MAX_WAITING) {
            conclude(server, channel, verdict);
            return;
        }
        waiting.add(channel);
        Runnable due = () -> {
            if (waiting.remove(channel)) {
                conclude(server, channel, verdict);
            }
        };
        var _ = server.executor().schedule(due, verdict.delay().toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void conclude(ChannelHandlerContext server, Channel channel, Throttling.Acceptance verdict) {
        if (verdict.isAccepted()) {
            server.fireChannelRead(channel);
        } else {
            Admission.closeUnregistered(channel);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext server) {
        waiting.forEach(Admission::closeUnregistered);
        waiting.clear();
        server.fireChannelInactive();
    }
}
