package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ElectLeaders: starts leader elections. */
public final class ElectLeadersMessages {
    public static final Api<Request, Response> API =
            new Codec<>(43, "ElectLeaders", 0, 2, 2, Request::read, Response::write);

    private ElectLeadersMessages() {}

    /** A preferred (type 0) or unclean (type 1) election; for all partitions if they are null. */
    public record Request(int electionType, @Nullable List<Topic> topicPartitions, int timeoutMs) {
        private static Request read(WireReader in) {
            return new Request(in.since(1) ? in.int8() : 0, in.nullableStructs(Topic::read), in.int32());
        }
    }

    /** The partitions of one topic. */
    public record Topic(String topic, List<Integer> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }
    }

    /** The results by topic. */
    public record Response(KafkaError errorCode, List<TopicResult> replicaElectionResults) {
        private void write(WireWriter out) {
            out.throttleTime();
            if (out.since(1)) {
                out.error(errorCode);
            }
            out.structs(replicaElectionResults, TopicResult::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(String topic, List<PartitionResult> partitionResult) {
        private void write(WireWriter out) {
            out.string(topic).structs(partitionResult, PartitionResult::write);
        }
    }

    /** The result of one election. */
    public record PartitionResult(
            int partitionId, KafkaError errorCode, @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.int32(partitionId).error(errorCode).nullableString(errorMessage);
        }
    }
}
