package io.tidemark.server.api;

import io.tidemark.model.ErrorCode;
import java.time.Duration;

/** A transport's side of one request that may wait or be retried. Thread-safe; only the first response or failure counts. */
public interface Responder<A> {
    /** The ways in which a request ends without a response message. */
    enum Failure {
        /** Nothing was done. */
        NOT_AUTHORIZED(ErrorCode.AUTHORIZATION_FAILED),
        /** The broker is stopping, and nothing was done. */
        SHUTTING_DOWN(ErrorCode.BROKER_SHUTTING_DOWN),
        /** The caller's time is over; the outcome is unknown. */
        TIMED_OUT(ErrorCode.REQUEST_TIMED_OUT),
        /** The broker is stopping; the outcome is unknown. */
        STOPPED_IN_DOUBT(ErrorCode.REQUEST_TIMED_OUT);

        private final ErrorCode error;

        Failure(ErrorCode error) {
            this.error = error;
        }

        public ErrorCode error() {
            return error;
        }
    }

    /** How long the caller will still wait; {@code otherwise} if it set no deadline. */
    Duration timeLeft(Duration otherwise);

    /** Whether the caller still waits. */
    boolean isWanted();

    /** Whether the listener is stopping, so that the request should not be retried. */
    boolean isStopping();

    /** Runs {@code action} if the caller disconnects before the response, at once if it has; replaces the previous action. */
    void whenGone(Runnable action);

    /** @param error the one in the response, or NONE */
    void respond(A response, ErrorCode error);

    void fail(Failure failure, String reason);

    /** Ends the request with a storage failure or a bug. */
    void fail(Throwable cause);
}
