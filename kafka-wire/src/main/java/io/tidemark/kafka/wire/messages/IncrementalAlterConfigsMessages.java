package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** IncrementalAlterConfigs: changes single settings of a resource. */
public final class IncrementalAlterConfigsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    44, "IncrementalAlterConfigs", 0, 1, 1, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private IncrementalAlterConfigsMessages() {}

    /** The resources to change. */
    public record Request(List<Resource> resources, boolean validateOnly) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Resource::read), in.bool());
        }

        private void write(WireWriter out) {
            out.structs(resources, Resource::write).bool(validateOnly);
        }
    }

    /** A topic (type 2) or broker (type 4), and its changes. */
    public record Resource(int resourceType, String resourceName, List<Config> configs) {
        private static Resource read(WireReader in) {
            return new Resource(in.int8(), in.string(), in.structs(Config::read));
        }

        private void write(WireWriter out) {
            out.int8(resourceType).string(resourceName).structs(configs, Config::write);
        }
    }

    /** One change: set (0), delete (1), append (2) or subtract (3). Its value may be a password, and is not printed. */
    public record Config(
            String name, int configOperation, @Nullable String value) {
        private static Config read(WireReader in) {
            return new Config(in.string(), in.int8(), in.nullableString());
        }

        @Override
        public String toString() {
            return "Config[name=" + name + ", configOperation=" + configOperation + "]";
        }

        private void write(WireWriter out) {
            out.string(name).int8(configOperation).nullableString(value);
        }
    }

    /** The results by resource. */
    public record Response(List<ResourceResult> responses) {
        private void write(WireWriter out) {
            out.throttleTime().structs(responses, ResourceResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(ResourceResult::read));
        }
    }

    /** The result for one resource. */
    public record ResourceResult(
            KafkaError errorCode, @Nullable String errorMessage, int resourceType, String resourceName) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage).int8(resourceType).string(resourceName);
        }

        private static ResourceResult read(WireReader in) {
            return new ResourceResult(in.error(), in.nullableString(), in.int8(), in.string());
        }
    }
}
