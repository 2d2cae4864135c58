package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** ListGroups: the groups that one broker coordinates. */
public final class ListGroupsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    16, "ListGroups", 0, 5, 3, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private ListGroupsMessages() {}

    /** An empty filter matches every group. */
    public record Request(List<String> statesFilter, List<String> typesFilter) {
        private static Request read(WireReader in) {
            return new Request(
                    in.since(4) ? in.array(WireReader::string) : List.of(),
                    in.since(5) ? in.array(WireReader::string) : List.of());
        }

        private void write(WireWriter out) {
            if (out.since(4)) {
                out.strings(statesFilter);
            }
            if (out.since(5)) {
                out.strings(typesFilter);
            }
        }
    }

    /** The groups that match both filters. */
    public record Response(KafkaError errorCode, List<Group> groups) {
        private void write(WireWriter out) {
            if (out.since(1)) {
                out.throttleTime();
            }
            out.error(errorCode).structs(groups, Group::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(1);
            return new Response(in.error(), in.structs(Group::read));
        }
    }

    /** The group type is {@code classic} or {@code consumer}. */
    public record Group(String groupId, String protocolType, String groupState, String groupType) {
        private void write(WireWriter out) {
            out.string(groupId).string(protocolType);
            if (out.since(4)) {
                out.string(groupState);
            }
            if (out.since(5)) {
                out.string(groupType);
            }
        }

        private static Group read(WireReader in) {
            return new Group(in.string(), in.string(), in.since(4) ? in.string() : "", in.since(5) ? in.string() : "");
        }
    }
}
