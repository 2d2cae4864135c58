package io.tidemark.mirror.net;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.ClientCodec;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A request, and its response to come.
 *
 * @param owner takes the response's frame over, before the response completes
 */
record Call<Q, R>(
        Api<Q, R> api,
        int version,
        Q request,
        Duration timeout,
        Consumer<FrameReader.Frame> owner,
        CompletableFuture<R> response) {
    private static final int MAX_FETCH_BYTES = 128 << 20;
    private static final int MAX_LOGIN_BYTES = 512 << 10;
    private static final int MAX_OTHER_BYTES = 64 << 20;
    private static final List<Api<?, ?>> LOGIN =
            List.of(ApiVersionsMessages.API, SaslHandshakeMessages.API, SaslAuthenticateMessages.API);

    Call(Api<Q, R> api, int version, Q request, Duration timeout, Consumer<FrameReader.Frame> owner) {
        this(api, version, request, timeout, owner, new CompletableFuture<>());
    }

    int maxResponseBytes() {
        if (api.equals(FetchMessages.API)) {
            return MAX_FETCH_BYTES;
        }
        return LOGIN.contains(api) ? MAX_LOGIN_BYTES : MAX_OTHER_BYTES;
    }

    List<ByteBuffer> write(int correlationId, String clientId) {
        return codec().writeRequest(correlationId, version, clientId, request);
    }

    /** Returns what completes the call. If it throws, the frame is released. */
    Runnable read(FrameReader.Frame frame, int correlationId) {
        R value;
        try {
            value = codec().readResponse(frame.bytes(), correlationId, version);
        } catch (RuntimeException | Error e) {
            frame.release();
            throw e;
        }
        owner.accept(frame);
        return () -> response.complete(value);
    }

    private ClientCodec<Q, R> codec() {
        return api.client().orElseThrow(() -> new IllegalArgumentException(api.name() + " has no client's side"));
    }
}
