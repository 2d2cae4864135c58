package io.tidemark.server.peer;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.api.mapping.ShareSaveMapper;
import io.tidemark.server.peer.UnaryCall.Unreachable;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.internal.v1.SaveQueueResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** {@link SharePeers} over the peers' listener. */
public final class GrpcSharePeers implements SharePeers {
    /** Twice the default time that a coordinator waits for its write. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PeerConnections connections;

    public GrpcSharePeers(PeerConnections connections) {
        this.connections = connections;
    }

    @Override
    public void save(BrokerRegistration coordinator, List<ShareRequest> requests, Consumer<List<Response>> callback) {
        send(
                coordinator,
                LeaderServiceGrpc.getSaveQueueMethod(),
                ShareSaveMapper.saveRequest(requests),
                response -> callback.accept(parse(response, requests)),
                status -> callback.accept(SharePeers.unavailable(
                        requests, "the call to broker " + coordinator.id() + " failed with " + status.getCode())));
    }

    private static List<Response> parse(SaveQueueResponse response, List<ShareRequest> requests) {
        if (response.getEntriesCount() != requests.size()) {
            return SharePeers.unavailable(requests, "the coordinator's response has the wrong number of entries");
        }
        try {
            return ShareSaveMapper.responses(response);
        } catch (IllegalArgumentException e) {
            return SharePeers.unavailable(requests, "the coordinator's response is malformed: " + e.getMessage());
        }
    }

    @Override
    public void attend(BrokerRegistration leader, List<ShareResponse.Unattended> partitions) {
        send(
                leader,
                LeaderServiceGrpc.getAttendQueuesMethod(),
                ShareSaveMapper.attendRequest(partitions),
                response -> {},
                status -> {});
    }

    /** Outside the context of a client's call, whose end would cancel a save that other members wait for. */
    private <Q, A> void send(
            BrokerRegistration broker,
            MethodDescriptor<Q, A> method,
            Q request,
            Consumer<A> onResponse,
            Consumer<Status> onFailure) {
        UnaryCall.Target<Q, A> target = new UnaryCall.Target<>(
                connections.to(broker.id(), broker.peer()), method, TIMEOUT, Unreachable.FAIL_AT_ONCE);
        var _ = UnaryCall.send(target, request, onResponse, onFailure);
    }
}
