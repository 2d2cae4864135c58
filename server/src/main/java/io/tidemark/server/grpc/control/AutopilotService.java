package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.server.autopilot.AutopilotApi;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.wire.v1.AutopilotServiceGrpc;
import io.tidemark.wire.v1.DescribeAutopilotRequest;
import io.tidemark.wire.v1.DescribeAutopilotResponse;

/** {@link AutopilotApi} over gRPC. */
public final class AutopilotService extends AutopilotServiceGrpc.AutopilotServiceImplBase {
    private final AutopilotApi api;
    private final UnaryCalls calls;

    public AutopilotService(AutopilotApi api, StreamContext context) {
        this.api = api;
        this.calls = new UnaryCalls(context.meters());
    }

    @Override
    public void describeAutopilot(
            DescribeAutopilotRequest request, StreamObserver<DescribeAutopilotResponse> observer) {
        calls.serve("DescribeAutopilot", api::describe, request, observer);
    }
}
