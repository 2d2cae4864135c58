package io.tidemark.chaos.cluster;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Makes the certificates and passwords of a secure run, as docs/security.md does.
 *
 * @param backdated whether a machine's clock may be set back, to before a certificate of today is valid
 */
record Secrets(Path home, RunFolder folder, boolean backdated) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int PASSWORD_BYTES = 16;

    /** Follows ZooKeeper's addresses. ACLs need digest authentication there, and that needs a chroot. */
    static String chroot(ClusterPlan plan) {
        return plan.secure() ? "/tidemark" : "";
    }

    static Path digest(RunFolder folder) {
        return folder.secrets().resolve("zookeeper.digest");
    }

    /** All but the brokers' certificates. The script makes a directory that only its user can read. */
    void create() {
        certs("ca", "");
        try {
            Files.writeString(digest(folder), "tidemark:" + password());
            for (Account account : Account.values()) {
                certs("client", account.toString());
                Files.writeString(folder.secrets().resolve(account + ".password"), password());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + folder.secrets(), e);
        }
    }

    void issue(Host broker, List<Endpoint> addresses) {
        certs(
                "broker",
                broker.id() + " "
                        + addresses.stream().map(Endpoint::host).distinct().collect(Collectors.joining(" ")));
    }

    Map<String, String> brokerSettings(Host broker) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("tls.cert.file", folder.secrets().resolve(broker + ".pem").toString());
        settings.put("tls.ca.file", folder.secrets().resolve("ca.crt").toString());
        settings.put("zookeeper.digest.file", digest(folder).toString());
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN");
        settings.put("acl.enable", "true");
        settings.put("acl.super.users", Account.OPERATOR.toString());
        return settings;
    }

    private void certs(String command, String arguments) {
        String clock = backdated ? "LD_PRELOAD=" + Shell.quote(FakeTime.library()) + " FAKETIME=-365d " : "";
        Shell.run(clock + "DAYS=3650 bash " + Shell.quote(home.resolve("bin/certs.sh")) + " " + command + " "
                + Shell.quote(folder.secrets()) + " " + arguments);
    }

    private static String password() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
