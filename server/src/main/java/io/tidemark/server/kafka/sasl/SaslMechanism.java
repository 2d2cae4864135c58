package io.tidemark.server.kafka.sasl;

import java.time.Duration;

/** The server's side of one SASL mechanism. Thread-safe. */
public interface SaslMechanism {
    /** As a client names it in SaslHandshake, such as {@code SCRAM-SHA-256}. */
    String name();

    /** Begins the authentication of one connection. */
    SaslSession start(String clientHost);

    /** The time within which a client must authenticate again (KIP-368); zero for none but that of its credential. */
    default Duration maxSession() {
        return Duration.ZERO;
    }
}
