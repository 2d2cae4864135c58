package io.tidemark.server.kafka.sasl;

import java.util.function.Consumer;

/** The authentication of one connection. It gets the next token only after a {@link SaslStep.Challenge}. */
@FunctionalInterface
public interface SaslSession {
    /**
     * Runs on the connection's event loop, so slow work such as hashing a password belongs on another thread.
     *
     * @param result called once, on any thread
     */
    void evaluate(byte[] token, Consumer<SaslStep> result);

    /** The connection has closed: work that has not begun is dropped. Runs on its event loop. */
    default void cancel() {}

    /** Whether a message may be as large as a bearer token. */
    default boolean hasLargeMessages() {
        return false;
    }
}
