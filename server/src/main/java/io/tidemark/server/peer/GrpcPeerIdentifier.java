package io.tidemark.server.peer;

import io.grpc.ManagedChannel;
import io.tidemark.coordination.broker.PeerIdentifier;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.server.clock.PeerClocks;
import io.tidemark.server.grpc.control.CommandMapper;
import io.tidemark.server.peer.UnaryCall.Unreachable;
import io.tidemark.wire.internal.v1.BrokerCommandServiceGrpc;
import io.tidemark.wire.internal.v1.IdentifyRequest;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks who listens at an address and what its clock shows, each time over a connection of its own: an earlier failure of the shared one would be taken for
 * a refusal. Thread-safe.
 */
public final class GrpcPeerIdentifier implements PeerIdentifier, PeerClocks {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcPeerIdentifier.class);

    private final PeerConnections connections;
    private final PeerSettings.Timeouts timeouts;

    public GrpcPeerIdentifier(PeerConnections connections, PeerSettings settings) {
        this.connections = connections;
        this.timeouts = settings.timeouts();
    }

    @Override
    public void identify(BrokerRegistration at, Consumer<@Nullable Identity> answer) {
        readClock(at, response -> answer.accept(response == null ? null : response.from()));
    }

    @Override
    public void readClock(BrokerRegistration at, Consumer<@Nullable Response> answer) {
        ManagedChannel channel = connections.fresh(at.id(), at.peer());
        var _ = UnaryCall.send(
                new UnaryCall.Target<>(
                        channel,
                        BrokerCommandServiceGrpc.getIdentifyMethod(),
                        timeouts.identify(),
                        Unreachable.FAIL_AT_ONCE),
                IdentifyRequest.getDefaultInstance(),
                wire -> {
                    channel.shutdownNow();
                    answer.accept(new Response(
                            CommandMapper.fromWire(wire),
                            wire.hasWallMs() ? OptionalLong.of(wire.getWallMs()) : OptionalLong.empty()));
                },
                status -> {
                    channel.shutdownNow();
                    LOG.debug("could not identify broker {} at {}: {}", at.id(), at.peer(), status);
                    answer.accept(null);
                });
    }
}
