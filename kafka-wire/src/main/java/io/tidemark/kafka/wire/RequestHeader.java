package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The part of a request header that all versions share.
 *
 * @param clientId empty if the client sent none; any text, so escape it before logging
 */
public record RequestHeader(int apiKey, int apiVersion, int correlationId, String clientId) {
    private static final int FIXED_BYTES = 10;

    /**
     * Reads up to the end of the client id. The tagged fields of a flexible header are left to {@link Api#readRequest}.
     *
     * @param frame without its length prefix
     * @throws MalformedRequestException if the frame ends early
     */
    public static RequestHeader read(ByteBuffer frame) {
        if (frame.remaining() < FIXED_BYTES) {
            throw new MalformedRequestException("a frame of " + frame.remaining() + " bytes has no request header");
        }
        int apiKey = frame.getShort();
        int apiVersion = frame.getShort();
        int correlationId = frame.getInt();
        int length = frame.getShort();
        if (length < -1 || length > frame.remaining()) {
            throw new MalformedRequestException("the client id's length, " + length + ", does not fit the frame");
        }
        byte[] clientId = new byte[Math.max(0, length)];
        frame.get(clientId);
        return new RequestHeader(apiKey, apiVersion, correlationId, new String(clientId, StandardCharsets.UTF_8));
    }
}
