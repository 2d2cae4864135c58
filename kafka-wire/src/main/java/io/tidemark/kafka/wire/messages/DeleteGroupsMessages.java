package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** DeleteGroups: deletes empty groups with their offsets. */
public final class DeleteGroupsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(42, "DeleteGroups", 0, 2, 2, Request::read, Response::write);

    private DeleteGroupsMessages() {}

    /** The ids of the groups. */
    public record Request(List<String> groupsNames) {
        private static Request read(WireReader in) {
            return new Request(in.array(WireReader::string));
        }
    }

    /** One result for each group of the request. */
    public record Response(List<Result> results) {
        private void write(WireWriter out) {
            out.throttleTime().structs(results, Result::write);
        }
    }

    /** The result of one group. */
    public record Result(String groupId, KafkaError errorCode) {
        private void write(WireWriter out) {
            out.string(groupId).error(errorCode);
        }
    }
}
