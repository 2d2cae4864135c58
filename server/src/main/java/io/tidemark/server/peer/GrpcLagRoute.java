package io.tidemark.server.peer;

import io.grpc.Status;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.LagMapper;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.LagRoute;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.lag.Position;
import io.tidemark.server.peer.UnaryCall.Unreachable;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** {@link LagRoute} over the peers' listener. A leader that is unreachable, or too old to have the rpc, gives unknown lags. */
public final class GrpcLagRoute implements LagRoute {
    private final int localBrokerId;
    private final LeaderLags local;
    private final PeerConnections connections;

    public GrpcLagRoute(int localBrokerId, LeaderLags local, PeerConnections connections) {
        this.localBrokerId = localBrokerId;
        this.local = local;
        this.connections = connections;
    }

    @Override
    public void measure(
            BrokerRegistration leader, List<Position> positions, Duration readTime, Consumer<List<Lag>> callback) {
        if (leader.id() == localBrokerId) {
            local.measure(positions, readTime, callback);
            return;
        }
        Consumer<ErrorCode> fail = error -> callback.accept(Collections.nCopies(positions.size(), Lag.unknown(error)));
        UnaryCall.send(
                new UnaryCall.Target<>(
                        connections.to(leader.id(), leader.peer()),
                        LeaderServiceGrpc.getMeasureLagMethod(),
                        ClusterLags.TIMEOUT,
                        Unreachable.FAIL_AT_ONCE),
                LagMapper.toWire(positions, readTime),
                response -> {
                    if (response.getLagsCount() == positions.size()) {
                        callback.accept(LagMapper.fromWire(response));
                    } else {
                        fail.accept(ErrorCode.UNKNOWN_SERVER_ERROR);
                    }
                },
                status -> fail.accept(
                        status.getCode() == Status.Code.DEADLINE_EXCEEDED
                                ? ErrorCode.REQUEST_TIMED_OUT
                                : ErrorCode.BROKER_NOT_AVAILABLE));
    }
}
