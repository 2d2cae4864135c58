package io.tidemark.server.peer;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.tidemark.model.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * One fetcher's own connection to its leader; lives on the fetcher's loop. It outlasts a stream that the fetcher closes, so a new
 * session needs no handshake. After a failure it is replaced, so the fetcher's backoff applies and not gRPC's.
 *
 * <p>It has no keepalive: a fetch times out sooner, and a ping's timeout could expire while the loop waits for a disk.
 */
final class LeaderConnection {
    /** Netty copies what it reads after an incomplete frame, so a response should need few reads. Its own limit is 64 KiB. */
    private static final int MAX_READ_BYTES = 1 << 20;

    private static final int MIN_READ_BYTES = 32 << 10;

    private final PeerConnections connections;
    private final FetcherLoop loop;
    private @Nullable Open open;

    private record Open(int leaderId, Endpoint endpoint, ManagedChannel channel) {}

    LeaderConnection(PeerConnections connections, FetcherLoop loop) {
        this.connections = connections;
        this.loop = loop;
    }

    FetcherLoop loop() {
        return loop;
    }

    Channel to(int leaderId, Endpoint endpoint) {
        if (open == null || open.leaderId != leaderId || !open.endpoint.equals(endpoint)) {
            disconnect();
            ManagedChannel channel = connections
                    .builder(leaderId, endpoint)
                    .eventLoopGroup(loop.netty())
                    .withOption(
                            ChannelOption.RECVBUF_ALLOCATOR,
                            new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES))
                    .build();
            open = new Open(leaderId, endpoint, channel);
        }
        return open.channel;
    }

    void disconnect() {
        if (open != null) {
            open.channel.shutdownNow();
            open = null;
        }
    }
}
