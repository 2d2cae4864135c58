package io.tidemark.server.peer;

import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.ReplicasMapper;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.v1.DescribeReplicasRequest;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks a peer what it holds. A broker that is too old to have the rpc counts as one that does not respond. */
public final class GrpcReplicaReports {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final PeerConnections connections;

    public GrpcReplicaReports(PeerConnections connections) {
        this.connections = connections;
    }

    /** The callback runs once, on any thread; empty on any failure. */
    public void describe(BrokerRegistration broker, Consumer<Optional<BrokerReplicas>> callback) {
        var _ = UnaryCall.send(
                new UnaryCall.Target<>(
                        connections.to(broker.id(), broker.peer()),
                        LeaderServiceGrpc.getDescribeReplicasMethod(),
                        TIMEOUT,
                        UnaryCall.Unreachable.FAIL_AT_ONCE),
                DescribeReplicasRequest.getDefaultInstance(),
                response -> callback.accept(decode(response)),
                status -> callback.accept(Optional.empty()));
    }

    private static Optional<BrokerReplicas> decode(DescribeReplicasResponse response) {
        try {
            return AdminMapper.error(response) == ErrorCode.NONE
                    ? Optional.of(ReplicasMapper.fromWire(response))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
