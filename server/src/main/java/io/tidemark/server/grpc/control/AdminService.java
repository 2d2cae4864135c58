package io.tidemark.server.grpc.control;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.ReplicasMapper;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.AdminCall;
import io.tidemark.server.api.AdminOperation;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.ControllerCalls;
import io.tidemark.server.api.LeaderRoute;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.StrayCalls;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryAnswer;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import io.tidemark.wire.v1.ListStraysResponse;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Passes changes of the cluster to the controller and deletions of records to the partition's leader, wherever they are. */
public final class AdminService implements BindableService {
    /** Descriptions that are made or wait for it; those beyond are refused. */
    static final int MAX_DESCRIPTIONS = 16;

    private final AdminRoute route;
    private final LeaderRoute leaders;
    private final Supplier<BrokerReplicas> held;
    private final Executor describer;
    private final StrayCalls strays;
    private final Scheduler scheduler;
    private final RequestMeters meters;
    private final Semaphore descriptions = new Semaphore(MAX_DESCRIPTIONS);

    /**
     * @param held what this broker holds; may wait for locks and disks
     * @param describer where {@code held} is asked
     * @param scheduler for pauses between attempts
     */
    public AdminService(
            AdminRoute route,
            LeaderRoute leaders,
            Supplier<BrokerReplicas> held,
            Executor describer,
            StrayCalls strays,
            Scheduler scheduler,
            StreamContext context) {
        this.route = route;
        this.leaders = leaders;
        this.held = held;
        this.describer = describer;
        this.strays = strays;
        this.scheduler = scheduler;
        this.meters = context.meters();
    }

    /** Throws if an rpc of the contract is not served. */
    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(
                        AdminServiceGrpc.getServiceDescriptor())
                .addMethod(AdminServiceGrpc.getDeleteRecordsMethod(), ServerCalls.asyncUnaryCall(this::deleteRecords))
                .addMethod(
                        AdminServiceGrpc.getDescribeReplicasMethod(),
                        ServerCalls.asyncUnaryCall((request, observer) -> describeReplicas(observer)))
                .addMethod(
                        AdminServiceGrpc.getListStraysMethod(),
                        ServerCalls.asyncUnaryCall((request, observer) -> listStrays(observer)));
        bind(service, ControllerCalls.REMOVE_STRAYS, AdminOperation.removeStrays(route, strays));
        ControllerCalls.ALL.stream()
                .filter(call -> !call.equals(ControllerCalls.REMOVE_STRAYS))
                .forEach(call -> bind(service, call));
        return service.build();
    }

    private <Q, A extends Message> void bind(ServerServiceDefinition.Builder service, ControllerCall<Q, A> call) {
        bind(service, call, AdminOperation.ofController(call, route));
    }

    private <Q, A extends Message> void bind(
            ServerServiceDefinition.Builder service, ControllerCall<Q, A> call, AdminOperation<Q, A> operation) {
        service.addMethod(call.method(), ServerCalls.asyncUnaryCall((request, observer) -> {
            UnaryAnswer<A> caller = new UnaryAnswer<>(observer, meters.of(call.name()));
            new AdminCall<>(operation, request, caller, scheduler).attempt();
        }));
    }

    private void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> observer) {
        UnaryAnswer<DeleteRecordsResponse> caller = new UnaryAnswer<>(observer, meters.of("DeleteRecords"));
        String objection = DeleteRecordsMapper.objection(request);
        if (objection.isEmpty()) {
            new AdminCall<>(AdminOperation.deleteRecords(leaders), request, caller, scheduler).attempt();
        } else {
            caller.answer(DeleteRecordsMapper.refused(ErrorCode.INVALID_REQUEST, objection), ErrorCode.INVALID_REQUEST);
        }
    }

    private void listStrays(StreamObserver<ListStraysResponse> observer) {
        UnaryAnswer<ListStraysResponse> caller = new UnaryAnswer<>(observer, meters.of("ListStrays"));
        strays.list(Caller.current()::sees, response -> caller.answer(response, AdminMapper.error(response)));
    }

    void describeReplicas(StreamObserver<DescribeReplicasResponse> observer) {
        UnaryAnswer<DescribeReplicasResponse> caller = new UnaryAnswer<>(observer, meters.of("DescribeReplicas"));
        if (!descriptions.tryAcquire()) {
            caller.answer(
                    AdminMapper.refusal(
                            AdminServiceGrpc.getDescribeReplicasMethod(),
                            ErrorCode.THROTTLED,
                            MAX_DESCRIPTIONS + " such calls are waiting"),
                    ErrorCode.THROTTLED);
            return;
        }
        describer.execute(() -> {
            try {
                if (caller.isWanted()) {
                    caller.answer(ReplicasMapper.toWire(held.get()), ErrorCode.NONE);
                }
            } catch (RuntimeException e) {
                caller.fail(e);
            } finally {
                descriptions.release();
            }
        });
    }
}
