package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** DeleteTopics: deletes topics. */
public final class DeleteTopicsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(20, "DeleteTopics", 1, 6, 4, Request::read, Response::write);

    private DeleteTopicsMessages() {}

    /** The topics to delete. */
    public record Request(List<Topic> topics, int timeoutMs) {
        private static Request read(WireReader in) {
            return new Request(in.since(6) ? in.structs(Topic::read) : in.array(Topic::readName), in.int32());
        }
    }

    /** A topic by name, or from version 6 by id. */
    public record Topic(@Nullable String name, UUID topicId) {
        private static Topic read(WireReader in) {
            return new Topic(in.nullableString(), in.uuid());
        }

        private static Topic readName(WireReader in) {
            return new Topic(in.string(), Absent.TOPIC_ID);
        }
    }

    /** The results by topic. */
    public record Response(List<TopicResult> responses) {
        private void write(WireWriter out) {
            out.throttleTime().structs(responses, TopicResult::write);
        }
    }

    /** One topic. The name is null for an unknown id; before version 6 that is written as empty. */
    public record TopicResult(
            @Nullable String name,
            UUID topicId,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.nullableString(name == null && !out.since(6) ? "" : name);
            if (out.since(6)) {
                out.uuid(topicId);
            }
            out.error(errorCode);
            if (out.since(5)) {
                out.nullableString(errorMessage);
            }
        }
    }
}
