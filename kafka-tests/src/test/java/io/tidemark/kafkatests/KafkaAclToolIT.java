package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.certificates.TestAuthority;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's tool for ACLs works on a broker with mutual TLS, and the broker enforces what it stores. */
final class KafkaAclToolIT {
    @TempDir
    static Path directory;

    private static TestAuthority authority;
    private static Cluster cluster;
    private static String asAdmin;

    @BeforeAll
    static void start() throws IOException {
        List.of(Clients.OLDEST, Clients.NEWEST).forEach(Clients::jars);
        authority = TestAuthority.in(directory.resolve("tls"));
        cluster = new TidemarkCluster(
                directory.resolve("cluster"),
                1,
                Map.of(
                        "tls.cert.file",
                        authority.broker(1).toString(),
                        "tls.ca.file",
                        authority.ca().toString(),
                        "zookeeper.digest.file",
                        Files.writeString(directory.resolve("digest"), "tidemark:test-only")
                                .toString(),
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "ssl.principal.mapping.rules",
                        "RULE:^CN=(shop.|ann|scaler)$/$1/,DEFAULT",
                        "super.users",
                        "User:CN=admin"));
        Path file = directory.resolve("admin.properties");
        try (Writer writer = Files.newBufferedWriter(file)) {
            settings("admin").store(writer, null);
        }
        asAdmin = "--command-config " + file + " ";
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldAddListAndRemoveAclsThatTakeEffect(String version) throws Exception {
        String user = "shop" + version.charAt(0);
        String producer = "--allow-principal User:%s --producer --topic %s- --resource-pattern-type prefixed"
                .formatted(user, user);
        String list = asAdmin + "--list --resource-pattern-type match --topic " + user + "-orders";
        try (KafkaTools tools = new KafkaTools(version, cluster.bootstrap());
                Admin client = Admin.create(settings(user))) {
            tools.run("AclCommand", asAdmin + "--add " + producer).succeeded();
            tools.run(
                            "AclCommand",
                            asAdmin + "--add --deny-principal User:* --operation Create --topic " + user + "-audit")
                    .succeeded();

            assertThat(tools.run("AclCommand", list).succeeded())
                    .contains(
                            "name=" + user + "-, patternType=PREFIXED",
                            "principal=User:" + user + ", host=*, operation=WRITE")
                    .doesNotContain("DENY");
            create(client, user + "-orders");
            assertThatThrownBy(() -> create(client, user + "-audit"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> create(client, "other")).hasCauseInstanceOf(TopicAuthorizationException.class);

            tools.run("AclCommand", asAdmin + "--remove --force " + producer).succeeded();

            assertThat(tools.run("AclCommand", list).succeeded()).doesNotContain("User:" + user);
            assertThatThrownBy(() -> create(client, user + "-more"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void shouldStoreTheRightsOfClients() throws Exception {
        try (KafkaTools tools = new KafkaTools(Clients.NEWEST, cluster.bootstrap())) {
            String add = asAdmin + "--add --allow-principal User:ann --topic t ";

            Program consumer = tools.run("AclCommand", add + "--consumer --group g");
            Program producer = tools.run("AclCommand", add + "--producer --idempotent");
            Program creator = tools.run("AclCommand", add + "--cluster --operation Create");

            consumer.succeeded();
            producer.succeeded();
            assertThat(tools.run("AclCommand", asAdmin + "--list --group g").succeeded())
                    .contains("resourceType=GROUP, name=g", "principal=User:ann, host=*, operation=READ");
            assertThat(tools.run("AclCommand", asAdmin + "--list --topic t").succeeded())
                    .contains("principal=User:ann, host=*, operation=WRITE");
            creator.succeeded();
            assertThat(tools.run("AclCommand", asAdmin + "--list --cluster").succeeded())
                    .contains("operation=CREATE", "operation=IDEMPOTENT_WRITE");
        }
    }

    @Test
    void shouldGrantNoMoreThanKafka() throws Exception {
        try (KafkaTools tools = new KafkaTools(Clients.NEWEST, cluster.bootstrap());
                Admin admin = Admin.create(settings("admin"));
                Admin scaler = Admin.create(settings("scaler"))) {
            create(admin, "guarded");
            String add = asAdmin + "--add --topic guarded --allow-principal ";
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "guarded");
            Map<ConfigResource, Collection<AlterConfigOp>> change = Map.of(
                    topic, List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET)));

            tools.run("AclCommand", add + "User:scaler --allow-host 192.0.2.0/24 --operation Alter")
                    .succeeded();
            assertThatThrownBy(() -> scaler.createPartitions(Map.of("guarded", NewPartitions.increaseTo(2)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);

            tools.run("AclCommand", add + "User:scaler --allow-host 127.0.0.1 --operation Alter")
                    .succeeded();
            scaler.createPartitions(Map.of("guarded", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            assertThatThrownBy(
                            () -> scaler.incrementalAlterConfigs(change).all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);

            tools.run("AclCommand", add + "User:scaler --operation AlterConfigs")
                    .succeeded();
            scaler.incrementalAlterConfigs(change).all().get();
            assertThat(scaler.describeConfigs(List.of(topic))
                            .all()
                            .get()
                            .get(topic)
                            .get("retention.ms")
                            .value())
                    .isEqualTo("1");
        }
    }

    private static void create(Admin client, String topic) throws Exception {
        client.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static Properties settings(String principal) {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.ca().toString(),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                authority.client(principal).toString()));
        return settings;
    }
}
