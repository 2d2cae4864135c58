package io.tidemark.server.grpc.queue;

import io.grpc.stub.StreamObserver;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.Response;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.api.StreamBounds;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.ResponseStream;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.QueueHeartbeatRequest;
import io.tidemark.wire.v1.QueueHeartbeatResponse;
import io.tidemark.wire.v1.QueueRequest;
import io.tidemark.wire.v1.QueueResponse;
import io.tidemark.wire.v1.QueueServiceGrpc;
import java.util.function.Consumer;

/** Queues over gRPC: heartbeats go to {@link GroupApi}, and each stream to {@link SharePort}. */
public final class QueueService extends QueueServiceGrpc.QueueServiceImplBase {
    private final GroupApi groups;
    private final SharePort port;
    private final StreamContext context;
    private final Scheduler scheduler;
    private final RequestMeter heartbeatMeter;
    private final RequestMeter exchangeMeter;

    public QueueService(GroupApi groups, SharePort port, StreamContext context, Scheduler scheduler) {
        this.groups = groups;
        this.port = port;
        this.context = context;
        this.scheduler = scheduler;
        this.heartbeatMeter = context.meters().of("QueueHeartbeat");
        this.exchangeMeter = context.meters().of("QueueExchange");
    }

    /** A heartbeat without a transport, so that the simulator runs it too. */
    public static Cancellable heartbeat(
            GroupApi groups, Caller caller, QueueHeartbeatRequest request, Consumer<QueueHeartbeatResponse> callback) {
        Consumer<Response> respond = response -> callback.accept(QueueServiceMapper.assigned(response));
        if (request.getMemberId().isEmpty()) {
            respond.accept(new Response.Failed(GroupError.INVALID_REQUEST, "a heartbeat needs a member id"));
            return () -> {};
        }
        return groups.call(caller, QueueServiceMapper.heartbeat(groups.newToken(), request, caller.host()), respond);
    }

    @Override
    public void queueHeartbeat(QueueHeartbeatRequest request, StreamObserver<QueueHeartbeatResponse> observer) {
        UnaryResponder<QueueHeartbeatResponse> responder = new UnaryResponder<>(observer, heartbeatMeter);
        Caller caller = CallerContext.current();
        Cancellable call = heartbeat(
                groups, caller, request, response -> responder.respond(response, AdminMapper.error(response)));
        responder.whenGone(call::cancel);
    }

    @Override
    public StreamObserver<QueueRequest> queueExchange(StreamObserver<QueueResponse> responses) {
        QueueStream session = new QueueStream(port, CallerContext.current(), scheduler);
        ResponseStream<QueueResponse> stream =
                new ResponseStream<>(responses, StreamBounds.FETCH, context, exchangeMeter);
        stream.onEnd(session::end);
        return stream.read((wire, request) ->
                session.handle(wire, response -> request.respond(response, QueueServiceMapper.firstError(response))));
    }
}
