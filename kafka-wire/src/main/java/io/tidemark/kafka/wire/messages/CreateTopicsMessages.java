package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** CreateTopics: creates topics. */
public final class CreateTopicsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(19, "CreateTopics", 2, 7, 5, Request::read, Response::write);

    private CreateTopicsMessages() {}

    /** The topics to create. */
    public record Request(List<Topic> topics, int timeoutMs, boolean validateOnly) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Topic::read), in.int32(), in.bool());
        }
    }

    /** A new topic. Both numbers are -1 for the broker's default, or if there are assignments. */
    public record Topic(
            String name, int numPartitions, int replicationFactor, List<Assignment> assignments, List<Config> configs) {
        private static Topic read(WireReader in) {
            return new Topic(
                    in.string(), in.int32(), in.int16(), in.structs(Assignment::read), in.structs(Config::read));
        }
    }

    /** The replicas of one partition. */
    public record Assignment(int partitionIndex, List<Integer> brokerIds) {
        private static Assignment read(WireReader in) {
            return new Assignment(in.int32(), in.array(WireReader::int32));
        }
    }

    /** A setting of the topic. */
    public record Config(String name, @Nullable String value) {
        private static Config read(WireReader in) {
            return new Config(in.string(), in.nullableString());
        }
    }

    /** The results by topic. */
    public record Response(List<TopicResult> topics) {
        private void write(WireWriter out) {
            out.throttleTime().structs(topics, TopicResult::write);
        }
    }

    /** One topic. {@code topicConfigErrorCode} says why the settings of a created topic are not shown. */
    public record TopicResult(
            String name,
            UUID topicId,
            KafkaError errorCode,
            @Nullable String errorMessage,
            KafkaError topicConfigErrorCode,
            int numPartitions,
            int replicationFactor,
            @Nullable List<ConfigResult> configs) {
        private void write(WireWriter out) {
            out.string(name);
            if (out.since(7)) {
                out.uuid(topicId);
            }
            out.error(errorCode).nullableString(errorMessage);
            if (out.since(5)) {
                out.int32(numPartitions).int16(replicationFactor).nullableStructs(configs, ConfigResult::write);
            }
            if (out.since(5) && topicConfigErrorCode != KafkaError.NONE) {
                out.tag(0, tag -> tag.error(topicConfigErrorCode));
            }
        }
    }

    /** A setting of the created topic. */
    public record ConfigResult(
            String name, @Nullable String value, boolean readOnly, int configSource, boolean isSensitive) {
        private void write(WireWriter out) {
            out.string(name)
                    .nullableString(value)
                    .bool(readOnly)
                    .int8(configSource)
                    .bool(isSensitive);
        }
    }
}
