package io.tidemark.core.config;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.CertificateNames;
import io.tidemark.model.TlsFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One listener for Kafka's clients.
 *
 * @param name in upper case
 * @param saslMechanisms Kafka's names of those that are offered; empty without SASL
 * @param tls its certificate, and the authorities of its clients' certificates; empty without TLS
 * @param clientAuth NONE without TLS
 * @param certificateNames how a client's certificate gives its principal
 * @param sasl the settings of each of its mechanisms
 */
public record KafkaListenerConfig(
        String name,
        Listener address,
        KafkaConfig.Protocol protocol,
        List<String> saslMechanisms,
        Optional<TlsFiles> tls,
        ClientAuth clientAuth,
        CertificateNames certificateNames,
        Map<String, SaslConfig> sasl) {
    /** The name of a listener whose address has no prefix, or {@code kafka://}. */
    public static final String DEFAULT_NAME = BrokerRegistration.DEFAULT_KAFKA_LISTENER;

    public KafkaListenerConfig {
        saslMechanisms = List.copyOf(saslMechanisms);
        sasl = Map.copyOf(sasl);
    }

    /** Whether clients are asked for a certificate: the values of {@code ssl.client.auth}. */
    public enum ClientAuth {
        NONE,
        REQUESTED,
        REQUIRED
    }

    /** Whether a client can connect with neither SASL nor a certificate. */
    public boolean admitsAnonymous() {
        return !protocol.usesSasl() && clientAuth != ClientAuth.REQUIRED;
    }
}
