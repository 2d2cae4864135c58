package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** ListConfigResources: what has settings (KIP-1142). Version 0 lists only subscriptions to client metrics. */
public final class ListConfigResourcesMessages {
    public static final Api<Request, Response> API =
            new Codec<>(74, "ListConfigResources", 0, 1, 0, Request::read, Response::write);

    private ListConfigResourcesMessages() {}

    /** The types to list; empty for all, and in version 0. */
    public record Request(List<Integer> resourceTypes) {
        private static Request read(WireReader in) {
            return new Request(in.since(1) ? in.array(WireReader::int8) : List.of());
        }
    }

    /** The resources of those types. */
    public record Response(KafkaError errorCode, List<Resource> configResources) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).structs(configResources, Resource::write);
        }
    }

    /** A resource as DescribeConfigs names it. */
    public record Resource(String resourceName, int resourceType) {
        private void write(WireWriter out) {
            out.string(resourceName);
            if (out.since(1)) {
                out.int8(resourceType);
            }
        }
    }
}
