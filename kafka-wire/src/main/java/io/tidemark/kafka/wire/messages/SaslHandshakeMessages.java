package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** SaslHandshake: chooses a SASL mechanism. */
public final class SaslHandshakeMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    17, "SaslHandshake", 0, 1, Codec.NEVER_FLEXIBLE, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private SaslHandshakeMessages() {}

    /** The mechanism that the client wants. */
    public record Request(String mechanism) {
        private static Request read(WireReader in) {
            return new Request(in.string());
        }

        private void write(WireWriter out) {
            out.string(mechanism);
        }
    }

    /** The mechanisms that are enabled. */
    public record Response(KafkaError errorCode, List<String> mechanisms) {
        private void write(WireWriter out) {
            out.error(errorCode).strings(mechanisms);
        }

        private static Response read(WireReader in) {
            return new Response(in.error(), in.array(WireReader::string));
        }
    }
}
