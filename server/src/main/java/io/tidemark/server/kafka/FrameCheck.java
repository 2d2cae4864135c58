package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.server.kafka.Disconnects.Reason;
import io.tidemark.server.kafka.Disconnects.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Judges a frame by its first eight bytes (length, API key, version), before any memory is reserved for the rest. */
final class FrameCheck {
    /** In place of an API key: a SASL token without a header. */
    static final int RAW_TOKEN = Integer.MIN_VALUE;

    private static final int START_BYTES = 8;

    /** The first byte of a GSS token (RFC 2743, 3.1). */
    private static final int GSS_TAG = 0x60;

    /** @param frameBytes with the length prefix */
    record Start(int frameBytes, int apiKey, int version, boolean pipelined) {}

    private FrameCheck() {}

    /**
     * Returns null if more bytes are needed.
     *
     * @throws Violation if the listener does not take such a frame
     */
    @SuppressWarnings("ReferenceEquality") // Each API has one instance.
    static @Nullable Start check(ByteBuffer received, Login login, KafkaContext context) {
        if (received.remaining() < Integer.BYTES) {
            return null;
        }
        int at = received.position();
        int length = received.getInt(at);
        int maxProduceBytes = context.limits().maxProduceBytes();
        if (login.caller() == null) {
            checkLength(length, login.maxFrameBytes(), "before authentication");
        }
        checkLength(length, Math.max(maxProduceBytes, KafkaLimits.MAX_OTHER_FRAME_BYTES), "any request");
        if (login.expectsRawToken()) {
            return new Start(Integer.BYTES + length, RAW_TOKEN, 0, false);
        }
        if (Integer.BYTES + length < START_BYTES) {
            throw new Violation(Reason.MALFORMED, "a frame of " + length + " bytes has no request header");
        }
        if (received.remaining() < START_BYTES) {
            return null;
        }
        int key = received.getShort(at + Integer.BYTES);
        int version = received.getShort(at + Integer.BYTES + Short.BYTES);
        Route<?, ?> route = context.routes().find(key);
        Api<?, ?> api = route == null ? saslApi(key) : route.api();
        if (api != ApiVersionsMessages.API) {
            if (route != null && login.caller() == null) {
                throw new Violation(Reason.AUTHENTICATION, api.name() + " was sent before SASL authentication");
            }
            checkVersion(api, version);
        }
        checkLength(
                length,
                key == ProduceMessages.API.key() ? maxProduceBytes : KafkaLimits.MAX_OTHER_FRAME_BYTES,
                api.name());
        return new Start(Integer.BYTES + length, key, version, route != null && route.pipelined());
    }

    private static Api<?, ?> saslApi(int key) {
        if (key == SaslHandshakeMessages.API.key()) {
            return SaslHandshakeMessages.API;
        }
        if (key == SaslAuthenticateMessages.API.key()) {
            return SaslAuthenticateMessages.API;
        }
        if ((key >> Byte.SIZE) == GSS_TAG) {
            throw new Violation(
                    Reason.UNSUPPORTED,
                    "GSSAPI: a ticket came without SaslHandshake; use a client that supports Kerberos with Kafka 4");
        }
        throw new Violation(Reason.UNSUPPORTED, "API key " + key + " is not supported");
    }

    private static void checkVersion(Api<?, ?> api, int version) {
        if (version < api.minVersion() || version > api.maxVersion()) {
            throw new Violation(
                    Reason.UNSUPPORTED,
                    api.name() + " version " + version + " is not supported, only " + api.minVersion() + " to "
                            + api.maxVersion());
        }
    }

    private static void checkLength(int length, int maxBytes, String scope) {
        if (length >= 0 && length <= maxBytes) {
            return;
        }
        byte[] start = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
        if (start[0] == 0x16 && start[1] == 0x03) {
            throw new Violation(
                    Reason.WRONG_PROTOCOL, "the client sent a TLS hello, but this listener does not use TLS");
        }
        throw switch (new String(start, StandardCharsets.ISO_8859_1)) {
            case "PRI " ->
                new Violation(
                        Reason.WRONG_PROTOCOL, "the client speaks gRPC or HTTP/2; gRPC is served at \"listeners\"");
            case "GET ", "HEAD", "POST", "PUT ", "OPTI", "DELE", "CONN" ->
                new Violation(Reason.WRONG_PROTOCOL, "the client speaks HTTP, which is served at \"http.listeners\"");
            default ->
                length < 0
                        ? new Violation(Reason.MALFORMED, "a frame has the negative length " + length)
                        : new Violation(
                                Reason.OVERSIZED,
                                "a frame of " + length + " bytes exceeds the limit of " + maxBytes + " (" + scope
                                        + ")");
        };
    }
}
