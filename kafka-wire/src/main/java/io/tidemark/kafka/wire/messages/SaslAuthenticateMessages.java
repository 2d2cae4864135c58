package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** SaslAuthenticate: one step of a SASL exchange. */
public final class SaslAuthenticateMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    36, "SaslAuthenticate", 0, 2, 2, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private SaslAuthenticateMessages() {}

    /** The client's token. It is a secret; the array prints only its identity. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Request(byte[] authBytes) {
        private static Request read(WireReader in) {
            return new Request(in.bytes());
        }

        private void write(WireWriter out) {
            out.bytes(authBytes);
        }
    }

    /** The server's token, and the time until the client must authenticate again, or 0 for never. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Response(
            KafkaError errorCode, @Nullable String errorMessage, byte[] authBytes, long sessionLifetimeMs) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage).bytes(authBytes);
            if (out.since(1)) {
                out.int64(sessionLifetimeMs);
            }
        }

        private static Response read(WireReader in) {
            return new Response(in.error(), in.nullableString(), in.bytes(), in.since(1) ? in.int64() : 0);
        }
    }
}
