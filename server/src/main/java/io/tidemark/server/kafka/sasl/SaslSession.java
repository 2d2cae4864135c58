package io.tidemark.server.kafka.sasl;

import java.util.OptionalInt;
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

    /** Of a mechanism whose messages do not fit the frames that any client may send before its authentication. */
    default OptionalInt maxFrameBytes() {
        return OptionalInt.empty();
    }

    /** Whether a client that sends bare tokens expects one, even if it is empty, after its last. */
    default boolean endsWithToken() {
        return true;
    }
}
