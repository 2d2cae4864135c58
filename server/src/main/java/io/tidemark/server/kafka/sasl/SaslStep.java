package io.tidemark.server.kafka.sasl;

import io.tidemark.model.Principal;
import java.util.Optional;

/** What follows from one token of the client. */
@SuppressWarnings("ArrayRecordComponent") // tokens are passed on, never compared or printed
public sealed interface SaslStep {
    /** The client gets {@code token} and must send another. */
    record Challenge(byte[] token) implements SaslStep {}

    /**
     * The client is authenticated and gets {@code token}, which may be empty.
     *
     * @param lifetime of its credential; empty if that does not expire
     */
    record Success(Principal principal, byte[] token, Optional<Lifetime> lifetime) implements SaslStep {
        public Success(Principal principal, byte[] token) {
            this(principal, token, Optional.empty());
        }
    }

    /**
     * The client is refused.
     *
     * @param reason for the broker's log; it must hold no secret
     * @param isPublic whether the client gets the reason too, which must then not say that a user is unknown
     */
    record Failure(String reason, boolean isPublic) implements SaslStep {
        public Failure(String reason) {
            this(reason, false);
        }
    }

    /** There is no verdict now. The connection closes without a response, because clients retry that, but no failure. */
    record Busy(String reason) implements SaslStep {}
}
