package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.server.broker.MirrorApis;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.wire.v1.DescribeMirrorsRequest;
import io.tidemark.wire.v1.DescribeMirrorsResponse;
import io.tidemark.wire.v1.DescribeSourceRequest;
import io.tidemark.wire.v1.DescribeSourceResponse;
import io.tidemark.wire.v1.ForgetOffsetsRequest;
import io.tidemark.wire.v1.ForgetOffsetsResponse;
import io.tidemark.wire.v1.MirrorServiceGrpc;
import io.tidemark.wire.v1.MoveGroupRequest;
import io.tidemark.wire.v1.MoveGroupResponse;

/** {@link MirrorApis} over gRPC. */
public final class MirrorService extends MirrorServiceGrpc.MirrorServiceImplBase {
    private final MirrorApis apis;
    private final UnaryCalls calls;

    public MirrorService(MirrorApis apis, StreamContext context) {
        this.apis = apis;
        this.calls = new UnaryCalls(context.meters());
    }

    @Override
    public void describeMirrors(DescribeMirrorsRequest request, StreamObserver<DescribeMirrorsResponse> observer) {
        calls.serve("DescribeMirrors", apis.links()::describe, request, observer);
    }

    @Override
    public void moveGroup(MoveGroupRequest request, StreamObserver<MoveGroupResponse> observer) {
        calls.serve("MoveGroup", apis.groups()::move, request, observer);
    }

    @Override
    public void forgetOffsets(ForgetOffsetsRequest request, StreamObserver<ForgetOffsetsResponse> observer) {
        calls.serve("ForgetOffsets", apis.groups()::forget, request, observer);
    }

    @Override
    public void describeSource(DescribeSourceRequest request, StreamObserver<DescribeSourceResponse> observer) {
        calls.serve("DescribeSource", apis.links()::describeSource, request, observer);
    }
}
