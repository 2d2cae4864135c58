package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** ListOffsets: finds offsets by position or time. */
public final class ListOffsetsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(2, "ListOffsets", 1, 11, 6, Request::read, Response::write);

    private ListOffsetsMessages() {}

    /**
     * The offsets to find.
     *
     * @param timeoutMs how long to wait for tiered storage; 0 leaves it to the broker
     */
    public record Request(int replicaId, int isolationLevel, List<Topic> topics, int timeoutMs) {
        private static Request read(WireReader in) {
            return new Request(
                    in.int32(), in.since(2) ? in.int8() : 0, in.structs(Topic::read), in.since(10) ? in.int32() : 0);
        }
    }

    /** The queries for one topic. */
    public record Topic(String name, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }
    }

    /**
     * One query: a time, or -1 for the end, -2 for the start, -3 for the largest timestamp, -4 for the local start, -5 for the last tiered
     * offset and -6 for the next one to upload.
     */
    public record Partition(int partitionIndex, int currentLeaderEpoch, long timestamp) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.since(4) ? in.int32() : -1, in.int64());
        }
    }

    /** The results by topic. */
    public record Response(List<TopicResult> topics) {
        private void write(WireWriter out) {
            if (out.since(2)) {
                out.throttleTime();
            }
            out.structs(topics, TopicResult::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }
    }

    /** The offset that was found, or -1. */
    public record PartitionResult(
            int partitionIndex, KafkaError errorCode, long timestamp, long offset, int leaderEpoch) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).error(errorCode).int64(timestamp).int64(offset);
            if (out.since(4)) {
                out.int32(leaderEpoch);
            }
        }
    }
}
