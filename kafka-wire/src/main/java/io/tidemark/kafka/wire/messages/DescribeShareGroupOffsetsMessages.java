package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** DescribeShareGroupOffsets: the first unfinished offsets of queues, and their lag. */
public final class DescribeShareGroupOffsetsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    90, "DescribeShareGroupOffsets", 0, 1, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeShareGroupOffsetsMessages() {}

    /** The groups to describe. */
    public record Request(List<Group> groups) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Group::read));
        }

        private void write(WireWriter out) {
            out.structs(groups, Group::write);
        }
    }

    /** Null topics ask for all that the group has. */
    public record Group(String groupId, @Nullable List<Topic> topics) {
        private static Group read(WireReader in) {
            return new Group(in.string(), in.nullableStructs(Topic::read));
        }

        private void write(WireWriter out) {
            out.string(groupId).nullableStructs(topics, Topic::write);
        }
    }

    /** The partitions of one topic. */
    public record Topic(String topicName, List<Integer> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }

        private void write(WireWriter out) {
            out.string(topicName).int32s(partitions);
        }
    }

    /** One result for each group of the request. */
    public record Response(List<GroupResult> groups) {
        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(GroupResult::read));
        }

        private void write(WireWriter out) {
            out.throttleTime().structs(groups, GroupResult::write);
        }
    }

    /** The results for one group. */
    public record GroupResult(
            String groupId,
            List<TopicResult> topics,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        private static GroupResult read(WireReader in) {
            return new GroupResult(in.string(), in.structs(TopicResult::read), in.error(), in.nullableString());
        }

        private void write(WireWriter out) {
            out.string(groupId)
                    .structs(topics, TopicResult::write)
                    .error(errorCode)
                    .nullableString(errorMessage);
        }
    }

    /** The results for one topic. */
    public record TopicResult(String topicName, UUID topicId, List<PartitionResult> partitions) {
        private static TopicResult read(WireReader in) {
            return new TopicResult(in.string(), in.uuid(), in.structs(PartitionResult::read));
        }

        private void write(WireWriter out) {
            out.string(topicName).uuid(topicId).structs(partitions, PartitionResult::write);
        }
    }

    /** An offset or a lag that is unknown is -1. */
    public record PartitionResult(
            int partitionIndex,
            long startOffset,
            int leaderEpoch,
            long lag,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        private static PartitionResult read(WireReader in) {
            return new PartitionResult(
                    in.int32(), in.int64(), in.int32(), in.since(1) ? in.int64() : -1, in.error(), in.nullableString());
        }

        private void write(WireWriter out) {
            out.int32(partitionIndex).int64(startOffset).int32(leaderEpoch);
            if (out.since(1)) {
                out.int64(lag);
            }
            out.error(errorCode).nullableString(errorMessage);
        }
    }
}
