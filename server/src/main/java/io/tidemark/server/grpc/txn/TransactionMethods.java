package io.tidemark.server.grpc.txn;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.Response;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.produce.MarkerHandler;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TransactionApi;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.api.mapping.TxnMapper;
import io.tidemark.server.grpc.UnaryService;
import io.tidemark.server.grpc.group.GroupRequestMapper;
import io.tidemark.server.grpc.group.GroupResponseMapper;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.wire.v1.AbortHangingTransactionRequest;
import io.tidemark.wire.v1.AbortHangingTransactionResponse;
import io.tidemark.wire.v1.AbortTransactionRequest;
import io.tidemark.wire.v1.CommitOffsetsResponse;
import io.tidemark.wire.v1.CommitTransactionOffsetsRequest;
import io.tidemark.wire.v1.DescribeProducersRequest;
import io.tidemark.wire.v1.DescribeProducersResponse;
import io.tidemark.wire.v1.DescribeTransactionRequest;
import io.tidemark.wire.v1.DescribeTransactionResponse;
import io.tidemark.wire.v1.EndTransactionRequest;
import io.tidemark.wire.v1.FindTransactionCoordinatorRequest;
import io.tidemark.wire.v1.InitTransactionsRequest;
import io.tidemark.wire.v1.ListTransactionsRequest;
import io.tidemark.wire.v1.ListTransactionsResponse;
import io.tidemark.wire.v1.Transaction;
import io.tidemark.wire.v1.TransactionProducer;
import io.tidemark.wire.v1.TransactionProducerResponse;
import io.tidemark.wire.v1.TransactionServiceGrpc;
import io.tidemark.wire.v1.TransactionState;
import java.util.Optional;
import java.util.function.Consumer;

/** The methods of TransactionService over {@link TransactionApi}, without a transport, so that the simulator runs them too. Thread-safe. */
public final class TransactionMethods implements UnaryService.Methods {
    private final TransactionApi api;
    private final GroupApi groups;
    private final MetadataApi metadata;

    public TransactionMethods(TransactionApi api, GroupApi groups, MetadataApi metadata) {
        this.api = api;
        this.groups = groups;
        this.metadata = metadata;
    }

    @Override
    public ServiceDescriptor descriptor() {
        return TransactionServiceGrpc.getServiceDescriptor();
    }

    @Override
    @SuppressWarnings("unchecked") // each request type belongs to one method, and is mapped to that method's response
    public <Q, A extends Message> Cancellable call(
            Caller caller, String host, MethodDescriptor<Q, A> method, Q request, Consumer<A> callback) {
        Consumer<Failed> fail = failed ->
                callback.accept(AdminMapper.refusal(method, failed.error(), Responses.brief(failed.message())));
        Runnable call;
        try {
            call = parse(caller, request, fail, response -> callback.accept((A) response));
        } catch (IllegalArgumentException e) {
            call = () -> fail.accept(new Failed(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
        }
        call.run();
        return () -> {};
    }

    /** Returns the call that the request stands for; throws {@link IllegalArgumentException} if it is malformed. */
    private Runnable parse(Caller caller, Object request, Consumer<Failed> fail, Consumer<Message> succeed) {
        Consumer<TxnResponse> respond = response -> {
            if (response instanceof Failed failed) {
                fail.accept(failed);
            } else {
                succeed.accept(toWire(caller, response));
            }
        };
        if (request instanceof FindTransactionCoordinatorRequest find) {
            return () -> api.find(caller, find.getTransactionalId(), respond);
        } else if (request instanceof ListTransactionsRequest) {
            return () -> api.list(caller, (response, hidesOpen) -> {
                if (response instanceof TxnResponse.Listed listed) {
                    succeed.accept(toWire(listed, hidesOpen));
                } else {
                    respond.accept(response);
                }
            });
        } else if (request instanceof CommitTransactionOffsetsRequest wire) {
            var transaction = new Produce.Transaction(wire.getTransactionalId(), TxnProtocol.V2);
            ProducerIdAndEpoch producer = producer(wire.hasProducer(), wire.getProducer());
            CommitOffsets commit = GroupRequestMapper.commit(groups.newToken(), wire.getCommit());
            return () -> api.commitOffsets(
                    caller, transaction, producer, commit, fail, response -> succeed.accept(toWire(response)));
        } else if (request instanceof DescribeProducersRequest describe) {
            TopicPartition partition = AdminMapper.fromWire(describe.getPartition());
            return () -> succeed.accept(toWire(caller, partition, api.producers(caller, partition, false)));
        } else if (request instanceof AbortHangingTransactionRequest abort) {
            TopicPartition partition = AdminMapper.fromWire(abort.getPartition());
            return () -> api.abortOpenAt(
                    caller,
                    partition,
                    abort.getFirstOffset(),
                    error -> succeed.accept(withError(
                            AbortHangingTransactionResponse.getDefaultInstance(),
                            error,
                            partition,
                            caller.objection(Access.toCluster(Access.Operation.ALTER)))));
        }
        TxnRequest parsed = fromWire(request);
        return () -> api.call(caller, parsed, respond);
    }

    private static TxnRequest fromWire(Object request) {
        return switch (request) {
            case InitTransactionsRequest init ->
                new TxnRequest.Init(
                        init.getTransactionalId(),
                        init.getTimeoutMs(),
                        init.hasCurrent() ? TxnMapper.fromWire(init.getCurrent()) : null);
            case EndTransactionRequest end ->
                new TxnRequest.End(
                        end.getTransactionalId(),
                        producer(end.hasProducer(), end.getProducer()),
                        end.getCommit(),
                        TxnProtocol.V2);
            case AbortTransactionRequest abort ->
                new TxnRequest.Abort(abort.getTransactionalId(), abort.getValidateOnly());
            default -> new TxnRequest.Describe(((DescribeTransactionRequest) request).getTransactionalId());
        };
    }

    /** An absent message would read as producer 0 in epoch 0, which exists. */
    private static ProducerIdAndEpoch producer(boolean isPresent, TransactionProducer wire) {
        if (!isPresent) {
            throw new IllegalArgumentException("the request needs the producer's id and epoch");
        }
        return TxnMapper.fromWire(wire);
    }

    private Message toWire(Caller caller, TxnResponse response) {
        if (response instanceof TxnResponse.Located located) {
            return GroupResponseMapper.located(metadata, caller, located.brokerId());
        } else if (response instanceof TxnResponse.Granted granted) {
            return TransactionProducerResponse.newBuilder()
                    .setProducer(TxnMapper.toWire(granted.producer()))
                    .build();
        }
        return DescribeTransactionResponse.newBuilder()
                .setTransaction(toWire(((TxnResponse.Described) response).transaction()))
                .build();
    }

    private static ListTransactionsResponse toWire(TxnResponse.Listed listed, boolean hidesOpen) {
        ListTransactionsResponse.Builder wire =
                ListTransactionsResponse.newBuilder().setHidesOpenTransactions(hidesOpen);
        listed.transactions().forEach(each -> wire.addTransactions(toWire(each)));
        return wire.build();
    }

    private static Transaction toWire(TxnDescription transaction) {
        Transaction.Builder wire = Transaction.newBuilder()
                .setTransactionalId(transaction.transactionalId())
                .setState(TransactionState.valueOf(
                        "TRANSACTION_STATE_" + transaction.state().name()))
                .setProducer(TxnMapper.toWire(transaction.producer()))
                .setTimeoutMs(transaction.timeoutMs())
                .setStartTimeMs(transaction.startTimeMs());
        transaction.partitions().forEach(each -> wire.addPartitions(AdminMapper.toWire(each)));
        return wire.build();
    }

    private static CommitOffsetsResponse toWire(Response response) {
        return response instanceof Response.Failed failed
                ? Responses.withError(
                        CommitOffsetsResponse.getDefaultInstance(),
                        GroupResponseMapper.error(failed.error()),
                        failed.message())
                : CommitOffsetsResponse.newBuilder()
                        .addAllResults(GroupResponseMapper.results((Response.PartitionResults) response))
                        .build();
    }

    private static DescribeProducersResponse toWire(
            Caller caller, TopicPartition partition, MarkerHandler.Producers found) {
        DescribeProducersResponse.Builder wire = DescribeProducersResponse.newBuilder();
        found.producers()
                .forEach(each -> wire.addProducersBuilder()
                        .setProducer(TxnMapper.toWire(each.producer()))
                        .setLastSequence(each.lastSequence())
                        .setLastTimestampMs(each.lastTimestampMs())
                        .setCoordinatorEpoch(each.coordinatorEpoch())
                        .setOpenTransactionFirstOffset(each.openTxnFirstOffset()));
        return withError(
                wire.build(),
                found.error(),
                partition,
                caller.objection(Access.toTopic(Access.Operation.READ, partition.topic())));
    }

    private static <A extends Message> A withError(
            A response, ErrorCode error, TopicPartition partition, Optional<String> denial) {
        String message = switch (error) {
            case NONE -> "";
            case AUTHORIZATION_FAILED -> denial.orElse("the ACLs did not allow the call");
            case INVALID_TXN_STATE -> "no open transaction begins at that offset of " + partition;
            case POLICY_VIOLATION -> partition + " is a mirror: its transactions end at the source, or by a failover";
            case NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION -> "this broker does not lead " + partition;
            default -> error + " for " + partition;
        };
        return Responses.withError(response, error, message);
    }
}
