package io.tidemark.server.grpc.data;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.PartOrder;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.api.mapping.TopicIdField;
import io.tidemark.server.grpc.BatchesResponse;
import io.tidemark.server.grpc.BatchesResponse.Part;
import io.tidemark.wire.v1.Divergence;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A consumer's fetch between values and messages. A malformed part is answered by itself and harms no other. */
final class FetchMapper {
    private FetchMapper() {}

    /**
     * @param request the entries that are well-formed
     * @param order of all entries, with the answers of those that are not
     */
    record Parsed(ConsumerFetch.Request request, PartOrder<Part<FetchPartitionResult>> order) {}

    static Parsed fromWire(FetchRequest wire, FetchApi api, Caller caller) {
        PartOrder<Part<FetchPartitionResult>> order = new PartOrder<>();
        List<ConsumerFetch.Entry> entries = new ArrayList<>(wire.getPartitionsCount());
        for (FetchPartition part : wire.getPartitionsList()) {
            PartError malformed = PartitionFields.malformed(
                    part.getTopic(), part.getPartition(), part.getTopicId(), wire.getIsolation());
            if (malformed != null) {
                order.completed(new Part<>(
                        refusal(part, api.refuse(caller, part.getTopic(), malformed)), ByteBuffer.allocate(0)));
            } else {
                order.accepted();
                entries.add(entry(part).inRack(wire.getRack(), !part.getNoRedirect()));
            }
        }
        return new Parsed(
                new ConsumerFetch.Request(
                        wire.getMaxWaitMs(),
                        wire.getMinBytes(),
                        wire.getMaxBytes(),
                        entries,
                        ReaderKind.NATIVE,
                        api.lease(),
                        PartitionFields.isolation(wire.getIsolation())),
                order);
    }

    static BatchesResponse toWire(long correlationId, int throttleMs, List<Part<FetchPartitionResult>> parts) {
        return new BatchesResponse(
                FetchResponse.newBuilder()
                        .setCorrelationId(correlationId)
                        .setThrottleMs(throttleMs)
                        .build(),
                FetchResponse.RESULTS_FIELD_NUMBER,
                FetchPartitionResult.BATCHES_FIELD_NUMBER,
                parts);
    }

    /** The first error of the answer, or NONE. */
    static ErrorCode firstError(List<Part<FetchPartitionResult>> parts) {
        for (Part<FetchPartitionResult> part : parts) {
            FetchPartitionResult result = part.fields();
            if (result.getError() != io.tidemark.wire.v1.ErrorCode.ERROR_CODE_NONE) {
                return ErrorCodes.fromWire(result.getError());
            }
        }
        return ErrorCode.NONE;
    }

    private static ConsumerFetch.Entry entry(FetchPartition part) {
        return new ConsumerFetch.Entry(
                new TopicPartition(part.getTopic(), part.getPartition()),
                part.getCurrentLeaderEpoch(),
                part.getFetchOffset(),
                part.getLastFetchedEpoch(),
                part.getMaxBytes(),
                TopicIdField.parse(part.getTopicId()));
    }

    private static FetchPartitionResult refusal(FetchPartition part, PartError refusal) {
        return FetchPartitionResult.newBuilder()
                .setTopic(part.getTopic())
                .setPartition(part.getPartition())
                .setError(ErrorCodes.toWire(refusal.error()))
                .setErrorMessage(refusal.message())
                .setHighWatermark(-1)
                .setLogStartOffset(-1)
                .build();
    }

    static Part<FetchPartitionResult> toWire(ConsumerFetch.Result result) {
        FetchPartitionResult.Builder wire = FetchPartitionResult.newBuilder()
                .setTopic(result.partition().topic())
                .setPartition(result.partition().partition())
                .setError(ErrorCodes.toWire(result.error()))
                .setErrorMessage(result.message())
                .setHighWatermark(result.highWatermark())
                .setLogStartOffset(result.logStartOffset());
        if (result.lastStableOffset() != result.highWatermark()) {
            wire.setLastStableOffset(result.lastStableOffset());
        }
        EpochEnd diverging = result.diverging();
        if (diverging != null) {
            wire.setDiverging(
                    Divergence.newBuilder().setEpoch(diverging.epoch()).setEndOffset(diverging.endOffset()));
        }
        if (result.preferredReplica() >= 0) {
            wire.setPreferredReplica(result.preferredReplica());
        }
        if (result.leader() >= 0) {
            wire.setLeader(Responses.leaderHint(result.leader(), result.leaderEpoch()));
        }
        return new Part<>(wire.build(), result.batches());
    }
}
