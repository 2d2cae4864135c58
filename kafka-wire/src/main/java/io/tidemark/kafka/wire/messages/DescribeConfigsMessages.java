package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeConfigs: the settings of topics, brokers and groups, and log levels. */
public final class DescribeConfigsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    32, "DescribeConfigs", 1, 4, 4, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeConfigsMessages() {}

    /** The resources to describe. */
    public record Request(List<Resource> resources, boolean includeSynonyms, boolean includeDocumentation) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Resource::read), in.bool(), in.since(3) && in.bool());
        }

        private void write(WireWriter out) {
            out.structs(resources, Resource::write).bool(includeSynonyms);
            if (out.since(3)) {
                out.bool(includeDocumentation);
            }
        }
    }

    /** A topic (type 2), broker (4), broker's loggers (8) or group (32), and the keys to show; null for all. */
    public record Resource(
            int resourceType, String resourceName, @Nullable List<String> configurationKeys) {
        private static Resource read(WireReader in) {
            return new Resource(in.int8(), in.string(), in.nullableArray(WireReader::string));
        }

        private void write(WireWriter out) {
            out.int8(resourceType).string(resourceName).nullableStrings(configurationKeys);
        }
    }

    /** The results by resource. */
    public record Response(List<ResourceResult> results) {
        private void write(WireWriter out) {
            out.throttleTime().structs(results, ResourceResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(ResourceResult::read));
        }
    }

    /** The settings of one resource. */
    public record ResourceResult(
            KafkaError errorCode,
            @Nullable String errorMessage,
            int resourceType,
            String resourceName,
            List<ConfigResult> configs) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage).int8(resourceType).string(resourceName);
            out.structs(configs, ConfigResult::write);
        }

        private static ResourceResult read(WireReader in) {
            return new ResourceResult(
                    in.error(), in.nullableString(), in.int8(), in.string(), in.structs(ConfigResult::read));
        }
    }

    /** One setting. The value of a sensitive one must be null. */
    public record ConfigResult(
            String name,
            @Nullable String value,
            boolean readOnly,
            int configSource,
            boolean isSensitive,
            List<Synonym> synonyms,
            int configType,
            @Nullable String documentation) {
        private void write(WireWriter out) {
            out.string(name)
                    .nullableString(value)
                    .bool(readOnly)
                    .int8(configSource)
                    .bool(isSensitive);
            out.structs(synonyms, Synonym::write);
            if (out.since(3)) {
                out.int8(configType).nullableString(documentation);
            }
        }

        private static ConfigResult read(WireReader in) {
            return new ConfigResult(
                    in.string(),
                    in.nullableString(),
                    in.bool(),
                    in.int8(),
                    in.bool(),
                    in.structs(Synonym::read),
                    in.since(3) ? in.int8() : 0,
                    in.since(3) ? in.nullableString() : "");
        }
    }

    /** The setting's value in one source. */
    public record Synonym(String name, @Nullable String value, int source) {
        private void write(WireWriter out) {
            out.string(name).nullableString(value).int8(source);
        }

        private static Synonym read(WireReader in) {
            return new Synonym(in.string(), in.nullableString(), in.int8());
        }
    }
}
