package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** OffsetCommit: stores a group's offsets. */
public final class OffsetCommitMessages {
    public static final Api<Request, Response> API =
            new Codec<>(8, "OffsetCommit", 2, 9, 8, Request::read, Response::write);

    private OffsetCommitMessages() {}

    /** The generation is -1 for a client that is not a member. Only versions 2 to 4 have a retention time; else it is -1. */
    public record Request(
            String groupId,
            int generationIdOrMemberEpoch,
            String memberId,
            @Nullable String groupInstanceId,
            long retentionTimeMs,
            List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(
                    in.string(),
                    in.int32(),
                    in.string(),
                    in.since(7) ? in.nullableString() : null,
                    in.since(5) ? -1 : in.int64(),
                    in.structs(Topic::read));
        }
    }

    /** The offsets of one topic. */
    public record Topic(String name, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }
    }

    /** The offset of the next record to read. */
    public record Partition(
            int partitionIndex,
            long committedOffset,
            int committedLeaderEpoch,
            @Nullable String committedMetadata) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.int64(), in.since(6) ? in.int32() : -1, in.nullableString());
        }
    }

    /** A result for each partition of the request. */
    public record Response(List<TopicResult> topics) {
        private void write(WireWriter out) {
            if (out.since(3)) {
                out.noThrottle();
            }
            out.structs(topics, TopicResult::write);
        }
    }

    /** The results of one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }
    }

    /** The result of one partition. */
    public record PartitionResult(int partitionIndex, KafkaError errorCode) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).error(errorCode);
        }
    }
}
