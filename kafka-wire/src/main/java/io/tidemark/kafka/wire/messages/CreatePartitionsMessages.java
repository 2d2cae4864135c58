package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** CreatePartitions: adds partitions to topics. */
public final class CreatePartitionsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(37, "CreatePartitions", 0, 3, 2, Request::read, Response::write);

    private CreatePartitionsMessages() {}

    /** The topics to grow. */
    public record Request(List<Topic> topics, int timeoutMs, boolean validateOnly) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Topic::read), in.int32(), in.bool());
        }
    }

    /** A topic's new total of partitions, and optionally the replicas of the added ones. */
    public record Topic(String name, int count, @Nullable List<Assignment> assignments) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.int32(), in.nullableStructs(Assignment::read));
        }
    }

    /** The replicas of one partition. */
    public record Assignment(List<Integer> brokerIds) {
        private static Assignment read(WireReader in) {
            return new Assignment(in.array(WireReader::int32));
        }
    }

    /** The results by topic. */
    public record Response(List<TopicResult> results) {
        private void write(WireWriter out) {
            out.throttleTime().structs(results, TopicResult::write);
        }
    }

    /** The result for one topic. */
    public record TopicResult(
            String name, KafkaError errorCode, @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.string(name).error(errorCode).nullableString(errorMessage);
        }
    }
}
