package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** OffsetCommit: stores a group's offsets. */
public final class OffsetCommitMessages {
    public static final Api<Request, Response> API =
            new Codec<>(8, "OffsetCommit", 2, 10, 8, Request::read, Response::write);

    /** From this version on, topics have an id and an empty name. Before, the id is {@link Absent#TOPIC_ID}. */
    public static final int FIRST_VERSION_WITH_IDS = 10;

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
    public record Topic(String name, UUID topicId, List<Partition> partitions) {
        /** By name. */
        public Topic(String name, List<Partition> partitions) {
            this(name, Absent.TOPIC_ID, partitions);
        }

        private static Topic read(WireReader in) {
            boolean byId = in.since(FIRST_VERSION_WITH_IDS);
            return new Topic(byId ? "" : in.string(), byId ? in.uuid() : Absent.TOPIC_ID, in.structs(Partition::read));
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
                out.throttleTime();
            }
            out.structs(topics, (topic, fields) -> topic.write(fields, FIRST_VERSION_WITH_IDS));
        }
    }

    /** The results of one topic. */
    public record TopicResult(String name, UUID topicId, List<PartitionResult> partitions) {
        void write(WireWriter out, int firstVersionWithIds) {
            out.topic(name, topicId, firstVersionWithIds).structs(partitions, PartitionResult::write);
        }
    }

    /** The result of one partition. */
    public record PartitionResult(int partitionIndex, KafkaError errorCode) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).error(errorCode);
        }
    }
}
