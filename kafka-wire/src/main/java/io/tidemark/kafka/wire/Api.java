package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The codec of one Kafka API. Thread-safe.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public interface Api<Q, R> {
    /** The API key on the wire. */
    int key();

    /** Kafka's name for it, such as {@code Produce}. */
    String name();

    /** The oldest version that can be read. */
    int minVersion();

    /** The newest version that can be read. */
    int maxVersion();

    /** The oldest version that ApiVersions lists. Lower than {@link #minVersion} only for Produce. */
    default int minAdvertisedVersion() {
        return minVersion();
    }

    /**
     * Reads a request. Record batches in the result are slices of {@code frame}; everything else is copied.
     *
     * @param frame positioned where {@link RequestHeader#read} left it
     * @throws MalformedRequestException for any bytes that are not such a request
     */
    Q readRequest(ByteBuffer frame, int version);

    /** Returns a whole frame, with its length and header, in pieces. Record batches are not copied. */
    List<ByteBuffer> writeResponse(int correlationId, int version, int throttleTimeMs, R response);

    /** The same for a client that is not throttled. */
    default List<ByteBuffer> writeResponse(int correlationId, int version, R response) {
        return writeResponse(correlationId, version, 0, response);
    }

    /** The client's side, in the same versions. Only the APIs that a link calls have one. */
    default Optional<ClientCodec<Q, R>> client() {
        return Optional.empty();
    }
}
