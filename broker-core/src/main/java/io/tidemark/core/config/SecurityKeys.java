package io.tidemark.core.config;

import io.tidemark.model.Endpoint;
import io.tidemark.model.Principal;
import io.tidemark.model.TlsFiles;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The keys of TLS and ACLs, and which of them go together. */
final class SecurityKeys {
    static final ConfigKey<SecurityConfig.Protocol> PROTOCOL = ConfigKey.oneOf(
                    "security.protocol", SecurityConfig.Protocol.class)
            .withDefault("auto")
            .doc(
                    "With mtls clients need a certificate, with tls only brokers do; auto means mtls if tls.cert.file is set, otherwise plaintext on loopback only.");
    static final ConfigKey<Optional<Path>> CERT_FILE =
            file("tls.cert.file").doc("PEM file with this broker's certificate; its common name is broker-ID.");
    static final ConfigKey<Optional<Path>> KEY_FILE =
            file("tls.key.file").doc("PEM file with the private key, unless that is in tls.cert.file.");
    static final ConfigKey<Optional<Path>> CA_FILE =
            file("tls.ca.file").doc("PEM file with the certificate authorities that are trusted.");
    static final ConfigKey<Duration> RELOAD_INTERVAL = ConfigKey.millis("tls.reload.interval.ms", 100)
            .withDefault("10000")
            .doc("Interval between checks of the PEM files for changes.");
    static final ConfigKey<Optional<Path>> ZOOKEEPER_CERT_FILE = file("zookeeper.tls.cert.file")
            .doc("PEM file with a private key and its certificate; if set, connections to ZooKeeper use TLS.");
    static final ConfigKey<Boolean> ACL_ENABLE = ConfigKey.bool("acl.enable")
            .withDefault("false")
            .doc("Whether clients may do only what ACLs allow. Needs mtls and zookeeper.digest.file.");
    static final ConfigKey<List<Principal>> SUPER_USERS = ConfigKey.of(
                    "acl.super.users", "list, separated by commas", SecurityKeys::principals)
            .withDefault("")
            .doc("Principals that may do everything.");

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|::1|(0:){7}1");

    private SecurityKeys() {}

    /** Throws {@link IllegalArgumentException} if keys contradict each other, or protect less than they seem to. */
    static SecurityConfig read(Config config) {
        SecurityConfig.Protocol protocol = protocol(config);
        boolean encrypted = protocol != SecurityConfig.Protocol.PLAINTEXT;
        boolean mutual = protocol == SecurityConfig.Protocol.MTLS;
        require(!encrypted || config.value(CERT_FILE).isPresent(), PROTOCOL, "tls.cert.file");
        if (encrypted) {
            requireCertifiable(config, BrokerKeys.LISTENERS, BrokerKeys.ADVERTISED_LISTENERS);
            requireCertifiable(config, BrokerKeys.PEER_LISTENERS, BrokerKeys.PEER_ADVERTISED_LISTENERS);
        }
        if (config.value(ACL_ENABLE)) {
            require(mutual, ACL_ENABLE, "security.protocol=mtls, which identifies clients");
            require(
                    config.given(BrokerKeys.ZOOKEEPER_DIGEST_FILE)
                            .filter(name -> !name.isEmpty())
                            .isPresent(),
                    ACL_ENABLE,
                    "zookeeper.digest.file: without it, anyone who can connect to ZooKeeper can change the ACLs");
        }
        return new SecurityConfig(
                encrypted ? files(config, CERT_FILE, config.value(KEY_FILE)) : Optional.empty(),
                mutual,
                config.value(RELOAD_INTERVAL),
                files(config, ZOOKEEPER_CERT_FILE, Optional.empty()),
                config.value(ACL_ENABLE),
                config.value(SUPER_USERS));
    }

    private static void requireCertifiable(
            Config config, ConfigKey<Endpoint> bind, ConfigKey<Optional<Endpoint>> advertised) {
        requireCertifiable(new Listener(config.value(bind), config.value(advertised)), advertised);
    }

    /** Java's TLS refuses a name with an underscore, and gRPC takes the name to verify from a URI. */
    static void requireCertifiable(Listener listener, ConfigKey<?> advertised) {
        String host = listener.advertised().orElse(listener.bind()).host();
        try {
            var unused = new URI(null, host, null, null);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "\"" + advertised + "\" needs another host than \"" + host + "\": TLS cannot verify a name"
                            + " with an underscore, or whose last part begins with a digit",
                    e);
        }
    }

    private static SecurityConfig.Protocol protocol(Config config) {
        if (config.value(PROTOCOL) != SecurityConfig.Protocol.AUTO) {
            return config.value(PROTOCOL);
        }
        if (config.value(CERT_FILE).isPresent()) {
            return SecurityConfig.Protocol.MTLS;
        }
        for (ConfigKey<Endpoint> listener : List.of(BrokerKeys.LISTENERS, BrokerKeys.PEER_LISTENERS)) {
            requireLoopback(config.value(listener), listener);
        }
        return SecurityConfig.Protocol.PLAINTEXT;
    }

    static boolean isLoopback(Endpoint bind) {
        return LOOPBACK.matcher(bind.host()).matches();
    }

    static void requireLoopback(Endpoint bind, ConfigKey<?> key) {
        require(
                isLoopback(bind),
                key,
                "tls.cert.file to listen beyond loopback, or security.protocol=plaintext to accept anyone who can connect");
    }

    private static Optional<TlsFiles> files(Config config, ConfigKey<Optional<Path>> certificate, Optional<Path> key) {
        if (config.value(certificate).isEmpty()) {
            return Optional.empty();
        }
        require(config.value(CA_FILE).isPresent(), certificate, "tls.ca.file");
        return config.value(CA_FILE).map(ca -> new TlsFiles(ca, config.value(certificate), key));
    }

    static void require(boolean holds, ConfigKey<?> key, String what) {
        if (!holds) {
            throw new IllegalArgumentException("\"" + key + "\" needs " + what);
        }
    }

    private static ConfigKey<Optional<Path>> file(String name) {
        return ConfigKey.of(name, "path", text -> text.isEmpty() ? Optional.<Path>empty() : Optional.of(Path.of(text)))
                .withDefault("");
    }

    private static List<Principal> principals(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(name -> new Principal(name.trim()))
                        .toList();
    }
}
