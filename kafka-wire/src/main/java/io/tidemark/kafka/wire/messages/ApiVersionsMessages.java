package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** ApiVersions: the versions that the broker supports. */
public final class ApiVersionsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    18, "ApiVersions", 0, 5, 3, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private ApiVersionsMessages() {}

    /** The software is empty before version 3. From version 5 a client may name the broker that it means (KIP-1242); else null and -1. */
    public record Request(
            String clientSoftwareName,
            String clientSoftwareVersion,
            @Nullable String clusterId,
            int nodeId) {
        private static Request read(WireReader in) {
            return new Request(
                    in.since(3) ? in.string() : "",
                    in.since(3) ? in.string() : "",
                    in.since(5) ? in.nullableString() : null,
                    in.since(5) ? in.int32() : -1);
        }

        private void write(WireWriter out) {
            if (out.since(3)) {
                out.string(clientSoftwareName).string(clientSoftwareVersion);
            }
            if (out.since(5)) {
                out.nullableString(clusterId).int32(nodeId);
            }
        }
    }

    /** Clients keep the finalized features of the greatest epoch that they have seen (KIP-584); -1 if there are none. */
    public record Response(
            KafkaError errorCode,
            List<ApiVersion> apiKeys,
            List<SupportedFeature> supportedFeatures,
            long finalizedFeaturesEpoch,
            List<FinalizedFeature> finalizedFeatures) {
        /** A response without features. */
        public static Response of(KafkaError errorCode, List<ApiVersion> apiKeys) {
            return new Response(errorCode, apiKeys, List.of(), -1, List.of());
        }

        private void write(WireWriter out) {
            out.error(errorCode).structs(apiKeys, ApiVersion::write);
            if (out.since(1)) {
                out.throttleTime();
            }
            if (out.since(3) && finalizedFeaturesEpoch != -1) {
                out.tag(0, tag -> tag.structs(supportedFeatures, SupportedFeature::write));
                out.tag(1, tag -> tag.int64(finalizedFeaturesEpoch));
                out.tag(2, tag -> tag.structs(finalizedFeatures, FinalizedFeature::write));
            }
        }

        private static Response read(WireReader in) {
            KafkaError error = in.error();
            List<ApiVersion> apiKeys = in.structs(ApiVersion::read);
            in.skipThrottleTime(1);
            return new Response(
                    error,
                    apiKeys,
                    Objects.requireNonNullElse(in.tag(0, tag -> tag.structs(SupportedFeature::read)), List.of()),
                    Objects.requireNonNullElse(in.tag(1, WireReader::int64), -1L),
                    Objects.requireNonNullElse(in.tag(2, tag -> tag.structs(FinalizedFeature::read)), List.of()));
        }
    }

    /** The levels of a feature that this broker has. Before version 4, clients fail on a minimum of 0 (KAFKA-17011). */
    public record SupportedFeature(String name, int minVersion, int maxVersion) {
        private void write(WireWriter out) {
            out.string(name).int16(minVersion).int16(maxVersion);
        }

        private static SupportedFeature read(WireReader in) {
            return new SupportedFeature(in.string(), in.int16(), in.int16());
        }
    }

    /** The level of a feature that the cluster uses. */
    public record FinalizedFeature(String name, int maxVersionLevel, int minVersionLevel) {
        private void write(WireWriter out) {
            out.string(name).int16(maxVersionLevel).int16(minVersionLevel);
        }

        private static FinalizedFeature read(WireReader in) {
            return new FinalizedFeature(in.string(), in.int16(), in.int16());
        }
    }

    /** The versions of one API. */
    public record ApiVersion(int apiKey, int minVersion, int maxVersion) {
        /** The versions to advertise for {@code api}. */
        public static ApiVersion of(Api<?, ?> api) {
            return new ApiVersion(api.key(), api.minAdvertisedVersion(), api.maxVersion());
        }

        private void write(WireWriter out) {
            out.int16(apiKey).int16(minVersion).int16(maxVersion);
        }

        private static ApiVersion read(WireReader in) {
            return new ApiVersion(in.int16(), in.int16(), in.int16());
        }
    }

    /** The frame for a request whose version is too new: our range, in the layout of version 0, which every client reads. */
    public static List<ByteBuffer> writeUnsupportedVersion(int correlationId) {
        return API.writeResponse(
                correlationId, 0, Response.of(KafkaError.UNSUPPORTED_VERSION, List.of(ApiVersion.of(API))));
    }
}
