package io.tidemark.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Requests as bytes, each with its length prefix. */
final class Frames {
    static final int PRODUCE = 0;
    static final int FETCH = 1;
    static final int METADATA = 3;

    private Frames() {}

    static byte[] of(int apiKey, int version, int correlationId, byte[] body) {
        return sized(ByteBuffer.allocate(11 + body.length)
                .putShort((short) apiKey)
                .putShort((short) version)
                .putInt(correlationId)
                .put(string("c"))
                .put(body)
                .array());
    }

    /** For a {@link FakeApi}. */
    static byte[] fake(int apiKey, int id, int paddingBytes) {
        return of(
                apiKey, 1, id, ByteBuffer.allocate(4 + paddingBytes).putInt(id).array());
    }

    static byte[] fake(int apiKey, int id) {
        return fake(apiKey, id, 0);
    }

    static byte[] apiVersions(int version, int correlationId) {
        return of(18, version, correlationId, new byte[0]);
    }

    static byte[] handshake(int version, String mechanism) {
        return of(17, version, 1, string(mechanism));
    }

    static byte[] authenticate(String token) {
        return of(36, 0, 2, token(token));
    }

    static byte[] token(String token) {
        return sized(token.getBytes(UTF_8));
    }

    static byte[] string(String text) {
        return ByteBuffer.allocate(2 + text.length())
                .putShort((short) text.length())
                .put(text.getBytes(UTF_8))
                .array();
    }

    static byte[] sized(byte[] bytes) {
        return ByteBuffer.allocate(4 + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    static byte[] join(byte[]... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        Arrays.stream(parts).forEach(all::put);
        return all.array();
    }
}
