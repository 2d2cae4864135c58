package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeLogDirs: the log directories of a broker and the replicas in them. */
public final class DescribeLogDirsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    35, "DescribeLogDirs", 1, 4, 2, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeLogDirsMessages() {}

    /** The partitions to describe; null for all. */
    public record Request(@Nullable List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.nullableStructs(Topic::read));
        }

        private void write(WireWriter out) {
            out.nullableStructs(topics, Topic::write);
        }
    }

    /** The partitions of one topic. */
    public record Topic(String topic, List<Integer> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }

        private void write(WireWriter out) {
            out.string(topic).int32s(partitions);
        }
    }

    /** The results by directory. */
    public record Response(KafkaError errorCode, List<LogDirResult> results) {
        private void write(WireWriter out) {
            out.throttleTime();
            if (out.since(3)) {
                out.error(errorCode);
            }
            out.structs(results, LogDirResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.since(3) ? in.error() : KafkaError.NONE, in.structs(LogDirResult::read));
        }
    }

    /** One directory. The sizes are those of its volume, or -1. */
    public record LogDirResult(
            KafkaError errorCode, String logDir, List<TopicResult> topics, long totalBytes, long usableBytes) {
        private void write(WireWriter out) {
            out.error(errorCode).string(logDir).structs(topics, TopicResult::write);
            if (out.since(4)) {
                out.int64(totalBytes).int64(usableBytes);
            }
        }

        private static LogDirResult read(WireReader in) {
            return new LogDirResult(
                    in.error(),
                    in.string(),
                    in.structs(TopicResult::read),
                    in.since(4) ? in.int64() : -1,
                    in.since(4) ? in.int64() : -1);
        }
    }

    /** The replicas of one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }

        private static TopicResult read(WireReader in) {
            return new TopicResult(in.string(), in.structs(PartitionResult::read));
        }
    }

    /** One replica. */
    public record PartitionResult(int partitionIndex, long partitionSize, long offsetLag, boolean isFutureKey) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).int64(partitionSize).int64(offsetLag).bool(isFutureKey);
        }

        private static PartitionResult read(WireReader in) {
            return new PartitionResult(in.int32(), in.int64(), in.int64(), in.bool());
        }
    }
}
