package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** ListOffsets: finds offsets by position or time. */
public final class ListOffsetsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    2, "ListOffsets", 1, 11, 6, Request::read, Response::write)
            .withClient(Request::write, Response::read);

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

        private void write(WireWriter out) {
            out.int32(replicaId);
            if (out.since(2)) {
                out.int8(isolationLevel);
            }
            out.structs(topics, Topic::write);
            if (out.since(10)) {
                out.int32(timeoutMs);
            }
        }
    }

    /** The queries for one topic. */
    public record Topic(String name, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }

        private void write(WireWriter out) {
            out.string(name).structs(partitions, Partition::write);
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

        private void write(WireWriter out) {
            out.int32(partitionIndex);
            if (out.since(4)) {
                out.int32(currentLeaderEpoch);
            }
            out.int64(timestamp);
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

        private static Response read(WireReader in) {
            in.skipThrottleTime(2);
            return new Response(in.structs(TopicResult::read));
        }
    }

    /** The results for one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }

        private static TopicResult read(WireReader in) {
            return new TopicResult(in.string(), in.structs(PartitionResult::read));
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

        private static PartitionResult read(WireReader in) {
            return new PartitionResult(in.int32(), in.error(), in.int64(), in.int64(), in.since(4) ? in.int32() : -1);
        }
    }
}
