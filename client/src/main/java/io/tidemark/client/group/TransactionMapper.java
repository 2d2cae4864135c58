package io.tidemark.client.group;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.CommitTransactionOffsetsRequest;
import io.tidemark.wire.v1.EndTransactionRequest;
import io.tidemark.wire.v1.FindTransactionCoordinatorRequest;
import io.tidemark.wire.v1.InitTransactionsRequest;
import io.tidemark.wire.v1.TransactionProducer;
import io.tidemark.wire.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.util.SortedMap;

/** Builds the requests of a transactional producer for {@link GroupCalls}, and reads their responses. */
public final class TransactionMapper {
    private TransactionMapper() {}

    /** Gives the coordinator's broker id. */
    static AdminRequest<?, ?, Integer> findCoordinator(String id) {
        return new AdminRequest<>(
                TransactionServiceGrpc.getFindTransactionCoordinatorMethod(),
                FindTransactionCoordinatorRequest.newBuilder()
                        .setTransactionalId(id)
                        .build(),
                response -> response.getCoordinator().getId());
    }

    /** Gives the id and epoch of the first transaction. */
    public static AdminRequest<?, ?, ProducerIdAndEpoch> init(String id, Duration timeout) {
        return new AdminRequest<>(
                TransactionServiceGrpc.getInitTransactionsMethod(),
                InitTransactionsRequest.newBuilder()
                        .setTransactionalId(id)
                        .setTimeoutMs((int) timeout.toMillis())
                        .build(),
                response -> fromWire(response.getProducer()));
    }

    /** Gives the id and epoch of the next transaction. */
    public static AdminRequest<?, ?, ProducerIdAndEpoch> end(String id, ProducerIdAndEpoch producer, boolean commit) {
        return new AdminRequest<>(
                TransactionServiceGrpc.getEndTransactionMethod(),
                EndTransactionRequest.newBuilder()
                        .setTransactionalId(id)
                        .setProducer(toWire(producer))
                        .setCommit(commit)
                        .build(),
                response -> fromWire(response.getProducer()));
    }

    /** For the group's coordinator. Gives the outcome for each partition; one that the response omits has failed. */
    public static AdminRequest<?, ?, SortedMap<TopicPartition, ErrorCode>> commitOffsets(
            String id,
            ProducerIdAndEpoch producer,
            GroupMembership member,
            SortedMap<TopicPartition, CommittedOffset> offsets) {
        return new AdminRequest<>(
                TransactionServiceGrpc.getCommitTransactionOffsetsMethod(),
                CommitTransactionOffsetsRequest.newBuilder()
                        .setTransactionalId(id)
                        .setProducer(toWire(producer))
                        .setCommit(GroupMapper.commitRequest(member, offsets))
                        .build(),
                response -> {
                    SortedMap<TopicPartition, ErrorCode> results = GroupMapper.results(response.getResultsList());
                    offsets.keySet().forEach(each -> results.putIfAbsent(each, ErrorCode.UNKNOWN_SERVER_ERROR));
                    return results;
                });
    }

    private static TransactionProducer toWire(ProducerIdAndEpoch producer) {
        return TransactionProducer.newBuilder()
                .setId(producer.id())
                .setEpoch(producer.epoch())
                .build();
    }

    /** The producer of a response. */
    public static ProducerIdAndEpoch fromWire(TransactionProducer producer) {
        return new ProducerIdAndEpoch(producer.getId(), (short) producer.getEpoch());
    }
}
