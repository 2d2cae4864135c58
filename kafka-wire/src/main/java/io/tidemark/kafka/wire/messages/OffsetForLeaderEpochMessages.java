package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** OffsetForLeaderEpoch: finds where a leader epoch ends. */
public final class OffsetForLeaderEpochMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    23, "OffsetForLeaderEpoch", 2, 4, 4, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private OffsetForLeaderEpochMessages() {}

    /** The epochs to look up. */
    public record Request(int replicaId, List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.since(3) ? in.int32() : -2, in.structs(Topic::read));
        }

        private void write(WireWriter out) {
            if (out.since(3)) {
                out.int32(replicaId);
            }
            out.structs(topics, Topic::write);
        }
    }

    /** The queries for one topic. */
    public record Topic(String topic, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }

        private void write(WireWriter out) {
            out.string(topic).structs(partitions, Partition::write);
        }
    }

    /** Asks for the end of {@code leaderEpoch}; {@code currentLeaderEpoch} fences the call. */
    public record Partition(int partition, int currentLeaderEpoch, int leaderEpoch) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.int32(), in.int32());
        }

        private void write(WireWriter out) {
            out.int32(partition).int32(currentLeaderEpoch).int32(leaderEpoch);
        }
    }

    /** The results by topic. */
    public record Response(List<TopicResult> topics) {
        private void write(WireWriter out) {
            out.throttleTime().structs(topics, TopicResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(TopicResult::read));
        }
    }

    /** The results for one topic. */
    public record TopicResult(String topic, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(topic).structs(partitions, PartitionResult::write);
        }

        private static TopicResult read(WireReader in) {
            return new TopicResult(in.string(), in.structs(PartitionResult::read));
        }
    }

    /** The largest epoch up to the one asked for, and its end offset. */
    public record PartitionResult(KafkaError errorCode, int partition, int leaderEpoch, long endOffset) {
        private void write(WireWriter out) {
            out.error(errorCode).int32(partition).int32(leaderEpoch).int64(endOffset);
        }

        private static PartitionResult read(WireReader in) {
            return new PartitionResult(in.error(), in.int32(), in.int32(), in.int64());
        }
    }
}
