package io.tidemark.server.grpc.control;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.AdminApi;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.LocalLeader;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.api.mapping.DeleteRecordsMapper;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.InventoryMapper;
import io.tidemark.server.api.mapping.LagMapper;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.api.mapping.ShareSaveMapper;
import io.tidemark.server.api.mapping.TxnMapper;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.lag.Position;
import io.tidemark.server.restore.Inventory;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import io.tidemark.server.txn.TxnService;
import io.tidemark.txn.TxnRequest;
import io.tidemark.wire.internal.v1.AttendQueuesRequest;
import io.tidemark.wire.internal.v1.AttendQueuesResponse;
import io.tidemark.wire.internal.v1.ClaimWritesRequest;
import io.tidemark.wire.internal.v1.ClaimWritesResponse;
import io.tidemark.wire.internal.v1.ConfirmPartitionsRequest;
import io.tidemark.wire.internal.v1.ConfirmPartitionsResponse;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.internal.v1.MeasureLagRequest;
import io.tidemark.wire.internal.v1.MeasureLagResponse;
import io.tidemark.wire.internal.v1.SaveQueueRequest;
import io.tidemark.wire.internal.v1.SaveQueueResponse;
import io.tidemark.wire.internal.v1.TakeInventoryRequest;
import io.tidemark.wire.internal.v1.TakeInventoryResponse;
import io.tidemark.wire.internal.v1.WriteMarkersRequest;
import io.tidemark.wire.internal.v1.WriteMarkersResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.DescribeReplicasRequest;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What other brokers ask of this one as a partition's leader. On the peers' listener only. */
public final class LeaderService extends LeaderServiceGrpc.LeaderServiceImplBase {
    private static final Duration WITHOUT_DEADLINE = Duration.ofSeconds(30);

    private final LocalLeader leader;
    private final LeaderLags lags;
    private final TxnService transactions;
    private final SharePeers.Receiver queues;
    private final Consumer<Consumer<Optional<Inventory>>> inventories;
    private final AdminApi admin;
    private final RequestMeter meter;
    private final RequestMeters meters;

    /** What serves the calls between leaders and coordinators. */
    public record Coordination(TxnService transactions, SharePeers.Receiver queues) {}

    /** @param inventories takes this broker's inventory, and gives it to a callback */
    public LeaderService(
            LocalLeader leader,
            LeaderLags lags,
            Coordination coordination,
            Consumer<Consumer<Optional<Inventory>>> inventories,
            AdminApi admin,
            StreamContext context) {
        this.inventories = inventories;
        this.admin = admin;
        this.leader = leader;
        this.lags = lags;
        this.transactions = coordination.transactions();
        this.queues = coordination.queues();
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
        List<Position> positions = parse(() -> LagMapper.positions(request), responder);
        if (positions == null) {
            return;
        }
        lags.measure(positions, Duration.ofMillis(request.getReadTimeMs()), found -> {
            MeasureLagResponse.Builder response = MeasureLagResponse.newBuilder();
            for (int i = 0; i < found.size(); i++) {
                response.addLags(LagMapper.toWire(positions.get(i), found.get(i)));
                response.addCopiedEnds(found.get(i).copiedEnd());
                response.addEpochEnds(found.get(i).epochEnd());
            }
            responder.respond(response.build(), ErrorCode.NONE);
        });
    }

    @Override
    public void writeMarkers(WriteMarkersRequest request, StreamObserver<WriteMarkersResponse> observer) {
        UnaryResponder<WriteMarkersResponse> responder = new UnaryResponder<>(observer, meters.of("WriteMarkers"));
        List<MarkerWrite> writes = parse(() -> TxnMapper.fromWire(request), responder);
        if (writes != null) {
            transactions.writeMarkers(
                    writes,
                    errors -> responder.respond(
                            WriteMarkersResponse.newBuilder()
                                    .addAllErrors(errors.stream()
                                            .map(ErrorCodes::toWire)
                                            .toList())
                                    .build(),
                            errors.stream()
                                    .filter(error -> error != ErrorCode.NONE)
                                    .findFirst()
                                    .orElse(ErrorCode.NONE)));
        }
    }

    @Override
    public void confirmPartitions(
            ConfirmPartitionsRequest request, StreamObserver<ConfirmPartitionsResponse> observer) {
        UnaryResponder<ConfirmPartitionsResponse> responder =
                new UnaryResponder<>(observer, meters.of("ConfirmPartitions"));
        TxnRequest parsed = parse(() -> TxnMapper.fromWire(request), responder);
        if (parsed != null) {
            transactions.coordinator().submit(parsed, result -> {
                ConfirmPartitionsResponse response = TxnMapper.toWire(result);
                responder.respond(response, ErrorCodes.fromWire(response.getError()));
            });
        }
    }

    @Override
    public void claimWrites(ClaimWritesRequest request, StreamObserver<ClaimWritesResponse> observer) {
        UnaryResponder<ClaimWritesResponse> responder = new UnaryResponder<>(observer, meters.of("ClaimWrites"));
        List<OpenWrite> writes = parse(() -> TxnMapper.fromWire(request), responder);
        if (writes != null) {
            transactions.claim(writes, claims -> responder.respond(TxnMapper.toWire(claims), ErrorCode.NONE));
        }
    }

    @Override
    public void saveQueue(SaveQueueRequest request, StreamObserver<SaveQueueResponse> observer) {
        UnaryResponder<SaveQueueResponse> responder = new UnaryResponder<>(observer, meters.of("SaveQueue"));
        List<ShareRequest> requests = parse(() -> ShareSaveMapper.requests(request), responder);
        if (requests != null) {
            queues.save(
                    requests, responses -> responder.respond(ShareSaveMapper.saveResponse(responses), ErrorCode.NONE));
        }
    }

    @Override
    public void attendQueues(AttendQueuesRequest request, StreamObserver<AttendQueuesResponse> observer) {
        UnaryResponder<AttendQueuesResponse> responder = new UnaryResponder<>(observer, meters.of("AttendQueues"));
        List<ShareResponse.Unattended> partitions = parse(() -> ShareSaveMapper.unattended(request), responder);
        if (partitions != null) {
            queues.attend(partitions);
            responder.respond(AttendQueuesResponse.getDefaultInstance(), ErrorCode.NONE);
        }
    }

    @Override
    public void takeInventory(TakeInventoryRequest request, StreamObserver<TakeInventoryResponse> observer) {
        UnaryResponder<TakeInventoryResponse> responder = new UnaryResponder<>(observer, meters.of("TakeInventory"));
        inventories.accept(inventory -> responder.respond(InventoryMapper.toWire(inventory), ErrorCode.NONE));
    }

    @Override
    public void describeReplicas(DescribeReplicasRequest request, StreamObserver<DescribeReplicasResponse> observer) {
        admin.call(
                CallerContext.current(),
                AdminRequest.DESCRIBE_REPLICAS,
                request,
                new UnaryResponder<>(observer, meters.of("PeerDescribeReplicas")));
    }

    /** Null after it has refused a malformed request. */
    private static <T> @Nullable T parse(Supplier<T> parser, UnaryResponder<?> responder) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            responder.fail(
                    Status.INVALID_ARGUMENT
                            .withDescription(Responses.brief(String.valueOf(e.getMessage())))
                            .asRuntimeException(),
                    ErrorCode.INVALID_REQUEST);
            return null;
        }
    }
}
