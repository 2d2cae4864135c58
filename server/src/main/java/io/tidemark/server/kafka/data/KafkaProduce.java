package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ProduceMessages.TopicResult;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.Codec;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.RequestedTopics;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves Produce. */
final class KafkaProduce {
    private static final int FIRST_VERSION_WITH_ZSTD = 7;
    private static final int FIRST_VERSION_WITH_ABORTABLE = 11;
    private static final int FIRST_VERSION_OF_V2 = 12;
    private static final int CODEC_MASK = 0x07;

    private final BrokerApi api;

    KafkaProduce(BrokerApi api) {
        this.api = api;
    }

    void produce(ProduceMessages.Request request, Exchange<ProduceMessages.Response> exchange) {
        int version = exchange.version();
        boolean canAbort = request.transactionalId() != null && version >= FIRST_VERSION_WITH_ABORTABLE;
        Leaders leaders = new Leaders(api.metadata(), exchange.caller());
        Parts<Produce.Result, PartitionResult> parts = new Parts<>();
        List<Produce.Part> accepted = new ArrayList<>();
        RequestedTopics requested = resolve(request, exchange);
        for (ProduceMessages.Topic entry : request.topicData()) {
            parts.startTopic(entry.name(), entry.topicId());
            RequestedTopics.Topic topic = requested.get(entry.name(), entry.topicId());
            for (ProduceMessages.Partition data : entry.partitionData()) {
                TopicPartition partition = topic.partition(data.index()).orElse(null);
                ByteBuffer batches = Objects.requireNonNullElseGet(data.records(), () -> ByteBuffer.allocate(0));
                PartitionResult refusal = refusal(request, data.index(), batches, version);
                if (refusal != null) {
                    parts.refuse(ErrorCode.INVALID_REQUEST, refusal);
                } else if (topic.error() != KafkaError.NONE) {
                    refuseById(exchange.caller(), topic, data.index(), batches, parts);
                } else if (partition == null) {
                    parts.refuse(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            failed(
                                    data.index(),
                                    KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                                    "the topic name is empty or the partition is negative"));
                } else {
                    accepted.add(new Produce.Part(partition, -1, batches, topic.id()));
                    parts.accept(result -> convert(result, leaders, version, canAbort));
                }
            }
        }
        Produce.Request converted = convert(request, accepted, version);
        Acks acks = converted.acks();
        // The callback must not refer to the request, whose buffers are released while it waits.
        exchange.cancelOnClose(api.produce().produce(exchange.caller(), converted, results -> {
            List<TopicResult> topics = parts.merge(results, TopicResult::new);
            if (acks == Acks.NONE) {
                endWithoutResponse(topics, exchange);
            } else {
                exchange.respond(
                        new ProduceMessages.Response(topics, leaders.endpoints()),
                        parts.outcome(results, Produce.Result::error));
            }
        }));
    }

    private RequestedTopics resolve(ProduceMessages.Request request, Exchange<?> exchange) {
        return exchange.version() >= ProduceMessages.FIRST_VERSION_WITH_IDS
                ? RequestedTopics.byId(
                        api.metadata(), exchange.caller(), request.topicData(), ProduceMessages.Topic::topicId)
                : RequestedTopics.BY_NAME;
    }

    private void refuseById(
            Caller caller,
            RequestedTopics.Topic topic,
            int index,
            ByteBuffer batches,
            Parts<?, PartitionResult> parts) {
        if (topic.error() == KafkaError.UNKNOWN_TOPIC_ID) {
            api.produce().onUnknownTopicId(caller, Objects.requireNonNull(topic.id()), index, batches);
            parts.refuse(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    failed(index, topic.error(), "this broker knows no topic with that id"));
        } else {
            parts.refuse(
                    ErrorCode.AUTHORIZATION_FAILED,
                    failed(index, topic.error(), "the principal may not describe the topic with that id"));
        }
    }

    private static Produce.Request convert(ProduceMessages.Request request, List<Produce.Part> parts, int version) {
        Acks acks = switch (request.acks()) {
            case 0 -> Acks.NONE;
            case 1 -> Acks.LEADER;
            default -> Acks.ALL;
        };
        String id = request.transactionalId();
        Produce.Transaction transaction = id == null || id.isEmpty()
                ? null
                : new Produce.Transaction(id, version >= FIRST_VERSION_OF_V2 ? TxnProtocol.V2 : TxnProtocol.V1);
        return new Produce.Request(acks, Math.max(0, request.timeoutMs()), parts, Produce.Origin.KAFKA, transaction);
    }

    /** What Kafka's protocol forbids, whatever the topic. */
    private static @Nullable PartitionResult refusal(
            ProduceMessages.Request request, int index, ByteBuffer batches, int version) {
        if (request.acks() < -1 || request.acks() > 1) {
            return failed(index, KafkaError.INVALID_REQUIRED_ACKS, "acks must be -1, 0 or 1, not " + request.acks());
        }
        return version < FIRST_VERSION_WITH_ZSTD && isZstd(batches)
                ? failed(index, KafkaError.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs version 7 of Produce")
                : null;
    }

    /** Looks at bytes that nobody has validated yet. */
    private static boolean isZstd(ByteBuffer batches) {
        int start = batches.position();
        return batches.remaining() >= RecordBatch.HEADER_BYTES
                && batches.get(start + RecordBatch.MAGIC_AT) == RecordBatch.MAGIC
                && (batches.getShort(start + RecordBatch.ATTRIBUTES_AT) & CODEC_MASK) == Codec.ZSTD.id();
    }

    private static PartitionResult convert(Produce.Result result, Leaders leaders, int version, boolean canAbort) {
        TopicPartition partition = result.partition();
        KafkaError error = canAbort && result.error() == ErrorCode.INVALID_TXN_STATE
                ? KafkaError.TRANSACTION_ABORTABLE
                : DataErrors.ofProduce(leaders.refine(partition, result.error()), result.mayBeWritten(), version);
        if (error == KafkaError.NONE) {
            return new PartitionResult(
                    partition.partition(),
                    error,
                    result.baseOffset(),
                    result.logAppendTimeMs(),
                    result.logStartOffset(),
                    List.of(),
                    null,
                    null);
        }
        // From the log start a producer learns that its records were deleted, not lost, and that it may start again.
        long logStartOffset = error == KafkaError.UNKNOWN_PRODUCER_ID ? result.logStartOffset() : -1;
        return new PartitionResult(
                partition.partition(),
                error,
                -1,
                -1,
                logStartOffset,
                result.recordErrors().stream()
                        .map(each -> new ProduceMessages.RecordError(each.index(), each.message()))
                        .toList(),
                Responses.brief(result.message()),
                leaders.hint(partition, error));
    }

    private static PartitionResult failed(int index, KafkaError error, String message) {
        return new PartitionResult(index, error, -1, -1, -1, List.of(), message, null);
    }

    /** With acks=0, only a closed connection makes the producer refresh its metadata. */
    private static void endWithoutResponse(List<TopicResult> topics, Exchange<?> exchange) {
        for (TopicResult topic : topics) {
            for (PartitionResult partition : topic.partitionResponses()) {
                if (partition.errorCode() != KafkaError.NONE) {
                    String which = topic.topicId().equals(Absent.TOPIC_ID)
                            ? Responses.brief(topic.name())
                            : "topic id " + TopicId.of(topic.topicId());
                    exchange.close("a Produce with acks=0 failed with " + partition.errorCode() + " for "
                            + which + "-" + partition.index() + ": "
                            + partition.errorMessage());
                    return;
                }
            }
        }
        exchange.respondNothing();
    }
}
