package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** AlterConfigs: replaces all settings of a resource. */
public final class AlterConfigsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(33, "AlterConfigs", 0, 2, 2, Request::read, Response::write);

    private AlterConfigsMessages() {}

    /** The resources to change. */
    public record Request(List<Resource> resources, boolean validateOnly) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Resource::read), in.bool());
        }
    }

    /** A topic (type 2) or broker (type 4), and its new settings. */
    public record Resource(int resourceType, String resourceName, List<Config> configs) {
        private static Resource read(WireReader in) {
            return new Resource(in.int8(), in.string(), in.structs(Config::read));
        }
    }

    /** One setting. Its value may be a password, and is not printed. */
    public record Config(String name, @Nullable String value) {
        private static Config read(WireReader in) {
            return new Config(in.string(), in.nullableString());
        }

        @Override
        public String toString() {
            return "Config[name=" + name + "]";
        }
    }

    /** The results by resource. */
    public record Response(List<ResourceResult> responses) {
        private void write(WireWriter out) {
            out.throttleTime().structs(responses, ResourceResult::write);
        }
    }

    /** The result for one resource. */
    public record ResourceResult(
            KafkaError errorCode, @Nullable String errorMessage, int resourceType, String resourceName) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage).int8(resourceType).string(resourceName);
        }
    }
}
