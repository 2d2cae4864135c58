package io.tidemark.server.grpc.control;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.LocalLeader;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.mapping.DeleteRecordsMapper;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.LagMapper;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.lag.Position;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.internal.v1.MeasureLagRequest;
import io.tidemark.wire.internal.v1.MeasureLagResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import java.time.Duration;
import java.util.List;

/** What other brokers ask of this one as a partition's leader. On the peers' listener only. */
public final class LeaderService extends LeaderServiceGrpc.LeaderServiceImplBase {
    private static final Duration WITHOUT_DEADLINE = Duration.ofSeconds(30);

    private final LocalLeader leader;
    private final LeaderLags lags;
    private final RequestMeter meter;
    private final RequestMeters meters;

    public LeaderService(LocalLeader leader, LeaderLags lags, StreamContext context) {
        this.leader = leader;
        this.lags = lags;
        this.meters = context.meters();
        this.meter = context.meters().of("LeaderDeleteRecords");
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> observer) {
        delete(request, false, new UnaryResponder<>(observer, meter));
    }

    @Override
    public void validateDeleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> observer) {
        delete(request, true, new UnaryResponder<>(observer, meters.of("LeaderValidateDeleteRecords")));
    }

    private void delete(
            DeleteRecordsRequest request, boolean validateOnly, UnaryResponder<DeleteRecordsResponse> responder) {
        String objection = DeleteRecordsMapper.objection(request);
        if (!objection.isEmpty()) {
            responder.respond(
                    DeleteRecordsMapper.refused(ErrorCode.INVALID_REQUEST, objection), ErrorCode.INVALID_REQUEST);
            return;
        }
        Cancellable deletion = leader.deleteRecords(
                request,
                validateOnly,
                responder.timeLeft(WITHOUT_DEADLINE),
                response -> responder.respond(response, ErrorCodes.fromWire(response.getError())));
        responder.whenGone(deletion::cancel);
    }

    @Override
    public void measureLag(MeasureLagRequest request, StreamObserver<MeasureLagResponse> observer) {
        UnaryResponder<MeasureLagResponse> responder = new UnaryResponder<>(observer, meters.of("MeasureLag"));
        List<Position> positions;
        try {
            positions = LagMapper.positions(request);
        } catch (IllegalArgumentException e) {
            responder.fail(
                    Status.INVALID_ARGUMENT
                            .withDescription(Responses.brief(String.valueOf(e.getMessage())))
                            .asRuntimeException(),
                    ErrorCode.INVALID_REQUEST);
            return;
        }
        lags.measure(positions, Duration.ofMillis(request.getReadTimeMs()), found -> {
            MeasureLagResponse.Builder response = MeasureLagResponse.newBuilder();
            for (int i = 0; i < found.size(); i++) {
                response.addLags(LagMapper.toWire(positions.get(i), found.get(i)));
            }
            responder.respond(response.build(), ErrorCode.NONE);
        });
    }
}
