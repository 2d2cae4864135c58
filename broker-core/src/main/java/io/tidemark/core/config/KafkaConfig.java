package io.tidemark.core.config;

import io.tidemark.model.CertificateNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The listeners for Kafka's clients.
 *
 * @param listener the address of the first; empty if there is none
 * @param protocol that of the first
 * @param saslMechanisms those of the first
 * @param maxIdle after which a connection without requests is closed
 * @param autoCreateTopics whether a Metadata request may create the topics that it names
 * @param listeners all, in the order of {@code kafka.listeners}
 */
public record KafkaConfig(
        Optional<Listener> listener,
        Protocol protocol,
        List<String> saslMechanisms,
        Duration maxIdle,
        boolean autoCreateTopics,
        List<KafkaListenerConfig> listeners) {
    public KafkaConfig {
        saslMechanisms = List.copyOf(saslMechanisms);
        listeners = List.copyOf(listeners);
    }

    /** With at most one listener, which has no settings of its own. */
    public KafkaConfig(
            Optional<Listener> listener,
            Protocol protocol,
            List<String> saslMechanisms,
            Duration maxIdle,
            boolean autoCreateTopics) {
        this(
                listener,
                protocol,
                saslMechanisms,
                maxIdle,
                autoCreateTopics,
                listener.stream()
                        .map(address -> new KafkaListenerConfig(
                                KafkaListenerConfig.DEFAULT_NAME,
                                address,
                                protocol,
                                saslMechanisms,
                                Optional.empty(),
                                KafkaListenerConfig.ClientAuth.NONE,
                                CertificateNames.COMMON_NAME,
                                saslMechanisms.stream()
                                        .distinct()
                                        .collect(Collectors.toMap(
                                                name -> name,
                                                name -> new SaslConfig(Duration.ZERO, Optional.empty())))))
                        .toList());
    }

    /** Whether any listener uses SASL. */
    public boolean usesSasl() {
        return listeners.stream().anyMatch(each -> each.protocol().usesSasl());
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
