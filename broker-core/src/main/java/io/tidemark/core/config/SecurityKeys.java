package io.tidemark.core.config;

import io.tidemark.model.Acl;
import io.tidemark.model.CertificateNames;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Principal;
import io.tidemark.model.TlsFiles;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
            .doc("Interval between checks of the PEM files and keytabs for changes.");
    static final ConfigKey<Optional<Path>> ZOOKEEPER_CERT_FILE = file("zookeeper.tls.cert.file")
            .doc("PEM file with a private key and its certificate; if set, connections to ZooKeeper use TLS.");
    static final ConfigKey<Boolean> ACL_ENABLE = ConfigKey.bool("acl.enable")
            .withDefault("false")
            .doc("Whether clients may do only what ACLs allow. Needs mtls and zookeeper.digest.file.");
    static final ConfigKey<List<Principal>> SUPER_USERS = ConfigKey.of(
                    "acl.super.users", "list, separated by commas", SecurityKeys::principals)
            .withDefault("")
            .doc("Principals that may do everything.");
    static final ConfigKey<List<Principal>> KAFKA_SUPER_USERS = ConfigKey.of(
                    "super.users", "User:NAME, separated by semicolons", SecurityKeys::kafkaPrincipals)
            .withDefault("")
            .doc("More principals that may do everything. A name here may have commas.");
    static final ConfigKey<Boolean> ALLOW_EVERYONE = ConfigKey.bool("allow.everyone.if.no.acl.found")
            .withDefault("false")
            .doc(
                    "Whether every client may do everything with a resource that no ACL is about. The cluster is such a resource too.");
    static final ConfigKey<CertificateNames> MAPPING_RULES = ConfigKey.of(
                    "ssl.principal.mapping.rules",
                    "DEFAULT or RULE:PATTERN/REPLACEMENT/, separated by commas",
                    CertificateNames::new)
            .withDefault("")
            .doc(
                    "How the subject of a client's certificate becomes its principal. Empty takes the common name, DEFAULT the whole subject.");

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
                Stream.concat(config.value(SUPER_USERS).stream(), config.value(KAFKA_SUPER_USERS).stream())
                        .distinct()
                        .toList(),
                config.value(ALLOW_EVERYONE),
                config.value(MAPPING_RULES));
    }

    private static void requireCertifiable(
            Config config, ConfigKey<Endpoint> bind, ConfigKey<Optional<Endpoint>> advertised) {
        requireCertifiable(new Listener(config.value(bind), config.value(advertised)), advertised);
    }

    /** Java's TLS refuses a name with an underscore, and gRPC takes the name to verify from a URI. */
    static void requireCertifiable(Listener listener, ConfigKey<?> advertised) {
        String host = listener.advertised().orElse(listener.bind()).host();
        try {
            var _ = new URI(null, host, null, null);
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

    /** Whether it is one of the keys here that have marked a file as Kafka's since before they had an effect. */
    static boolean isKafkas(String key) {
        return Stream.of(KAFKA_SUPER_USERS, ALLOW_EVERYONE, MAPPING_RULES, KerberosKeys.RULES, KerberosKeys.SERVICE)
                .anyMatch(each -> each.name().equals(key));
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

    static ConfigKey<Optional<Path>> file(String name) {
        return ConfigKey.of(name, "path", text -> text.isEmpty() ? Optional.<Path>empty() : Optional.of(Path.of(text)))
                .withDefault("");
    }

    /** Every caller is a User, so a principal of another type is nobody. */
    private static List<Principal> kafkaPrincipals(String text) {
        List<Principal> users = new ArrayList<>();
        for (String item : text.split(";", -1)) {
            String[] parts = item.trim().split(":", 2);
            if (parts.length == 2 && parts[0].equals(Acl.USER)) {
                users.add(new Principal(parts[1]));
            } else if (parts.length == 1 && !item.isBlank()) {
                throw new IllegalArgumentException("expected User:NAME, separated by semicolons");
            }
        }
        return List.copyOf(users);
    }

    private static List<Principal> principals(String text) {
        // Commas would cut a certificate's subject into several names.
        if (text.contains("=") || text.contains(";") || text.contains(Acl.USER + ":")) {
            throw new IllegalArgumentException("expected plain names; for subjects and User:NAME, use super.users");
        }
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(name -> new Principal(name.trim()))
                        .toList();
    }
}
