package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeProducers: the producers that partitions know. */
public final class DescribeProducersMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    61, "DescribeProducers", 0, 0, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeProducersMessages() {}

    /** The partitions to describe. */
    public record Request(List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Topic::read));
        }

        private void write(WireWriter out) {
            out.structs(topics, Topic::write);
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Integer> partitionIndexes) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }

        private void write(WireWriter out) {
            out.string(name).int32s(partitionIndexes);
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

    /** The results of one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }

        private static TopicResult read(WireReader in) {
            return new TopicResult(in.string(), in.structs(PartitionResult::read));
        }
    }

    /** The producers of one partition. */
    public record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            @Nullable String errorMessage,
            List<Producer> activeProducers) {
        private void write(WireWriter out) {
            out.int32(partitionIndex)
                    .error(errorCode)
                    .nullableString(errorMessage)
                    .structs(activeProducers, Producer::write);
        }

        private static PartitionResult read(WireReader in) {
            return new PartitionResult(in.int32(), in.error(), in.nullableString(), in.structs(Producer::read));
        }
    }

    /** The start offset is -1 unless the producer has an open transaction in the partition. */
    public record Producer(
            long producerId,
            int producerEpoch,
            int lastSequence,
            long lastTimestamp,
            int coordinatorEpoch,
            long currentTxnStartOffset) {
        private void write(WireWriter out) {
            out.int64(producerId).int32(producerEpoch).int32(lastSequence).int64(lastTimestamp);
            out.int32(coordinatorEpoch).int64(currentTxnStartOffset);
        }

        private static Producer read(WireReader in) {
            return new Producer(in.int64(), in.int32(), in.int32(), in.int64(), in.int32(), in.int64());
        }
    }
}
