package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** CreateAcls: adds ACLs. */
public final class CreateAclsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(30, "CreateAcls", 1, 3, 2, Request::read, Response::write);

    private CreateAclsMessages() {}

    /** The ACLs to add. */
    public record Request(List<Creation> creations) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Creation::read));
        }
    }

    /** One ACL. */
    public record Creation(
            int resourceType,
            String resourceName,
            int resourcePatternType,
            String principal,
            String host,
            int operation,
            int permissionType) {
        private static Creation read(WireReader in) {
            return new Creation(in.int8(), in.string(), in.int8(), in.string(), in.string(), in.int8(), in.int8());
        }
    }

    /** One result for each creation, in order. */
    public record Response(List<CreationResult> results) {
        private void write(WireWriter out) {
            out.throttleTime().structs(results, CreationResult::write);
        }
    }

    /** The result for one ACL. */
    public record CreationResult(
            KafkaError errorCode, @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage);
        }
    }
}
