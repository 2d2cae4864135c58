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
    public static final Api<Request, Response> API = new Codec<>(
                    30, "CreateAcls", 1, 3, 2, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private CreateAclsMessages() {}

    /** The ACLs to add. */
    public record Request(List<Creation> creations) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Creation::read));
        }

        private void write(WireWriter out) {
            out.structs(creations, Creation::write);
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

        private void write(WireWriter out) {
            out.int8(resourceType).string(resourceName).int8(resourcePatternType);
            out.string(principal).string(host).int8(operation).int8(permissionType);
        }
    }

    /** One result for each creation, in order. */
    public record Response(List<CreationResult> results) {
        private void write(WireWriter out) {
            out.throttleTime().structs(results, CreationResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(CreationResult::read));
        }
    }

    /** The result for one ACL. */
    public record CreationResult(
            KafkaError errorCode, @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage);
        }

        private static CreationResult read(WireReader in) {
            return new CreationResult(in.error(), in.nullableString());
        }
    }
}
