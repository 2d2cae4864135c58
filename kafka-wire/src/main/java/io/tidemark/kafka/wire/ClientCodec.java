package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The client's side of one API: it writes requests and reads responses, which it does not trust. Thread-safe.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public final class ClientCodec<Q, R> {
    private final Codec<Q, R> api;
    private final BiConsumer<Q, WireWriter> writer;
    private final Function<WireReader, R> reader;

    ClientCodec(Codec<Q, R> api, BiConsumer<Q, WireWriter> writer, Function<WireReader, R> reader) {
        this.api = api;
        this.writer = writer;
        this.reader = reader;
    }

    /** Returns a whole frame, with its length and header, in pieces. */
    public List<ByteBuffer> writeRequest(int correlationId, int version, String clientId, Q request) {
        api.requireVersion(version);
        // The client id is never in the compact form.
        WireWriter header = new WireWriter(version, false, 0);
        header.int32(0).int16(api.key()).int16(version).int32(correlationId).string(clientId);
        WireWriter body = new WireWriter(version, version >= api.firstFlexibleVersion(), 0);
        body.endStruct(); // The header's tagged fields.
        List<ByteBuffer> pieces = new ArrayList<>(header.finish());
        pieces.addAll(body.struct(request, writer).finish());
        pieces.getFirst().putInt(0, header.size() + body.size() - Integer.BYTES);
        return pieces;
    }

    /**
     * Reads a response. Record batches in the result are slices of {@code frame}; everything else is copied.
     *
     * @param frame without its length prefix
     * @throws MalformedResponseException for any bytes that are not exactly such a response
     */
    public R readResponse(ByteBuffer frame, int correlationId, int version) {
        api.requireVersion(version);
        if (frame.remaining() < Integer.BYTES || frame.getInt() != correlationId) {
            throw new MalformedResponseException("it does not have the request's correlation id");
        }
        // A broker that lacks this version of ApiVersions responds in version 0 (KIP-511).
        boolean isFallback = api.key() == Codec.API_VERSIONS
                && frame.remaining() >= Short.BYTES
                && frame.getShort(frame.position()) == KafkaError.UNSUPPORTED_VERSION.code();
        int layout = isFallback ? 0 : version;
        WireReader in = WireReader.ofResponse(frame, layout, layout >= api.firstFlexibleVersion());
        try {
            if (api.key() != Codec.API_VERSIONS) {
                in.skipTags(); // The header's.
            }
            R response = in.struct(reader);
            // A damaged count could otherwise pass for a shorter list.
            if (frame.hasRemaining() && !isFallback) {
                throw new MalformedResponseException(frame.remaining() + " bytes follow the response");
            }
            return response;
        } catch (MalformedRequestException e) {
            throw new MalformedResponseException(String.valueOf(e.getMessage()));
        }
    }
}
