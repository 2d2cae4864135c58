package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** FindCoordinator: the coordinators of groups or transactions. */
public final class FindCoordinatorMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    10, "FindCoordinator", 0, 4, 3, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private FindCoordinatorMessages() {}

    /** The key type is 0 for groups and 1 for transactional ids. Before version 4 there is exactly one key. */
    public record Request(int keyType, List<String> coordinatorKeys) {
        private static Request read(WireReader in) {
            if (in.since(4)) {
                return new Request(in.int8(), in.array(WireReader::string));
            }
            String key = in.string();
            return new Request(in.since(1) ? in.int8() : 0, List.of(key));
        }

        private void write(WireWriter out) {
            if (out.since(4)) {
                out.int8(keyType).strings(coordinatorKeys);
                return;
            }
            out.string(out.only(coordinatorKeys));
            if (out.since(1)) {
                out.int8(keyType);
            }
        }
    }

    /** One coordinator for each key of the request. Before version 4, its key is read as empty. */
    public record Response(List<Coordinator> coordinators) {
        private void write(WireWriter out) {
            if (out.since(1)) {
                out.throttleTime();
            }
            if (out.since(4)) {
                out.structs(coordinators, Coordinator::write);
            } else {
                coordinators.getFirst().writeAlone(out);
            }
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(1);
            return new Response(in.since(4) ? in.structs(Coordinator::read) : List.of(Coordinator.readAlone(in)));
        }
    }

    /** The coordinator of one key. */
    public record Coordinator(
            String key,
            int nodeId,
            String host,
            int port,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        /** The result for a key whose coordinator is not known. */
        public static Coordinator none(String key, KafkaError error, @Nullable String message) {
            return new Coordinator(key, -1, "", -1, error, message);
        }

        private void write(WireWriter out) {
            out.string(key)
                    .int32(nodeId)
                    .string(host)
                    .int32(port)
                    .error(errorCode)
                    .nullableString(errorMessage);
        }

        private void writeAlone(WireWriter out) {
            out.error(errorCode);
            if (out.since(1)) {
                out.nullableString(errorMessage);
            }
            out.int32(nodeId).string(host).int32(port);
        }

        private static Coordinator read(WireReader in) {
            return new Coordinator(in.string(), in.int32(), in.string(), in.int32(), in.error(), in.nullableString());
        }

        private static Coordinator readAlone(WireReader in) {
            KafkaError error = in.error();
            String message = in.since(1) ? in.nullableString() : "";
            return new Coordinator("", in.int32(), in.string(), in.int32(), error, message);
        }
    }
}
