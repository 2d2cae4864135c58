package io.tidemark.core.config;

import static io.tidemark.core.config.SecurityKeys.require;

import io.tidemark.core.config.KafkaConfig.Protocol;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of the Kafka listener, and which of them go together. */
final class KafkaKeys {
    private static final String PROTOCOLS = "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL";
    private static final List<String> MECHANISMS =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", SaslConfig.OAUTHBEARER);

    static final ConfigKey<Optional<Address>> LISTENERS = address("kafka.listeners")
            .doc("Where Kafka's clients connect; empty turns this listener off."
                    + " A prefix such as SASL_SSL:// sets kafka.security.protocol.");
    static final ConfigKey<Optional<Address>> ADVERTISED_LISTENERS =
            address("kafka.advertised.listeners").doc("The address that Kafka's clients get in metadata.");
    static final ConfigKey<Optional<Protocol>> PROTOCOL = ConfigKey.of(
                    "kafka.security.protocol",
                    PROTOCOLS,
                    text -> text.isEmpty() ? Optional.<Protocol>empty() : Optional.of(protocol(text)))
            .withDefault("")
            .doc("Empty means SSL if the broker uses TLS, else PLAINTEXT."
                    + " With security.protocol=mtls, SSL clients need a certificate and PLAINTEXT is refused.");
    static final ConfigKey<List<String>> SASL_MECHANISMS = ConfigKey.of(
                    "sasl.enabled.mechanisms", "list of " + String.join(", ", MECHANISMS), KafkaKeys::mechanisms)
            .withDefault("SCRAM-SHA-256,SCRAM-SHA-512")
            .doc("The mechanisms that the Kafka listener offers with SASL_SSL or SASL_PLAINTEXT.");
    static final ConfigKey<Boolean> PLAIN_WITHOUT_TLS = ConfigKey.bool("sasl.plain.allow.plaintext")
            .withDefault("false")
            .doc("Whether PLAIN may be enabled with SASL_PLAINTEXT, which sends passwords unencrypted.");
    static final ConfigKey<Duration> MAX_IDLE = ConfigKey.millis("kafka.connections.max.idle.ms", 1_000)
            .withDefault("600000")
            .doc("A Kafka connection without a request for this long is closed.");
    static final ConfigKey<Boolean> AUTO_CREATE_TOPICS = ConfigKey.bool("auto.create.topics.enable")
            .withDefault("true")
            .doc("Whether a Kafka client's metadata request may create a topic that does not exist.");

    /** @param protocol the one that its prefix names, if any */
    record Address(Endpoint endpoint, Optional<Protocol> protocol) {}

    private KafkaKeys() {}

    static Optional<Listener> listener(Config config) {
        Optional<Endpoint> advertised = config.value(ADVERTISED_LISTENERS).map(Address::endpoint);
        return config.value(LISTENERS).map(bind -> new Listener(bind.endpoint(), advertised));
    }

    /** Throws {@link IllegalArgumentException} if keys contradict each other, or would bypass the gRPC listener's checks. */
    static KafkaConfig read(Config config, SecurityConfig security) {
        Optional<Listener> listener = listener(config);
        require(
                listener.isPresent() || config.value(ADVERTISED_LISTENERS).isEmpty(),
                ADVERTISED_LISTENERS,
                "kafka.listeners");
        Protocol protocol = chosen(config).orElse(security.tls().isPresent() ? Protocol.SSL : Protocol.PLAINTEXT);
        KafkaConfig kafka = new KafkaConfig(
                listener,
                protocol,
                protocol.usesSasl() ? config.value(SASL_MECHANISMS) : List.of(),
                config.value(MAX_IDLE),
                config.value(AUTO_CREATE_TOPICS));
        listener.ifPresent(open -> check(config, security, kafka, open));
        return kafka;
    }

    private static void check(Config config, SecurityConfig security, KafkaConfig kafka, Listener listener) {
        if (kafka.protocol().usesTls()) {
            require(
                    security.tls().isPresent(),
                    LISTENERS,
                    "tls.cert.file and security.protocol=tls or mtls to use " + kafka.protocol());
            SecurityKeys.requireCertifiable(listener, ADVERTISED_LISTENERS);
        } else {
            require(
                    !kafka.saslMechanisms().contains("PLAIN") || config.value(PLAIN_WITHOUT_TLS),
                    SASL_MECHANISMS,
                    "SASL_SSL for PLAIN, or sasl.plain.allow.plaintext=true to send passwords unencrypted");
        }
        if (kafka.protocol() == Protocol.PLAINTEXT) {
            // ACLs need mtls, so this also keeps anonymous clients away from a cluster that enforces them.
            require(
                    !security.mutual(),
                    LISTENERS,
                    "SSL, SASL_SSL or SASL_PLAINTEXT with security.protocol=mtls:"
                            + " PLAINTEXT would let clients bypass authentication and ACLs");
            if (security.tls().isEmpty() && config.value(SecurityKeys.PROTOCOL) == SecurityConfig.Protocol.AUTO) {
                SecurityKeys.requireLoopback(listener.bind(), LISTENERS);
            }
        }
    }

    private static Optional<Protocol> chosen(Config config) {
        List<Protocol> named = Stream.of(
                        config.value(PROTOCOL),
                        config.value(LISTENERS).flatMap(Address::protocol),
                        config.value(ADVERTISED_LISTENERS).flatMap(Address::protocol))
                .flatMap(Optional::stream)
                .distinct()
                .toList();
        if (named.size() > 1) {
            throw new IllegalArgumentException("\"" + PROTOCOL + "\", \"" + LISTENERS + "\" and \""
                    + ADVERTISED_LISTENERS + "\" must name the same protocol, not " + named);
        }
        return named.stream().findFirst();
    }

    private static ConfigKey<Optional<Address>> address(String name) {
        return ConfigKey.of(
                        name,
                        "host:port, kafka://host:port or PROTOCOL://host:port",
                        text -> text.isEmpty() ? Optional.<Address>empty() : Optional.of(parseAddress(text)))
                .withDefault("");
    }

    private static Address parseAddress(String text) {
        if (text.contains(",")) {
            throw new IllegalArgumentException("expected one address: a broker has one Kafka listener");
        }
        String[] parts = text.split("://", 2);
        String address = parts[parts.length - 1];
        // As in Kafka, no host means all addresses.
        Endpoint endpoint = Endpoint.parse(address.matches(":\\d+") ? "0.0.0.0" + address : address);
        boolean namesProtocol = parts.length == 2 && !parts[0].equals("kafka");
        return new Address(endpoint, namesProtocol ? Optional.of(protocol(parts[0])) : Optional.empty());
    }

    private static Protocol protocol(String text) {
        return Arrays.stream(Protocol.values())
                .filter(protocol -> protocol.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected the protocol " + PROTOCOLS));
    }

    private static List<String> mechanisms(String text) {
        List<String> names =
                Arrays.stream(text.split(",", -1)).map(String::trim).distinct().toList();
        if (!MECHANISMS.containsAll(names)) {
            throw new IllegalArgumentException("expected one or more of " + String.join(", ", MECHANISMS));
        }
        return names;
    }
}
