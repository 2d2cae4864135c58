package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Topic;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** ShareFetch: acknowledges a queue's records, and acquires more. */
public final class ShareFetchMessages {
    public static final Api<Request, Response> API =
            new Codec<>(78, "ShareFetch", 1, 2, 0, Request::read, Response::write);

    private ShareFetchMessages() {}

    /** The epoch is 0 to open a share session and -1 to close it. In acquire mode 1 {@code maxRecords} is exact. */
    public record Request(
            @Nullable String groupId,
            @Nullable String memberId,
            int shareSessionEpoch,
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            int maxRecords,
            int batchSize,
            int shareAcquireMode,
            boolean isRenewAck,
            List<Topic> topics,
            List<ForgottenTopic> forgottenTopicsData) {
        private static Request read(WireReader in) {
            return new Request(
                    in.nullableString(),
                    in.nullableString(),
                    in.int32(),
                    in.int32(),
                    in.int32(),
                    in.int32(),
                    in.int32(),
                    in.int32(),
                    in.since(2) ? in.int8() : 0,
                    in.since(2) && in.bool(),
                    in.structs(Topic::read),
                    in.structs(ForgottenTopic::read));
        }
    }

    /** Partitions that leave the share session. */
    public record ForgottenTopic(UUID topicId, List<Integer> partitions) {
        private static ForgottenTopic read(WireReader in) {
            return new ForgottenTopic(in.uuid(), in.array(WireReader::int32));
        }
    }

    /** The endpoints are those of the leaders that the partitions name. */
    public record Response(
            KafkaError errorCode,
            @Nullable String errorMessage,
            int acquisitionLockTimeoutMs,
            List<TopicResult> responses,
            List<NodeEndpoint> nodeEndpoints) {
        private void write(WireWriter out) {
            out.throttleTime()
                    .error(errorCode)
                    .nullableString(errorMessage)
                    .int32(acquisitionLockTimeoutMs)
                    .structs(responses, TopicResult::write)
                    .structs(nodeEndpoints, NodeEndpoint::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(UUID topicId, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.uuid(topicId).structs(partitions, PartitionResult::write);
        }
    }

    /** {@code records} is not copied. It has whole batches, of which the member holds only the acquired records. */
    public record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            @Nullable String errorMessage,
            KafkaError acknowledgeErrorCode,
            @Nullable String acknowledgeErrorMessage,
            LeaderIdAndEpoch currentLeader,
            ByteBuffer records,
            List<AcquiredRecords> acquiredRecords) {
        private void write(WireWriter out) {
            out.int32(partitionIndex)
                    .error(errorCode)
                    .nullableString(errorMessage)
                    .error(acknowledgeErrorCode)
                    .nullableString(acknowledgeErrorMessage)
                    .struct(currentLeader, LeaderIdAndEpoch::write)
                    .records(records)
                    .structs(acquiredRecords, AcquiredRecords::write);
        }
    }

    /** Both offsets are included, and the count includes this delivery. */
    public record AcquiredRecords(long firstOffset, long lastOffset, int deliveryCount) {
        private void write(WireWriter out) {
            out.int64(firstOffset).int64(lastOffset).int16(deliveryCount);
        }
    }
}
