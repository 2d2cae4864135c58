package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.LocalLeader;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.mapping.DeleteRecordsMapper;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import java.time.Duration;

/** What clients asked of another broker and only this one, as a partition's leader, can do. On the peers' listener only. */
public final class LeaderService extends LeaderServiceGrpc.LeaderServiceImplBase {
    private static final Duration WITHOUT_DEADLINE = Duration.ofSeconds(30);

    private final LocalLeader leader;
    private final RequestMeter meter;

    public LeaderService(LocalLeader leader, StreamContext context) {
        this.leader = leader;
        this.meter = context.meters().of("LeaderDeleteRecords");
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> observer) {
        UnaryResponder<DeleteRecordsResponse> responder = new UnaryResponder<>(observer, meter);
        String objection = DeleteRecordsMapper.objection(request);
        if (!objection.isEmpty()) {
            responder.respond(
                    DeleteRecordsMapper.refused(ErrorCode.INVALID_REQUEST, objection), ErrorCode.INVALID_REQUEST);
            return;
        }
        Cancellable deletion = leader.deleteRecords(
                request,
                responder.timeLeft(WITHOUT_DEADLINE),
                response -> responder.respond(response, ErrorCodes.fromWire(response.getError())));
        responder.whenGone(deletion::cancel);
    }
}
