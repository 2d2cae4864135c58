package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeCluster: the brokers and the controller. */
public final class DescribeClusterMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    60, "DescribeCluster", 0, 2, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeClusterMessages() {}

    /** The endpoint type is 1 for brokers and 2 for controllers. */
    public record Request(boolean includeClusterAuthorizedOperations, int endpointType, boolean includeFencedBrokers) {
        private static Request read(WireReader in) {
            return new Request(in.bool(), in.since(1) ? in.int8() : 1, in.since(2) && in.bool());
        }

        private void write(WireWriter out) {
            out.bool(includeClusterAuthorizedOperations);
            if (out.since(1)) {
                out.int8(endpointType);
            }
            if (out.since(2)) {
                out.bool(includeFencedBrokers);
            }
        }
    }

    /** The cluster. */
    public record Response(
            KafkaError errorCode,
            @Nullable String errorMessage,
            int endpointType,
            String clusterId,
            int controllerId,
            List<Broker> brokers,
            int clusterAuthorizedOperations) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage);
            if (out.since(1)) {
                out.int8(endpointType);
            }
            out.string(clusterId)
                    .int32(controllerId)
                    .structs(brokers, Broker::write)
                    .int32(clusterAuthorizedOperations);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(
                    in.error(),
                    in.nullableString(),
                    in.since(1) ? in.int8() : 1,
                    in.string(),
                    in.int32(),
                    in.structs(Broker::read),
                    in.int32());
        }
    }

    /** A broker's address. A fenced broker is known, but serves no clients (KIP-1073). */
    public record Broker(
            int brokerId, String host, int port, @Nullable String rack, boolean isFenced) {
        private void write(WireWriter out) {
            out.int32(brokerId).string(host).int32(port).nullableString(rack);
            if (out.since(2)) {
                out.bool(isFenced);
            }
        }

        private static Broker read(WireReader in) {
            return new Broker(in.int32(), in.string(), in.int32(), in.nullableString(), in.since(2) && in.bool());
        }
    }
}
