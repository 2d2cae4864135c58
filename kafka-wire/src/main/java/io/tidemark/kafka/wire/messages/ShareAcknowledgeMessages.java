package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** ShareAcknowledge: accepts, releases, rejects or renews a queue's records. */
public final class ShareAcknowledgeMessages {
    public static final Api<Request, Response> API =
            new Codec<>(79, "ShareAcknowledge", 1, 2, 0, Request::read, Response::write);

    private ShareAcknowledgeMessages() {}

    /** It shares the epoch with ShareFetch; -1 closes the share session. */
    public record Request(
            @Nullable String groupId,
            @Nullable String memberId,
            int shareSessionEpoch,
            boolean isRenewAck,
            List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(
                    in.nullableString(),
                    in.nullableString(),
                    in.int32(),
                    in.since(2) && in.bool(),
                    in.structs(Topic::read));
        }
    }

    /** The partitions of one topic, here and in ShareFetch. */
    public record Topic(UUID topicId, List<Partition> partitions) {
        static Topic read(WireReader in) {
            return new Topic(in.uuid(), in.structs(Partition::read));
        }
    }

    /** The acknowledgements for one partition. */
    public record Partition(int partitionIndex, List<Batch> acknowledgementBatches) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.structs(Batch::read));
        }
    }

    /** One type for the whole range, or one for each offset. */
    public record Batch(long firstOffset, long lastOffset, List<Integer> acknowledgeTypes) {
        private static Batch read(WireReader in) {
            return new Batch(in.int64(), in.int64(), in.int8s());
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
            out.throttleTime().error(errorCode).nullableString(errorMessage);
            if (out.since(2)) {
                out.int32(acquisitionLockTimeoutMs);
            }
            out.structs(responses, TopicResult::write).structs(nodeEndpoints, NodeEndpoint::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(UUID topicId, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.uuid(topicId).structs(partitions, PartitionResult::write);
        }
    }

    /** The outcome of all of a partition's acknowledgements. */
    public record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            @Nullable String errorMessage,
            LeaderIdAndEpoch currentLeader) {
        private void write(WireWriter out) {
            out.int32(partitionIndex)
                    .error(errorCode)
                    .nullableString(errorMessage)
                    .struct(currentLeader, LeaderIdAndEpoch::write);
        }
    }
}
