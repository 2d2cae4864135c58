package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** AlterShareGroupOffsets: sets where a queue without members continues. */
public final class AlterShareGroupOffsetsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(91, "AlterShareGroupOffsets", 0, 0, 0, Request::read, Response::write);

    private AlterShareGroupOffsetsMessages() {}

    /** The new offsets of one group. */
    public record Request(String groupId, List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.structs(Topic::read));
        }
    }

    /** The partitions of one topic. */
    public record Topic(String topicName, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }
    }

    /** The next offset to deliver. */
    public record Partition(int partitionIndex, long startOffset) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.int64());
        }
    }

    /** It has no topics if the whole request has failed. */
    public record Response(KafkaError errorCode, @Nullable String errorMessage, List<TopicResult> responses) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage).structs(responses, TopicResult::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(String topicName, UUID topicId, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(topicName).uuid(topicId).structs(partitions, PartitionResult::write);
        }
    }

    /** The outcome for one partition. */
    public record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).error(errorCode).nullableString(errorMessage);
        }
    }
}
