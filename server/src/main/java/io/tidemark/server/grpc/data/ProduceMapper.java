package io.tidemark.server.grpc.data;

import io.tidemark.mapping.Received;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.PartOrder;
import io.tidemark.server.api.ProduceApi;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.api.mapping.TopicIdField;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.PartitionProduceResult;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A produce between values and messages. A malformed part is answered by itself and harms no other. */
final class ProduceMapper {
    private ProduceMapper() {}

    /**
     * @param request the parts that are well-formed
     * @param order of all parts, with the answers of those that are not
     */
    record Parsed(Produce.Request request, PartOrder<PartitionProduceResult> order) {}

    /** The parts' batches are valid until {@code received} is closed. */
    static Parsed fromWire(Received<ProduceRequest> received, ProduceApi api, Caller caller) {
        ProduceRequest wire = received.message();
        Acks acks = acks(wire);
        PartOrder<PartitionProduceResult> order = new PartOrder<>();
        List<Produce.Part> parts = new ArrayList<>(wire.getPartitionsCount());
        for (int i = 0; i < wire.getPartitionsCount(); i++) {
            PartitionProduce part = wire.getPartitions(i);
            PartError malformed = malformed(acks, part);
            if (malformed != null) {
                order.completed(refusal(part, api.refuse(caller, part.getTopic(), malformed)));
            } else {
                order.accepted();
                parts.add(new Produce.Part(
                        new TopicPartition(part.getTopic(), part.getPartition()),
                        part.getLeaderEpoch(),
                        received.batches(i),
                        TopicIdField.parse(part.getTopicId()),
                        part.getNeverWritten()));
            }
        }
        String id = wire.getTransactionalId();
        return new Parsed(
                new Produce.Request(
                        acks == null ? Acks.NONE : acks,
                        wire.getTimeoutMs(),
                        parts,
                        Produce.Origin.NATIVE,
                        id.isEmpty() ? null : new Produce.Transaction(id, TxnProtocol.V2)),
                order);
    }

    static ProduceResponse toWire(
            long correlationId, int throttleMs, PartOrder<PartitionProduceResult> order, List<Produce.Result> results) {
        return ProduceResponse.newBuilder()
                .setCorrelationId(correlationId)
                .setThrottleMs(throttleMs)
                .addAllResults(order.merge(results, ProduceMapper::toWire))
                .build();
    }

    /** The first error of the answer, or NONE. */
    static ErrorCode firstError(ProduceResponse response) {
        for (PartitionProduceResult result : response.getResultsList()) {
            if (result.getError() != io.tidemark.wire.v1.ErrorCode.ERROR_CODE_NONE) {
                return ErrorCodes.fromWire(result.getError());
            }
        }
        return ErrorCode.NONE;
    }

    private static @Nullable PartError malformed(@Nullable Acks acks, PartitionProduce part) {
        return acks == null
                ? new PartError(ErrorCode.INVALID_REQUIRED_ACKS, "acks must be NONE, LEADER or ALL")
                : PartitionFields.malformed(part.getTopic(), part.getPartition(), part.getTopicId());
    }

    private static @Nullable Acks acks(ProduceRequest wire) {
        return switch (wire.getAcks()) {
            case ACKS_NONE -> Acks.NONE;
            case ACKS_LEADER -> Acks.LEADER;
            case ACKS_ALL -> Acks.ALL;
            case ACKS_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    private static PartitionProduceResult refusal(PartitionProduce part, PartError refusal) {
        return PartitionProduceResult.newBuilder()
                .setTopic(part.getTopic())
                .setPartition(part.getPartition())
                .setError(ErrorCodes.toWire(refusal.error()))
                .setErrorMessage(refusal.message())
                .setBaseOffset(-1)
                .setLogStartOffset(-1)
                .build();
    }

    private static PartitionProduceResult toWire(Produce.Result result) {
        PartitionProduceResult.Builder wire = PartitionProduceResult.newBuilder()
                .setTopic(result.partition().topic())
                .setPartition(result.partition().partition())
                .setError(ErrorCodes.toWire(result.error()))
                .setErrorMessage(result.message())
                .setBaseOffset(result.baseOffset())
                .setLogStartOffset(result.logStartOffset());
        if (result.leader() >= 0) {
            wire.setLeader(Responses.leaderHint(result.leader(), result.leaderEpoch()));
        }
        return wire.build();
    }
}
