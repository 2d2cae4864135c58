package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** OffsetDelete: deletes committed offsets of a group. */
public final class OffsetDeleteMessages {
    public static final Api<Request, Response> API =
            new Codec<>(47, "OffsetDelete", 0, 0, Codec.NEVER_FLEXIBLE, Request::read, Response::write);

    private OffsetDeleteMessages() {}

    /** The partitions whose offsets are to be deleted. */
    public record Request(String groupId, List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.structs(Topic::read));
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }
    }

    /** One partition. */
    public record Partition(int partitionIndex) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32());
        }
    }

    /** An error of the group, or a result for each partition of the request. */
    public record Response(KafkaError errorCode, List<TopicResult> topics) {
        private void write(WireWriter out) {
            out.error(errorCode).throttleTime().structs(topics, TopicResult::write);
        }
    }

    /** The results of one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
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
