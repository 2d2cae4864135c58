package io.tidemark.server.peer;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerStatus;
import io.tidemark.server.api.mapping.InventoryMapper;
import io.tidemark.server.peer.UnaryCall.Unreachable;
import io.tidemark.server.restore.Inventory;
import io.tidemark.server.restore.SurveyPeers;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.internal.v1.TakeInventoryRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@link SurveyPeers} over the peers' listener. A broker that is too old to have the rpc counts as one that does not respond. */
public final class GrpcSurveyPeers implements SurveyPeers {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PeerConnections connections;
    private final OwnAdminCalls controller;

    public GrpcSurveyPeers(PeerConnections connections, OwnAdminCalls controller) {
        this.connections = connections;
        this.controller = controller;
    }

    @Override
    public void describeBrokers(Consumer<Optional<List<BrokerStatus>>> callback) {
        controller.describeBrokers(callback);
    }

    @Override
    public void takeInventory(BrokerRegistration broker, Consumer<Optional<Inventory>> callback) {
        var _ = UnaryCall.send(
                new UnaryCall.Target<>(
                        connections.to(broker.id(), broker.peer()),
                        LeaderServiceGrpc.getTakeInventoryMethod(),
                        TIMEOUT,
                        Unreachable.FAIL_AT_ONCE),
                TakeInventoryRequest.getDefaultInstance(),
                response -> callback.accept(InventoryMapper.fromWire(response)),
                status -> callback.accept(Optional.empty()));
    }
}
