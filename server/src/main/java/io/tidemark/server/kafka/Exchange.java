package io.tidemark.server.kafka;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;

/**
 * One Kafka request that waits for its response. Thread-safe. The handler ends it once, with {@link #respond},
 * {@link #respondNothing} or {@link #close}; after the connection has closed, these do nothing.
 *
 * @param <R> the response
 */
public interface Exchange<R> {
    /** The request's API version. */
    int version();

    /** Who is authenticated on the connection. */
    Caller caller();

    /** The start of the client id in the request's header. Any text: escape it before logging. */
    String clientId();

    /** The client's IP address. */
    String clientHost();

    /** Whether the lease of a response may hold file ranges. */
    default boolean sendsFiles() {
        return false;
    }

    /** What the connection keeps between requests. Only for the handler's own call, which runs on the connection's loop. */
    ConnectionState connectionState();

    /** @param outcome the first error of the request's parts, or NONE; a label of the request metrics */
    default void respond(R response, ErrorCode outcome) {
        respond(response, outcome, ReadLease.NONE);
    }

    /** @param lease holds the response's batches; its memory is transferred to the connection if that is still open */
    void respond(R response, ErrorCode outcome, ReadLease lease);

    /** Ends a Produce with acks=0, which has no response. */
    void respondNothing();

    /** Closes the connection and logs the reason. */
    void close(String reason);

    /** Logs a problem with the client's address, at most once a minute for each API. Also works after the response. */
    void warn(String problem);

    /** Whether the connection is still open. */
    boolean isWanted();

    /** Whether the broker is stopping, so that the handler should not start to wait or retry. */
    boolean isStopping();

    /** Cancels {@code wait} if the connection closes before the response; replaces the one given before. */
    void cancelOnClose(Cancellable wait);
}
