package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** DeleteShareGroupOffsets: deletes the progress of a queue without members in some topics. */
public final class DeleteShareGroupOffsetsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(92, "DeleteShareGroupOffsets", 0, 0, 0, Request::read, Response::write);

    private DeleteShareGroupOffsetsMessages() {}

    /** The topics of one group. */
    public record Request(String groupId, List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.structs(Topic::read));
        }
    }

    /** A topic, with all its partitions. */
    public record Topic(String topicName) {
        private static Topic read(WireReader in) {
            return new Topic(in.string());
        }
    }

    /** It has no topics if the whole request has failed. */
    public record Response(KafkaError errorCode, @Nullable String errorMessage, List<TopicResult> responses) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage).structs(responses, TopicResult::write);
        }
    }

    /** The outcome for one topic. */
    public record TopicResult(
            String topicName,
            UUID topicId,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.string(topicName).uuid(topicId).error(errorCode).nullableString(errorMessage);
        }
    }
}
