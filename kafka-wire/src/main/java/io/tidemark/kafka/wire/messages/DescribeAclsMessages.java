package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeAcls: lists the ACLs that match a filter. */
public final class DescribeAclsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    29, "DescribeAcls", 1, 3, 2, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeAclsMessages() {}

    /** The filter. A null string matches anything. */
    public record Request(
            int resourceTypeFilter,
            @Nullable String resourceNameFilter,
            int patternTypeFilter,
            @Nullable String principalFilter,
            @Nullable String hostFilter,
            int operation,
            int permissionType) {
        private static Request read(WireReader in) {
            return new Request(
                    in.int8(),
                    in.nullableString(),
                    in.int8(),
                    in.nullableString(),
                    in.nullableString(),
                    in.int8(),
                    in.int8());
        }

        private void write(WireWriter out) {
            out.int8(resourceTypeFilter).nullableString(resourceNameFilter).int8(patternTypeFilter);
            out.nullableString(principalFilter).nullableString(hostFilter);
            out.int8(operation).int8(permissionType);
        }
    }

    /** The ACLs by resource. */
    public record Response(KafkaError errorCode, @Nullable String errorMessage, List<Resource> resources) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage).structs(resources, Resource::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.error(), in.nullableString(), in.structs(Resource::read));
        }
    }

    /** The ACLs of one resource pattern. */
    public record Resource(int resourceType, String resourceName, int patternType, List<Acl> acls) {
        private void write(WireWriter out) {
            out.int8(resourceType).string(resourceName).int8(patternType).structs(acls, Acl::write);
        }

        private static Resource read(WireReader in) {
            return new Resource(in.int8(), in.string(), in.int8(), in.structs(Acl::read));
        }
    }

    /** One ACL. */
    public record Acl(String principal, String host, int operation, int permissionType) {
        private void write(WireWriter out) {
            out.string(principal).string(host).int8(operation).int8(permissionType);
        }

        private static Acl read(WireReader in) {
            return new Acl(in.string(), in.string(), in.int8(), in.int8());
        }
    }
}
