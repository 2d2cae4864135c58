package io.tidemark.core.config;

import static io.tidemark.core.config.KafkaListenerConfig.DEFAULT_NAME;
import static io.tidemark.core.config.SecurityKeys.require;

import io.tidemark.core.config.KafkaConfig.Protocol;
import io.tidemark.core.config.KafkaListenerConfig.ClientAuth;
import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The keys of the Kafka listeners, and which of them go together. */
final class KafkaKeys {
    private static final String PROTOCOLS = "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL";
    private static final List<String> MECHANISMS =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", SaslConfig.OAUTHBEARER, KerberosConfig.GSSAPI);

    static final ConfigKey<Map<String, Endpoint>> LISTENERS = addresses("kafka.listeners")
            .doc("Where Kafka's clients connect; empty for nowhere."
                    + " NAME is a protocol such as SASL_SSL, or a name in listener.security.protocol.map.");
    static final ConfigKey<Map<String, Endpoint>> ADVERTISED_LISTENERS = addresses("kafka.advertised.listeners")
            .doc("The address that the clients of each Kafka listener get in metadata.");
    static final ConfigKey<Map<String, String>> PROTOCOL_MAP = ConfigKey.of(
                    "listener.security.protocol.map", "list of NAME:PROTOCOL", ListenerNames::protocolMap)
            .withDefault("")
            .doc("The protocol of each Kafka listener that is not named after its protocol.");
    static final ConfigKey<Optional<ClientAuth>> CLIENT_AUTH = ConfigKey.of(
                    "ssl.client.auth", "none, requested or required", KafkaKeys::clientAuth)
            .withDefault("")
            .doc("With required, SSL listeners need a client certificate even without security.protocol=mtls."
                    + " The other values take effect only for one listener, after listener.name.NAME.");
    static final ConfigKey<Optional<Protocol>> PROTOCOL = ConfigKey.of(
                    "kafka.security.protocol",
                    PROTOCOLS,
                    text -> text.isEmpty() ? Optional.<Protocol>empty() : Optional.of(protocol(text)))
            .withDefault("")
            .doc("The protocol of the first Kafka listener. Empty means what its name says;"
                    + " without a name, SSL if the broker uses TLS, else PLAINTEXT.");
    static final ConfigKey<List<String>> SASL_MECHANISMS = ConfigKey.of(
                    "sasl.enabled.mechanisms", "list of " + String.join(", ", MECHANISMS), KafkaKeys::mechanisms)
            .withDefault("SCRAM-SHA-256,SCRAM-SHA-512")
            .doc("The mechanisms that a Kafka listener offers with SASL_SSL or SASL_PLAINTEXT.");
    static final ConfigKey<Boolean> PLAIN_WITHOUT_TLS = ConfigKey.bool("sasl.plain.allow.plaintext")
            .withDefault("false")
            .doc("Whether PLAIN may be enabled with SASL_PLAINTEXT, which sends passwords unencrypted.");
    static final ConfigKey<Duration> MAX_IDLE = ConfigKey.millis("kafka.connections.max.idle.ms", 1_000)
            .withDefault("600000")
            .doc("A Kafka connection without a request for this long is closed.");
    static final ConfigKey<Boolean> AUTO_CREATE_TOPICS = ConfigKey.bool("auto.create.topics.enable")
            .withDefault("true")
            .doc("Whether a Kafka client's metadata request may create a topic that does not exist.");

    private KafkaKeys() {}

    /** By name, in the file's order. */
    static Map<String, Listener> listeners(Config config) {
        Map<String, Endpoint> advertised = config.value(ADVERTISED_LISTENERS);
        Map<String, Listener> listeners = new LinkedHashMap<>();
        config.value(LISTENERS)
                .forEach((name, bind) ->
                        listeners.put(name, new Listener(bind, Optional.ofNullable(advertised.get(name)))));
        if (isSingle(config)) {
            // Either key may name the only listener.
            Endpoint bind = config.value(LISTENERS).values().iterator().next();
            return Map.of(
                    names(config)
                            .filter(name -> !name.equals(DEFAULT_NAME))
                            .findFirst()
                            .orElse(DEFAULT_NAME),
                    new Listener(bind, advertised.values().stream().findFirst()));
        }
        return Collections.unmodifiableMap(listeners);
    }

    private static boolean isSingle(Config config) {
        return config.value(LISTENERS).size() == 1
                && config.value(ADVERTISED_LISTENERS).size() <= 1
                && names(config)
                                .filter(name -> !name.equals(DEFAULT_NAME))
                                .distinct()
                                .count()
                        <= 1;
    }

    private static Stream<String> names(Config config) {
        return Stream.of(LISTENERS, ADVERTISED_LISTENERS).flatMap(key -> config.value(key).keySet().stream());
    }

    /** Throws {@link IllegalArgumentException} if keys contradict each other, or would bypass the gRPC listener's checks. */
    static KafkaConfig read(Config config, SecurityConfig security) {
        if (!isSingle(config)) {
            config.value(ADVERTISED_LISTENERS)
                    .keySet()
                    .forEach(name -> require(
                            config.value(LISTENERS).containsKey(name),
                            ADVERTISED_LISTENERS,
                            "kafka.listeners to have the listener " + name + ", with the same protocol or name"));
        }
        Protocol unnamed =
                config.value(PROTOCOL).orElse(security.tls().isPresent() ? Protocol.SSL : Protocol.PLAINTEXT);
        List<KafkaListenerConfig> all = new ArrayList<>();
        listeners(config).forEach((name, address) -> {
            Protocol protocol = named(config, name, all.isEmpty()).orElse(unnamed);
            all.add(new KafkaListenerReader(name, protocol, config, security).read(address));
        });
        require(
                !config.value(CLIENT_AUTH).equals(Optional.of(ClientAuth.REQUIRED))
                        || security.mutual()
                        || all.stream().anyMatch(listener -> listener.protocol().usesTls()),
                CLIENT_AUTH,
                "a Kafka listener with SSL; security.protocol=mtls requires certificates from all clients");
        Optional<KafkaListenerConfig> first = all.stream().findFirst();
        return new KafkaConfig(
                first.map(KafkaListenerConfig::address),
                first.map(KafkaListenerConfig::protocol).orElse(unnamed),
                first.map(KafkaListenerConfig::saslMechanisms).orElse(List.of()),
                config.value(MAX_IDLE),
                config.value(AUTO_CREATE_TOPICS),
                all);
    }

    /** What a valid file allows although its author may not expect it. */
    static void warn(Config config, SecurityConfig security, Consumer<String> warnings) {
        List<KafkaListenerConfig> all = read(config, security).listeners();
        KerberosKeys.warn(all, config, warnings);
        config.value(CLIENT_AUTH)
                .ifPresent(value -> all.stream()
                        .filter(listener -> listener.protocol().usesTls() && listener.clientAuth() != value)
                        .filter(listener -> config.given(ListenerKeys.key(listener.name(), CLIENT_AUTH))
                                .isEmpty())
                        .forEach(listener -> warnings.accept("\"" + CLIENT_AUTH + "\" has no effect on "
                                + listener.name() + "; use " + ListenerKeys.key(listener.name(), CLIENT_AUTH))));
        for (KafkaListenerConfig listener : all) {
            if (listener.admitsAnonymous() && security.aclsEnforced()) {
                warnings.accept("anyone who can connect to the Kafka listener " + listener.name()
                        + " has the rights of the principal ANONYMOUS");
            }
        }
    }

    /** The protocol that the listener's name stands for; empty for a listener without a name. */
    private static Optional<Protocol> named(Config config, String name, boolean isFirst) {
        Map<String, String> map = config.value(PROTOCOL_MAP);
        Optional<Protocol> named = ListenerNames.protocolOf(name, map);
        if (named.isEmpty() && (!name.equals(DEFAULT_NAME) || map.containsKey(name))) {
            throw new IllegalArgumentException("\"" + LISTENERS + "\": expected the protocol " + PROTOCOLS
                    + ", or a name that " + PROTOCOL_MAP + " maps to one, not " + name);
        }
        require(isFirst || named.isPresent(), LISTENERS, "a NAME:// for each address but the first");
        Optional<Protocol> chosen = config.value(PROTOCOL);
        if (isFirst && named.isPresent() && chosen.isPresent() && !named.equals(chosen)) {
            throw new IllegalArgumentException("\"" + PROTOCOL + "\" and the first of \"" + LISTENERS
                    + "\" must name the same protocol, not " + chosen.get() + " and " + named.get());
        }
        return named;
    }

    private static ConfigKey<Map<String, Endpoint>> addresses(String name) {
        return ConfigKey.of(name, "host:port, or a list of NAME://host:port", ListenerNames::addresses)
                .withDefault("");
    }

    private static Optional<ClientAuth> clientAuth(String text) {
        Optional<ClientAuth> value = Arrays.stream(ClientAuth.values())
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst();
        if (value.isEmpty() && !text.isEmpty()) {
            throw new IllegalArgumentException("expected none, requested or required");
        }
        return value;
    }

    private static Protocol protocol(String text) {
        return Arrays.stream(Protocol.values())
                .filter(protocol -> protocol.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected the protocol " + PROTOCOLS));
    }

    /** Strimzi writes an empty list, and gives each listener its own. */
    private static List<String> mechanisms(String text) {
        if (text.isEmpty()) {
            return List.of();
        }
        List<String> names =
                Arrays.stream(text.split(",", -1)).map(String::trim).distinct().toList();
        if (!MECHANISMS.containsAll(names)) {
            throw new IllegalArgumentException("expected one or more of " + String.join(", ", MECHANISMS));
        }
        return names;
    }
}
