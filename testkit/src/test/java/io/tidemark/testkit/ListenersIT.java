package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.text.internal.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One broker with ACLs and five Kafka listeners of different security. Each principal may describe the topic of its name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ListenersIT {
    private static final List<String> PRINCIPALS = List.of("ANONYMOUS", "partner", "app");

    private Path directory;
    private TestAuthority own;
    private TestAuthority foreign;
    private TidemarkCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        this.directory = directory;
        own = TestAuthority.in(directory.resolve("own"));
        foreign = TestAuthority.in(directory.resolve("foreign"));
        cluster = TidemarkCluster.builder()
                .set("tls.cert.file", own.broker(1).toString())
                .set("tls.ca.file", own.ca().toString())
                .set(
                        "zookeeper.digest.file",
                        Files.writeString(directory.resolve("digest"), "tidemark:secret")
                                .toString())
                .set("acl.enable", "true")
                .set("acl.super.users", "admin")
                .kafkaListener("OPEN", "PLAINTEXT")
                .kafkaListener("PARTNER", "SSL")
                .set("listener.name.partner.tls.ca.file", foreign.ca().toString())
                .set("listener.name.partner.ssl.client.auth", "requested")
                .set("listener.name.partner.ssl.principal.mapping.rules", "RULE:^CN=(.*)-test$/$1/,RULE:^CN=(.*)$/$1/")
                .kafkaListener("PUBLIC", "SASL_SSL")
                .set(
                        "listener.name.public.tls.cert.file",
                        foreign.run(1, "zookeeper", "1", "127.0.0.1").toString())
                .set("listener.name.public.ssl.client.auth", "required")
                .set("listener.name.public.sasl.enabled.mechanisms", "SCRAM-SHA-512")
                .kafkaListener("INSIDE", "SASL_PLAINTEXT")
                .set("listener.name.inside.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512")
                .set("sasl.plain.allow.plaintext", "true")
                .start();
        try (Admin admin = Admin.create(showing(own.client("admin"), tls("KAFKA", own)))) {
            for (String name : PRINCIPALS) {
                cluster.createTopic(name, 1);
                admin.createAcls(List.of(new AclBinding(
                                new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
                                new AccessControlEntry(
                                        "User:" + name, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                        .all()
                        .get();
            }
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "app", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "right")))
                    .all()
                    .get();
        }
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    // Fails if: KafkaLogins gives Caller.ANONYMOUS to an open listener although ACLs are enforced
    @Test
    void shouldRestrictAClientThatHasNotAuthenticated() {
        assertActsAs("ANONYMOUS", Map.of("bootstrap.servers", cluster.kafkaBootstrap("open")));
        assertActsAs("ANONYMOUS", tls("PARTNER", own));
    }

    // Fails if: KafkaLogins.judge leaves out withoutBrokers
    @Test
    void shouldTrustAListenersOwnCaOnlyThereAndNeverForABroker() {
        Path partner = foreign.client("partner-test");

        assertActsAs("partner", showing(partner, tls("PARTNER", own)));
        assertRefused(showing(partner, tls("KAFKA", own)), SslAuthenticationException.class);
        assertRefused(showing(foreign.broker(1), tls("PARTNER", own)), SslAuthenticationException.class);
        assertRefused(showing(own.client("admin"), tls("PARTNER", own)), SslAuthenticationException.class);
    }

    @Test
    void shouldServeAListenersOwnCertificateAndAskForBothACertificateAndAPassword() {
        Path device = own.client("partner");

        assertActsAs("app", showing(device, sasl("SCRAM-SHA-512", "right")));
        assertRefused(showing(device, sasl("SCRAM-SHA-512", "wrong")), SaslAuthenticationException.class);
        assertRefused(showing(device, sasl("SCRAM-SHA-256", "right")), UnsupportedSaslMechanismException.class);
        assertRefused(sasl("SCRAM-SHA-512", "right"), SslAuthenticationException.class);
    }

    @Test
    void shouldServeALinkWithEachSecurityProtocol() {
        Path partner = foreign.client("partner-test");

        assertLinkActsAs("ANONYMOUS", Map.of("bootstrap.servers", cluster.kafkaBootstrap("open")));
        assertLinkActsAs("ANONYMOUS", tls("PARTNER", own));
        assertLinkActsAs("partner", showing(partner, tls("PARTNER", own)));
        assertLinkActsAs("app", showing(own.client("partner"), sasl("SCRAM-SHA-512", "right")));
        assertLinkActsAs("app", at("INSIDE", "SASL_PLAINTEXT", sasl("SCRAM-SHA-512", "right")));
        assertLinkActsAs("app", at("INSIDE", "SASL_PLAINTEXT", sasl("PLAIN", "right")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void shouldTakeALinksKeyAndAuthoritiesFromJavasStores(String type) throws Exception {
        Pem pem = Pem.read(foreign.client("partner-test"));
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setCertificateEntry("ca", Pem.read(own.ca()).certificates().get(0));
        store.setKeyEntry(
                "own",
                pem.key(pem.certificates().get(0), Optional.empty()),
                "second".toCharArray(),
                pem.certificates().toArray(Certificate[]::new));
        Path file = directory.resolve(type);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "first".toCharArray());
        }
        Map<String, Object> settings = at("PARTNER", "SSL", new HashMap<>());
        for (String prefix : List.of("ssl.truststore.", "ssl.keystore.")) {
            settings.putAll(Map.of(prefix + "location", file.toString(), prefix + "password", "first"));
        }

        assertLinkFails(settings, "MISCONFIGURED", "ssl.keystore.password is not the password of the private key");
        settings.put("ssl.key.password", "second");
        assertLinkActsAs("partner", settings);
        settings.put("ssl.truststore.password", "third");
        assertLinkFails(settings, "MISCONFIGURED", "ssl.truststore.password is not the password of " + file);
    }

    @Test
    void shouldTakeALinksEncryptedKeyFromItsFileItself() throws Exception {
        Path partner = foreign.client("partner-test");
        Process openssl = new ProcessBuilder(
                        "openssl", "pkcs8", "-topk8", "-passout", "pass:first", "-in", partner.toString())
                .start();
        String pem = Files.readString(partner);
        Map<String, Object> settings = at("PARTNER", "SSL", new HashMap<>());
        settings.put("ssl.truststore.certificates", Files.readString(own.ca()).replace('\n', ' '));
        settings.put("ssl.keystore.certificate.chain", pem.substring(pem.indexOf("-----BEGIN CERTIFICATE")));
        settings.put(
                "ssl.keystore.key", new String(openssl.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));

        settings.put("ssl.key.password", "first");
        assertLinkActsAs("partner", settings);
        settings.put("ssl.key.password", "second");
        assertLinkFails(settings, "MISCONFIGURED", "has another password");
    }

    // Fails if: TlsStores sets no algorithm that identifies the endpoint
    @Test
    void shouldLetALinkCheckTheHostNameUnlessItsFileSaysNotTo() throws IOException {
        Map<String, Object> settings = tls("PARTNER", own);
        settings.put("bootstrap.servers", cluster.kafkaBootstrap("PARTNER").replace("127.0.0.1", "localhost"));

        assertLinkFails(settings, "DENIED", "certificate is refused: No ");
        settings.put("ssl.endpoint.identification.algorithm", "");
        assertLinkActsAs("ANONYMOUS", settings);
    }

    @Test
    void shouldTellALinkWhyItCannotConnect() throws IOException {
        assertLinkFails(tls("PARTNER", foreign), "DENIED", "certificate is not trusted");
        assertLinkFails(sasl("SCRAM-SHA-512", "right"), "DENIED", "wants a client certificate");
        assertLinkFails(
                at("INSIDE", "SASL_PLAINTEXT", sasl("SCRAM-SHA-512", "wrong")),
                "DENIED",
                "check the user and the password");
        assertLinkFails(
                at("INSIDE", "SASL_PLAINTEXT", sasl("SCRAM-SHA-256", "right")),
                "DENIED",
                "has not enabled SCRAM-SHA-256");
        assertLinkFails(at("OPEN", "SASL_PLAINTEXT", sasl("PLAIN", "right")), "MISCONFIGURED", "does not use SASL");
        assertLinkFails(at("INSIDE", "PLAINTEXT", new HashMap<>()), "DENIED", "if it wants SASL");
        assertLinkFails(at("PARTNER", "PLAINTEXT", new HashMap<>()), "", "security.protocol");
        assertLinkFails(tls("OPEN", own), "", "security.protocol");
    }

    private void assertLinkActsAs(String principal, Map<String, Object> settings) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() ->
                        assertThat(SourceProbe.topics(directory, settings)).isEqualTo("[" + principal + "]"));
    }

    private void assertLinkFails(Map<String, Object> settings, String kind, String cause) throws IOException {
        assertThat(SourceProbe.topics(directory, settings)).startsWith(kind).contains(cause);
    }

    private Map<String, Object> at(String listener, String protocol, Map<String, Object> settings) {
        settings.put("bootstrap.servers", cluster.kafkaBootstrap(listener));
        settings.put("security.protocol", protocol);
        return settings;
    }

    private static void assertActsAs(String principal, Map<String, Object> settings) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .untilAsserted(() -> {
                    try (Admin admin = Admin.create(settings)) {
                        assertThat(admin.listTopics().names().get()).containsExactly(principal);
                        assertThat(admin.describeCluster().nodes().get())
                                .extracting(node -> node.host() + ":" + node.port())
                                .containsExactly((String) settings.get("bootstrap.servers"));
                    }
                });
    }

    private static void assertRefused(Map<String, Object> settings, Class<? extends Exception> error) {
        try (Admin admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.listTopics().names().get()).hasCauseInstanceOf(error);
        }
    }

    private Map<String, Object> tls(String listener, TestAuthority trusted) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.kafkaBootstrap(listener),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                trusted.ca().toString()));
    }

    private Map<String, Object> sasl(String mechanism, String password) {
        Map<String, Object> settings = tls("PUBLIC", foreign);
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=app password=" + password
                        + ";");
        return settings;
    }

    private static Map<String, Object> showing(Path certificate, Map<String, Object> settings) {
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", certificate.toString());
        return settings;
    }
}
