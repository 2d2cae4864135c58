package io.tidemark.server.peer;

import io.grpc.MethodDescriptor;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.TxnMapper;
import io.tidemark.server.peer.UnaryCall.Unreachable;
import io.tidemark.server.txn.Claims;
import io.tidemark.server.txn.MarkerRoute;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.TxnPeers;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** {@link TxnPeers} over the peers' listener. Every failure of a call is retriable, also that of a broker too old to have the rpc. */
public final class GrpcTxnPeers implements TxnPeers {
    private static final Duration MARKERS_TIMEOUT = Duration.ofMillis(MarkerRoute.TIMEOUT_MS + 2_000);

    /** A coordinator may wait for the markers of the previous transaction, and then for its own write. */
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(5);

    private final PeerConnections connections;

    public GrpcTxnPeers(PeerConnections connections) {
        this.connections = connections;
    }

    @Override
    public void writeMarkers(BrokerRegistration leader, List<MarkerWrite> writes, Consumer<List<ErrorCode>> callback) {
        Consumer<ErrorCode> fail = error -> callback.accept(Collections.nCopies(writes.size(), error));
        UnaryCall.send(
                target(leader, LeaderServiceGrpc.getWriteMarkersMethod(), MARKERS_TIMEOUT),
                TxnMapper.toWire(writes),
                response -> {
                    if (response.getErrorsCount() == writes.size()) {
                        callback.accept(response.getErrorsList().stream()
                                .map(ErrorCodes::fromWire)
                                .toList());
                    } else {
                        fail.accept(ErrorCode.UNKNOWN_SERVER_ERROR);
                    }
                },
                status -> fail.accept(ErrorCode.REQUEST_TIMED_OUT));
    }

    @Override
    public void submit(BrokerRegistration coordinator, TxnRequest request, Consumer<TxnResponse> callback) {
        UnaryCall.send(
                target(coordinator, LeaderServiceGrpc.getConfirmPartitionsMethod(), CONFIRM_TIMEOUT),
                TxnMapper.toWire(request),
                response -> callback.accept(TxnMapper.fromWire(response)),
                status -> callback.accept(new TxnResponse.Failed(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the call to broker " + coordinator.id() + " failed with " + status.getCode())));
    }

    @Override
    public void claim(BrokerRegistration coordinator, List<OpenWrite> writes, Consumer<Claims> callback) {
        UnaryCall.send(
                target(coordinator, LeaderServiceGrpc.getClaimWritesMethod(), CLAIM_TIMEOUT),
                TxnMapper.claimRequest(writes),
                response -> callback.accept(TxnMapper.fromWire(response)),
                status -> callback.accept(Claims.NONE));
    }

    private <Q, A> UnaryCall.Target<Q, A> target(
            BrokerRegistration broker, MethodDescriptor<Q, A> method, Duration timeout) {
        return new UnaryCall.Target<>(
                connections.to(broker.id(), broker.peer()), method, timeout, Unreachable.FAIL_AT_ONCE);
    }
}
