package io.tidemark.core.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The listener for Kafka's clients.
 *
 * @param listener empty if it is off
 * @param protocol with SSL, clients need a certificate if {@link SecurityConfig#mutual}; with SASL_SSL they never do
 * @param saslMechanisms Kafka's names of those that are offered; empty without SASL
 * @param maxIdle after which a connection without requests is closed
 * @param autoCreateTopics whether a Metadata request may create the topics that it names
 */
public record KafkaConfig(
        Optional<Listener> listener,
        Protocol protocol,
        List<String> saslMechanisms,
        Duration maxIdle,
        boolean autoCreateTopics) {
    public KafkaConfig {
        saslMechanisms = List.copyOf(saslMechanisms);
    }

    /** Kafka's security protocols. */
    public enum Protocol {
        PLAINTEXT,
        SSL,
        SASL_PLAINTEXT,
        SASL_SSL;

        public boolean usesTls() {
            return this == SSL || this == SASL_SSL;
        }

        public boolean usesSasl() {
            return this == SASL_PLAINTEXT || this == SASL_SSL;
        }
    }
}
