package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.MalformedRequestException;
import java.nio.ByteBuffer;
import java.util.List;

/** A request is an id and any bytes; a response is any bytes. */
record FakeApi(int key, String name) implements Api<FakeApi.Request, ByteBuffer> {
    static final FakeApi PRODUCE = new FakeApi(Frames.PRODUCE, "Produce");
    static final FakeApi FETCH = new FakeApi(Frames.FETCH, "Fetch");
    static final FakeApi METADATA = new FakeApi(Frames.METADATA, "Metadata");

    /** @param rest a slice of the frame */
    record Request(int id, ByteBuffer rest) {}

    @Override
    public int minVersion() {
        return 1;
    }

    @Override
    public int maxVersion() {
        return 2;
    }

    @Override
    public Request readRequest(ByteBuffer frame, int version) {
        if (frame.remaining() < 4) {
            throw new MalformedRequestException("no id");
        }
        return new Request(frame.getInt(), frame.slice());
    }

    @Override
    public List<ByteBuffer> writeResponse(int correlationId, int version, int throttleTimeMs, ByteBuffer response) {
        return List.of(
                ByteBuffer.allocate(8)
                        .putInt(4 + response.remaining())
                        .putInt(correlationId)
                        .flip(),
                response);
    }
}
