package io.tidemark.core.config;

import static io.tidemark.core.config.SecurityKeys.require;

import io.tidemark.core.config.KafkaConfig.Protocol;
import io.tidemark.core.config.KafkaListenerConfig.ClientAuth;
import io.tidemark.model.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the security of one Kafka listener. Throws {@link IllegalArgumentException} if it protects less than it seems to. Pure. */
final class KafkaListenerReader {
    private final String name;
    private final Protocol protocol;
    private final Config broker;
    private final Config values;
    private final SecurityConfig security;

    KafkaListenerReader(String name, Protocol protocol, Config broker, SecurityConfig security) {
        this.name = name;
        this.protocol = protocol;
        this.broker = broker;
        this.values = ListenerKeys.of(name, broker);
        this.security = security;
    }

    KafkaListenerConfig read(Listener address) {
        ClientAuth clientAuth = clientAuth();
        List<String> mechanisms = protocol.usesSasl() ? values.value(KafkaKeys.SASL_MECHANISMS) : List.of();
        require(
                !protocol.usesSasl() || !mechanisms.isEmpty(),
                KafkaKeys.SASL_MECHANISMS,
                "a mechanism for " + name + ", or " + key(KafkaKeys.SASL_MECHANISMS));
        KafkaListenerConfig listener = new KafkaListenerConfig(
                name,
                address,
                protocol,
                mechanisms,
                protocol.usesTls() ? Optional.of(files(clientAuth)) : Optional.empty(),
                clientAuth,
                values.value(SecurityKeys.MAPPING_RULES),
                mechanisms.stream()
                        .collect(Collectors.toMap(
                                each -> each,
                                each -> SaslKeys.read(ListenerKeys.ofMechanism(each, values), List.of(each)))));
        if (protocol.usesTls()) {
            SecurityKeys.requireCertifiable(address, KafkaKeys.ADVERTISED_LISTENERS);
        } else {
            checkPlaintext(listener);
        }
        require(
                protocol.usesSasl() || own(KafkaKeys.SASL_MECHANISMS).isEmpty(),
                key(KafkaKeys.SASL_MECHANISMS),
                "SASL_SSL or SASL_PLAINTEXT, but " + name + " uses " + protocol);
        if (listener.admitsAnonymous()) {
            checkAnonymous(address);
        }
        var _ = KerberosKeys.read(listener, broker);
        return listener;
    }

    /** As in Kafka (KIP-684), only the listener's own key makes SASL_SSL ask for certificates. The broker's key never weakens mtls. */
    private ClientAuth clientAuth() {
        boolean required =
                security.mutual() || broker.value(KafkaKeys.CLIENT_AUTH).equals(Optional.of(ClientAuth.REQUIRED));
        return own(KafkaKeys.CLIENT_AUTH)
                .flatMap(value -> value)
                .orElse(required && protocol == Protocol.SSL ? ClientAuth.REQUIRED : ClientAuth.NONE);
    }

    private TlsFiles files(ClientAuth clientAuth) {
        Optional<Path> own = ownFile(SecurityKeys.CERT_FILE);
        Optional<Path> ownKey = ownFile(SecurityKeys.KEY_FILE);
        require(
                own.isPresent() || ownKey.isEmpty(),
                key(SecurityKeys.KEY_FILE),
                key(SecurityKeys.CERT_FILE).name());
        Optional<Path> certificate = own.or(() -> security.tls().flatMap(TlsFiles::certificate));
        require(
                certificate.isPresent(),
                KafkaKeys.LISTENERS,
                "tls.cert.file and security.protocol=tls or mtls to use " + protocol + ", or "
                        + key(SecurityKeys.CERT_FILE));
        Optional<Path> ca = values.value(SecurityKeys.CA_FILE);
        require(
                ca.isPresent() || clientAuth == ClientAuth.NONE,
                KafkaKeys.CLIENT_AUTH,
                "tls.ca.file or " + key(SecurityKeys.CA_FILE));
        // A listener that asks for no certificate never consults its CAs.
        return new TlsFiles(
                ca.or(() -> certificate).orElseThrow(),
                certificate,
                own.isPresent() ? ownKey : security.tls().flatMap(TlsFiles::key));
    }

    private void checkPlaintext(KafkaListenerConfig listener) {
        String tls = "SSL or SASL_SSL, but " + name + " uses " + protocol;
        require(listener.clientAuth() == ClientAuth.NONE, key(KafkaKeys.CLIENT_AUTH), tls);
        for (ConfigKey<Optional<Path>> file :
                List.of(SecurityKeys.CERT_FILE, SecurityKeys.KEY_FILE, SecurityKeys.CA_FILE)) {
            require(ownFile(file).isEmpty(), key(file), tls);
        }
        require(
                !listener.saslMechanisms().contains("PLAIN") || values.value(KafkaKeys.PLAIN_WITHOUT_TLS),
                own(KafkaKeys.SASL_MECHANISMS).isPresent() ? key(KafkaKeys.SASL_MECHANISMS) : KafkaKeys.SASL_MECHANISMS,
                "SASL_SSL for PLAIN, or sasl.plain.allow.plaintext=true to send passwords unencrypted to " + name);
    }

    private void checkAnonymous(Listener address) {
        require(
                !security.mutual() || security.aclsEnforced(),
                KafkaKeys.LISTENERS,
                "SSL with client certificates, SASL_SSL or SASL_PLAINTEXT with security.protocol=mtls: " + name
                        + " would let clients bypass authentication. Set acl.enable=true to restrict them as the"
                        + " principal ANONYMOUS, or security.protocol=tls to let anyone do anything");
        if (security.tls().isEmpty() && broker.value(SecurityKeys.PROTOCOL) == SecurityConfig.Protocol.AUTO) {
            SecurityKeys.requireLoopback(address.bind(), KafkaKeys.LISTENERS);
        }
    }

    private Optional<Path> ownFile(ConfigKey<Optional<Path>> key) {
        return own(key).flatMap(file -> file);
    }

    private <T> Optional<T> own(ConfigKey<T> key) {
        return broker.given(key(key));
    }

    private <T> ConfigKey<T> key(ConfigKey<T> key) {
        return ListenerKeys.key(name, key);
    }
}
