package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** DeleteRecords: moves the start of logs forward. */
public final class DeleteRecordsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(21, "DeleteRecords", 0, 2, 2, Request::read, Response::write);

    private DeleteRecordsMessages() {}

    /** The partitions to trim. */
    public record Request(List<Topic> topics, int timeoutMs) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Topic::read), in.int32());
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }
    }

    /** The new start offset, or -1 for the high watermark. */
    public record Partition(int partitionIndex, long offset) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.int64());
        }
    }

    /** The results by topic. */
    public record Response(List<TopicResult> topics) {
        private void write(WireWriter out) {
            out.throttleTime().structs(topics, TopicResult::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }
    }

    /** A partition's start offset after the deletion. */
    public record PartitionResult(int partitionIndex, long lowWatermark, KafkaError errorCode) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).int64(lowWatermark).error(errorCode);
        }
    }
}
