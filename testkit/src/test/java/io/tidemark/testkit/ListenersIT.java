package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.certificates.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

/** One broker with ACLs and four Kafka listeners of different security. Each principal may describe the topic of its name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ListenersIT {
    private static final List<String> PRINCIPALS = List.of("ANONYMOUS", "partner", "app");

    private TestAuthority own;
    private TestAuthority foreign;
    private TidemarkCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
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
