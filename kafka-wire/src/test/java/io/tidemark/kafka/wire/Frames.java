package io.tidemark.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** Writes and reads frames with kafka-clients. */
final class Frames {
    static final int CORRELATION_ID = 0x01020304;
    static final String CLIENT_ID = "client-é";

    private Frames() {}

    static ApiMessageType type(Api<?, ?> api) {
        return ApiMessageType.fromApiKey((short) api.key());
    }

    /** A request without its length prefix. A flexible header has an unknown tag. */
    static ByteBuffer request(ApiMessage body, int version) {
        short headerVersion = ApiMessageType.fromApiKey(body.apiKey()).requestHeaderVersion((short) version);
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion((short) version)
                .setCorrelationId(CORRELATION_ID)
                .setClientId(CLIENT_ID);
        if (headerVersion >= 2) {
            header.unknownTaggedFields().add(new RawTaggedField(200, new byte[3]));
        }
        return join(List.of(bytes(header, headerVersion), bytes(body, version)));
    }

    /** A response without its length prefix. A flexible header has an unknown tag. */
    static ByteBuffer response(ApiMessage body, int version) {
        short headerVersion = ApiMessageType.fromApiKey(body.apiKey()).responseHeaderVersion((short) version);
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(CORRELATION_ID);
        if (headerVersion >= 1) {
            header.unknownTaggedFields().add(new RawTaggedField(200, new byte[3]));
        }
        return join(List.of(bytes(header, headerVersion), bytes(body, version)));
    }

    /** Also checks the length prefix and the header, and that no byte is left over. */
    static ApiMessage request(Api<?, ?> api, int version, List<ByteBuffer> pieces) {
        ByteBuffer frame = join(pieces);
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        ByteBufferAccessor in = new ByteBufferAccessor(frame);
        assertThat(new RequestHeaderData(in, type(api).requestHeaderVersion((short) version)))
                .isEqualTo(new RequestHeaderData()
                        .setRequestApiKey((short) api.key())
                        .setRequestApiVersion((short) version)
                        .setCorrelationId(CORRELATION_ID)
                        .setClientId(CLIENT_ID));
        ApiMessage body = type(api).newRequest();
        body.read(in, (short) version);
        assertThat(frame.remaining()).as("bytes left").isZero();
        return body;
    }

    /** Reads a response as a link does. */
    static <R> R readResponse(Api<?, R> api, int version, ByteBuffer frame) {
        return api.client().orElseThrow().readResponse(frame, CORRELATION_ID, version);
    }

    /** Reads a request as the listener does. */
    static <Q> Q read(Api<Q, ?> api, ByteBuffer frame) {
        return api.readRequest(frame, RequestHeader.read(frame).apiVersion());
    }

    /** Also checks the length prefix and the header, and that no byte or tag is left over. */
    static ApiMessage response(Api<?, ?> api, int version, List<ByteBuffer> pieces) {
        ByteBuffer frame = join(pieces);
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        ByteBufferAccessor in = new ByteBufferAccessor(frame);
        assertThat(new ResponseHeaderData(in, type(api).responseHeaderVersion((short) version)))
                .isEqualTo(new ResponseHeaderData().setCorrelationId(CORRELATION_ID));
        ApiMessage body = type(api).newResponse();
        body.read(in, (short) version);
        assertThat(frame.remaining()).as("bytes left").isZero();
        return body;
    }

    static ByteBuffer join(List<ByteBuffer> pieces) {
        ByteBuffer whole = ByteBuffer.allocate(
                pieces.stream().mapToInt(ByteBuffer::remaining).sum());
        pieces.forEach(piece -> whole.put(piece.duplicate()));
        return whole.flip();
    }

    static ByteBuffer direct(ByteBuffer frame) {
        return ByteBuffer.allocateDirect(frame.remaining()).put(frame).flip();
    }

    private static ByteBuffer bytes(Message message, int version) {
        return MessageUtil.toByteBufferAccessor(message, (short) version).buffer();
    }
}
