package io.tidemark.kafkatests;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.cli.dev.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** Tidemark with mutual TLS and ACLs, whose Kafka listeners offer every mechanism over SASL_SSL. Its super user is {@code admin}. */
public final class SecuredCluster implements Cluster {
    public static final String ADMIN_PASSWORD = "root-of-all-rights";
    public static final String ZOOKEEPER_PASSWORD = "open-sesame";

    private final Path directory;
    private final TestAuthority authority;
    private final Path adminCertificate;
    private final Path digest;
    private final TidemarkCluster cluster;

    public SecuredCluster(Path directory) throws IOException {
        this(directory, 1, Map.of());
    }

    public SecuredCluster(Path directory, int brokers, Map<String, String> overrides) throws IOException {
        this.directory = directory;
        authority = TestAuthority.in(directory.resolve("tls"));
        adminCertificate = authority.client("admin");
        digest = Files.writeString(directory.resolve("digest"), "tidemark:" + ZOOKEEPER_PASSWORD);
        for (int id = 1; id <= brokers; id++) {
            authority.broker(id);
        }
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "tls.cert.file",
                authority.directory().resolve("broker-{id}.pem").toString());
        settings.put("tls.ca.file", authority.ca().toString());
        settings.put("zookeeper.digest.file", digest.toString());
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("acl.enable", "true");
        settings.put("acl.super.users", "admin");
        settings.put("kafka.security.protocol", "SASL_SSL");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        settings.putAll(overrides);
        cluster = new TidemarkCluster(directory.resolve("cluster"), brokers, settings);
        try {
            tidemark("user create admin --password-stdin", ADMIN_PASSWORD).succeeded();
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    public TestAuthority authority() {
        return authority;
    }

    /** To stop or kill brokers. */
    public LocalCluster local() {
        return cluster.local();
    }

    @Override
    public String bootstrap() {
        return cluster.bootstrap();
    }

    /** As the super user. */
    @Override
    public Admin admin() {
        return Admin.create(sasl("SCRAM-SHA-512", "admin", ADMIN_PASSWORD));
    }

    /** The settings of a Java client without a certificate; the caller may add to them. */
    public Map<String, Object> tls() {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap(),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.ca().toString()));
    }

    /** The settings of a Java client with a password. */
    public Map<String, Object> sasl(String mechanism, String user, String password) {
        Map<String, Object> settings = tls();
        settings.put("security.protocol", "SASL_SSL");
        settings.putAll(Clients.login(mechanism, user, password));
        return settings;
    }

    /** Runs a {@code tidemark} command as the super user. Spaces separate its words. */
    public Program tidemark(String words, String input) {
        return run(words, input, connection().toArray(String[]::new));
    }

    /** The options with which a command reaches this cluster as the super user. */
    public List<String> connection() {
        return List.of(
                "-b",
                cluster.local().bootstrap(),
                "--tls-ca",
                authority.ca().toString(),
                "--tls-cert",
                adminCertificate.toString());
    }

    /** Every ZooKeeper node with its content, as {@code tidemark zk} prints them. */
    public String zooKeeperNodes() throws IOException {
        String setting = Files.readAllLines(brokerFile()).stream()
                .filter(line -> line.startsWith("zookeeper.connect="))
                .findFirst()
                .orElseThrow();
        return run("zk tree -o json", "", "-z", setting.split("=", 2)[1], "--digest-file", digest.toString())
                .succeeded();
    }

    /** Restarts broker 1 with another {@code kafka.security.protocol}. */
    public void restartWith(String protocol) throws IOException {
        Files.writeString(
                brokerFile(),
                Files.readString(brokerFile()).replaceFirst("(kafka\\.security\\.protocol=).*", "$1" + protocol));
        cluster.local().restart("1");
    }

    private Path brokerFile() {
        return directory.resolve("cluster/broker-1/server.properties");
    }

    private static Program run(String words, String input, String... options) {
        List<String> command = new ArrayList<>(List.of(System.getProperty("tidemark.home") + "/bin/tidemark"));
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of(options));
        return Program.run(command, input);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
