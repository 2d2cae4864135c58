package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.Api;

/**
 * An API that the listener serves and advertises.
 *
 * @param pipelined whether a request may start while earlier ones of the same API wait; any other request starts only after
 *     all before it have their responses, and holds back those that follow
 */
public record Route<Q, R>(Api<Q, R> api, boolean pipelined, Handler<Q, R> handler) {
    /** Serves the requests of one API. */
    @FunctionalInterface
    public interface Handler<Q, R> {
        /** Runs on the connection's event loop and must not block. Buffers in {@code request} are released when it returns. */
        void handle(Q request, Exchange<R> exchange);
    }

    /** A route whose requests run one at a time on their connection. */
    public static <Q, R> Route<Q, R> of(Api<Q, R> api, Handler<Q, R> handler) {
        return new Route<>(api, false, handler);
    }
}
