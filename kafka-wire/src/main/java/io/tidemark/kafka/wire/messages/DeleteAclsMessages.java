package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DeleteAcls: removes the ACLs that match filters. */
public final class DeleteAclsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    31, "DeleteAcls", 1, 3, 2, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DeleteAclsMessages() {}

    /** The filters. */
    public record Request(List<Filter> filters) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Filter::read));
        }

        private void write(WireWriter out) {
            out.structs(filters, Filter::write);
        }
    }

    /** One filter. A null string matches anything. */
    public record Filter(
            int resourceTypeFilter,
            @Nullable String resourceNameFilter,
            int patternTypeFilter,
            @Nullable String principalFilter,
            @Nullable String hostFilter,
            int operation,
            int permissionType) {
        private static Filter read(WireReader in) {
            return new Filter(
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

    /** One result for each filter, in order. */
    public record Response(List<FilterResult> filterResults) {
        private void write(WireWriter out) {
            out.throttleTime().structs(filterResults, FilterResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(FilterResult::read));
        }
    }

    /** The ACLs that one filter matched. */
    public record FilterResult(
            KafkaError errorCode, @Nullable String errorMessage, List<MatchingAcl> matchingAcls) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage).structs(matchingAcls, MatchingAcl::write);
        }

        private static FilterResult read(WireReader in) {
            return new FilterResult(in.error(), in.nullableString(), in.structs(MatchingAcl::read));
        }
    }

    /** One ACL, and whether it was removed. */
    public record MatchingAcl(
            KafkaError errorCode,
            @Nullable String errorMessage,
            int resourceType,
            String resourceName,
            int patternType,
            String principal,
            String host,
            int operation,
            int permissionType) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage);
            out.int8(resourceType).string(resourceName).int8(patternType);
            out.string(principal).string(host).int8(operation).int8(permissionType);
        }

        private static MatchingAcl read(WireReader in) {
            return new MatchingAcl(
                    in.error(),
                    in.nullableString(),
                    in.int8(),
                    in.string(),
                    in.int8(),
                    in.string(),
                    in.string(),
                    in.int8(),
                    in.int8());
        }
    }
}
