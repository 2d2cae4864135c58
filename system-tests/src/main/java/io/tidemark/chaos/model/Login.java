package io.tidemark.chaos.model;

import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a client proves who it is: Tidemark's by a certificate, Kafka's by a password.
 *
 * @param secrets the run's {@link RunFolder#secrets}; empty in plaintext
 */
public record Login(Account account, Optional<Path> secrets) {
    /** The environment variable that names that directory to the process of another library. */
    public static final String VARIABLE = "CHAOS_SECRETS";

    /** The login of an account in that run. */
    public static Login of(Account account, RunFolder folder, RunInfo run) {
        return new Login(account, run.isSecure() ? Optional.of(folder.secrets()) : Optional.empty());
    }

    /** Before a JVM's first use of the network: with SASL, Kafka's client would ask DNS for the name of each broker's address. */
    public static void avoidDns() {
        System.getProperties().putIfAbsent("jdk.net.hosts.file", "/etc/hosts");
    }

    /** For Tidemark's clients. */
    public Optional<TlsFiles> tls() {
        return secrets.map(directory -> TlsFiles.of(ca(), directory.resolve(account + ".pem")));
    }

    /** A copy of the settings of a Kafka client, with those of this login. */
    public Map<String, Object> kafka(Map<String, Object> settings) {
        Map<String, Object> all = new TreeMap<>(settings);
        if (secrets.isPresent()) {
            String module = account.mechanism().equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
            all.put("security.protocol", "SASL_SSL");
            all.put("ssl.truststore.type", "PEM");
            all.put("ssl.truststore.location", ca().toString());
            all.put("sasl.mechanism", account.mechanism());
            all.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security." + module + " required username=\"" + account + "\" password=\""
                            + password() + "\";");
        }
        return all;
    }

    /** The authority's certificate; not in plaintext. */
    public Path ca() {
        return secrets.orElseThrow().resolve("ca.crt");
    }

    /** Not in plaintext. */
    public String password() {
        try {
            return Files.readString(secrets.orElseThrow().resolve(account + ".password"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the password of " + account, e);
        }
    }
}
