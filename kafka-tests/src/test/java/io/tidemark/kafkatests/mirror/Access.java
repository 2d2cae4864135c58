package io.tidemark.kafkatests.mirror;

import io.tidemark.kafkatests.Clients;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** How an application reaches a cluster, in the settings of both libraries. */
record Access(Map<String, Object> java, Map<String, Object> librdkafka) {
    static Access plaintext(String bootstrap) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
        return new Access(settings, settings);
    }

    /** With a password and without TLS. Java's clients use SCRAM. */
    static Access sasl(String bootstrap, String user, String password) {
        return plaintext(bootstrap)
                .with(Map.of("security.protocol", "SASL_PLAINTEXT"), Map.of("security.protocol", "SASL_PLAINTEXT"))
                .with(
                        Clients.login("SCRAM-SHA-512", user, password),
                        Map.of(
                                "sasl.mechanism",
                                Readers.LIBRDKAFKA_MECHANISM,
                                "sasl.username",
                                user,
                                "sasl.password",
                                password));
    }

    /** The same login over TLS. */
    Access trusting(Path ca) {
        return with(
                Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        ca.toString()),
                Map.of("security.protocol", "SASL_SSL", "ssl.ca.location", ca.toString()));
    }

    private Access with(Map<String, Object> forJava, Map<String, Object> forLibrdkafka) {
        Access access = new Access(new HashMap<>(java), new HashMap<>(librdkafka));
        access.java.putAll(forJava);
        access.librdkafka.putAll(forLibrdkafka);
        return access;
    }
}
