package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** AddPartitionsToTxn: adds partitions to a transaction. Only Kafka's own brokers send the later versions. */
public final class AddPartitionsToTxnMessages {
    public static final Api<Request, Response> API =
            new Codec<>(24, "AddPartitionsToTxn", 0, 3, 3, Request::read, Response::write);

    private AddPartitionsToTxnMessages() {}

    /** The partitions that the producer is about to write to. */
    public record Request(
            String v3AndBelowTransactionalId,
            long v3AndBelowProducerId,
            int v3AndBelowProducerEpoch,
            List<Topic> v3AndBelowTopics) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.int64(), in.int16(), in.structs(Topic::read));
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Integer> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }
    }

    /** A result for each partition of the request. */
    public record Response(List<TopicResult> resultsByTopicV3AndBelow) {
        private void write(WireWriter out) {
            out.throttleTime().structs(resultsByTopicV3AndBelow, TopicResult::write);
        }
    }

    /** The results of one topic. */
    public record TopicResult(String name, List<PartitionResult> resultsByPartition) {
        private void write(WireWriter out) {
            out.string(name).structs(resultsByPartition, PartitionResult::write);
        }
    }

    /** The result of one partition. */
    public record PartitionResult(int partitionIndex, KafkaError partitionErrorCode) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).error(partitionErrorCode);
        }
    }
}
