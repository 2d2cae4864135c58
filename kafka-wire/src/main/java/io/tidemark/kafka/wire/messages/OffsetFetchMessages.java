package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** OffsetFetch: the committed offsets of groups. */
public final class OffsetFetchMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    9, "OffsetFetch", 1, 10, 6, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    /** From this version on, topics have an id and an empty name. Before, the id is {@link Absent#TOPIC_ID}. */
    public static final int FIRST_VERSION_WITH_IDS = 10;

    private OffsetFetchMessages() {}

    /** Before version 8 there is exactly one group. */
    public record Request(List<Group> groups, boolean requireStable) {
        private static Request read(WireReader in) {
            return new Request(
                    in.since(8) ? in.structs(Group::read) : List.of(Group.read(in)), in.since(7) && in.bool());
        }

        private void write(WireWriter out) {
            if (out.since(8)) {
                out.structs(groups, Group::write);
            } else {
                out.only(groups).write(out);
            }
            if (out.since(7)) {
                out.bool(requireStable);
            }
        }
    }

    /** The topics are null for all that have offsets. Only a member of a KIP-848 group sends its id and epoch. */
    public record Group(
            String groupId,
            @Nullable String memberId,
            int memberEpoch,
            @Nullable List<Topic> topics) {
        private static Group read(WireReader in) {
            return new Group(
                    in.string(),
                    in.since(9) ? in.nullableString() : null,
                    in.since(9) ? in.int32() : -1,
                    in.since(2) ? in.nullableStructs(Topic::read) : in.structs(Topic::read));
        }

        private void write(WireWriter out) {
            out.string(groupId);
            if (out.since(9)) {
                out.nullableString(memberId).int32(memberEpoch);
            }
            out.nullableStructs(topics, Topic::write);
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, UUID topicId, List<Integer> partitionIndexes) {
        /** By name. */
        public Topic(String name, List<Integer> partitionIndexes) {
            this(name, Absent.TOPIC_ID, partitionIndexes);
        }

        private static Topic read(WireReader in) {
            boolean byId = in.since(FIRST_VERSION_WITH_IDS);
            return new Topic(byId ? "" : in.string(), byId ? in.uuid() : Absent.TOPIC_ID, in.array(WireReader::int32));
        }

        private void write(WireWriter out) {
            out.topic(name, topicId, FIRST_VERSION_WITH_IDS).int32s(partitionIndexes);
        }
    }

    /** One result for each group of the request. */
    public record Response(List<GroupResult> groups) {
        private void write(WireWriter out) {
            if (out.since(3)) {
                out.throttleTime();
            }
            if (out.since(8)) {
                out.structs(groups, GroupResult::write);
            } else {
                groups.getFirst().write(out);
            }
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(3);
            return new Response(in.since(8) ? in.structs(GroupResult::read) : List.of(GroupResult.read(in)));
        }
    }

    /** The offsets of one group. Before version 8, its id is read as empty. */
    public record GroupResult(String groupId, List<TopicResult> topics, KafkaError errorCode) {
        /** Repeats the error in each requested partition, because version 1 has no error code for the group. */
        public static GroupResult failed(Group group, KafkaError error) {
            List<Topic> topics = group.topics() == null ? List.of() : group.topics();
            return new GroupResult(
                    group.groupId(),
                    topics.stream()
                            .map(topic -> TopicResult.failed(topic, error))
                            .toList(),
                    error);
        }

        private void write(WireWriter out) {
            if (out.since(8)) {
                out.string(groupId);
            }
            out.structs(topics, TopicResult::write);
            if (out.since(2)) {
                out.error(errorCode);
            }
        }

        private static GroupResult read(WireReader in) {
            return new GroupResult(
                    in.since(8) ? in.string() : "",
                    in.structs(TopicResult::read),
                    in.since(2) ? in.error() : KafkaError.NONE);
        }
    }

    /** The offsets of one topic. */
    public record TopicResult(String name, UUID topicId, List<PartitionResult> partitions) {
        private static TopicResult failed(Topic topic, KafkaError error) {
            return new TopicResult(
                    topic.name(),
                    topic.topicId(),
                    topic.partitionIndexes().stream()
                            .map(index -> new PartitionResult(index, -1, -1, "", error))
                            .toList());
        }

        private void write(WireWriter out) {
            out.topic(name, topicId, FIRST_VERSION_WITH_IDS).structs(partitions, PartitionResult::write);
        }

        private static TopicResult read(WireReader in) {
            boolean byId = in.since(FIRST_VERSION_WITH_IDS);
            return new TopicResult(
                    byId ? "" : in.string(), byId ? in.uuid() : Absent.TOPIC_ID, in.structs(PartitionResult::read));
        }
    }

    /** The offset is -1 if none is committed. */
    public record PartitionResult(
            int partitionIndex,
            long committedOffset,
            int committedLeaderEpoch,
            @Nullable String metadata,
            KafkaError errorCode) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).int64(committedOffset);
            if (out.since(5)) {
                out.int32(committedLeaderEpoch);
            }
            out.nullableString(metadata).error(errorCode);
        }

        private static PartitionResult read(WireReader in) {
            return new PartitionResult(
                    in.int32(), in.int64(), in.since(5) ? in.int32() : -1, in.nullableString(), in.error());
        }
    }
}
