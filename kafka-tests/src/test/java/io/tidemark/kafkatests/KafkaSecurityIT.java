package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.files.LiveFiles;
import io.tidemark.model.ScramCredential;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's clients against a broker with TLS, SASL and ACLs. The last tests restart the broker and read its logs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KafkaSecurityIT {
    /** SASLprep would change the ligature. */
    private static final String PASSWORD = "tide=ﬁve,pässe";

    private static final String WRONG_PASSWORD = "not-the-right-one";
    private static final String OTHER_PASSWORD = "second-of-its-kind";
    private static final String TOPIC = "orders";
    /** As in Kafka, these need no right. ListGroups and ListTransactions list only what the caller may describe. */
    private static final Set<ApiKeys> OPEN = Set.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.SASL_HANDSHAKE,
            ApiKeys.SASL_AUTHENTICATE,
            ApiKeys.LIST_GROUPS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_CLUSTER);

    private final List<String> secrets = new ArrayList<>(List.of(
            PASSWORD,
            WRONG_PASSWORD,
            OTHER_PASSWORD,
            SecuredCluster.ADMIN_PASSWORD,
            SecuredCluster.ZOOKEEPER_PASSWORD));
    private Path directory;
    private SecuredCluster cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = new SecuredCluster(directory);
        cluster.tidemark(
                        "user create app --password-file "
                                + Files.writeString(directory.resolve("password"), PASSWORD + "\n"),
                        "")
                .succeeded();
        cluster.tidemark("acl create --principal app --operation read,write --topic " + TOPIC, "")
                .succeeded();
        admin = cluster.admin();
        admin.createTopics(
                        List.of(new NewTopic(TOPIC, 1, (short) 1), new NewTopic(GuardedRequests.TOPIC, 1, (short) 1)))
                .all()
                .get();
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.GROUP, "app", PatternType.LITERAL),
                        new AccessControlEntry("User:app", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get();
        admin.alterConsumerGroupOffsets(
                        GuardedRequests.TOPIC, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void shouldAcceptOnlyTheRightPasswordAndNotRevealWhoExists(String mechanism) throws Exception {
        assertActsAsApp(cluster.sasl(mechanism, "app", PASSWORD));

        assertThat(refusal(mechanism, "app", WRONG_PASSWORD)).isEqualTo(refusal(mechanism, "nobody", PASSWORD));
    }

    @Test
    void shouldServeKcat() throws IOException {
        Clients.require(Program.run(List.of("sh", "-c", "command -v kcat")).status() == 0, "kcat");

        kcat("SCRAM-SHA-256", PASSWORD, "-P").succeeded();
        kcat("PLAIN", PASSWORD, "-P").succeeded();
        assertThat(kcat("SCRAM-SHA-512", PASSWORD, "-Ceo-2").succeeded()).isEqualTo("kcat\nkcat\n");
        assertThat(kcat("SCRAM-SHA-512", WRONG_PASSWORD, "-Ce").err()).contains("invalid user name or password");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
    void shouldServeKafkaPython(String mechanism) {
        Clients.require(
                Program.run(List.of("sh", "-c", "/usr/bin/python3 -c 'import kafka'"))
                                .status()
                        == 0,
                "kafka-python");

        assertThat(script(mechanism, "/usr/bin/python3", resource("kafka-python.py")))
                .matches("\\d+\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
    void shouldServeKafkajs(String mechanism) {
        assertThat(script(
                        mechanism,
                        "node",
                        resource("kafkajs.js"),
                        Clients.kafkajs().toString()))
                .matches("\\d+\n");
    }

    @Test
    void shouldShareUsersBetweenTheCommandAndKafkasAdminClient() throws Exception {
        ScramCredentialInfo strong = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 8192);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("shared", strong, PASSWORD)))
                .all()
                .get();
        connect(cluster.sasl("SCRAM-SHA-512", "shared", PASSWORD));
        assertThat(cluster.tidemark("user list", "").succeeded()).containsPattern("shared +SCRAM-SHA-512 \\(8192\\)");
        assertThat(cluster.tidemark("user create shared --password-stdin", OTHER_PASSWORD)
                        .err())
                .contains("already exists");

        cluster.tidemark("user set-password shared --password-stdin", OTHER_PASSWORD)
                .succeeded();
        refusal("SCRAM-SHA-512", "shared", PASSWORD);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialDeletion("shared", ScramMechanism.SCRAM_SHA_512)))
                .all()
                .get();
        assertThat(admin.describeUserScramCredentials()
                        .description("shared")
                        .get()
                        .credentialInfos())
                .containsExactly(new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096));
        connect(cluster.sasl("SCRAM-SHA-256", "shared", OTHER_PASSWORD));

        cluster.tidemark("user delete shared --yes", "").succeeded();
        refusal("SCRAM-SHA-256", "shared", OTHER_PASSWORD);
    }

    @Test
    void shouldDescribeUsersToKafkaConfigs() throws IOException {
        Path settings = Files.write(
                directory.resolve("admin.properties"),
                cluster.sasl("PLAIN", "admin", SecuredCluster.ADMIN_PASSWORD).entrySet().stream()
                        .map(Object::toString)
                        .toList());

        Program described = Program.run(Clients.kafka(
                Clients.NEWEST,
                "org.apache.kafka.tools.ConfigCommand",
                "--bootstrap-server",
                cluster.bootstrap(),
                "--command-config",
                settings.toString(),
                "--describe",
                "--entity-type",
                "users"));

        assertThat(described.succeeded()).contains("'app'", "SCRAM-SHA-256=iterations=4096");
    }

    @Test
    void shouldRefuseEveryAdvertisedApiToAUserWithoutRights() throws Exception {
        byte[] salt = "salt-of-the-stranger".getBytes(UTF_8);
        ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(
                        new UserScramCredentialUpsertion("stranger", info, OTHER_PASSWORD.getBytes(UTF_8), salt)))
                .all()
                .get();
        noteKeys(salt, OTHER_PASSWORD);

        try (Socket socket = tlsSocket()) {
            ApiVersionsResponseData versions = (ApiVersionsResponseData) call(socket, new ApiVersionsRequestData(), 0);
            call(socket, new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
            call(
                    socket,
                    new SaslAuthenticateRequestData().setAuthBytes(("\0stranger\0" + OTHER_PASSWORD).getBytes(UTF_8)),
                    2);
            assertThat(versions.apiKeys()).hasSizeGreaterThanOrEqualTo(40);
            for (ApiVersionsResponseData.ApiVersion advertised : versions.apiKeys()) {
                ApiKeys api = ApiKeys.forId(advertised.apiKey());
                // From version 13, Produce and Fetch name topics by id.
                int version = api == ApiKeys.PRODUCE || api == ApiKeys.FETCH
                        ? Math.min(12, advertised.maxVersion())
                        : advertised.maxVersion();
                if (!OPEN.contains(api)) {
                    // The authorization error of a topic, a group, the cluster or a transactional id.
                    assertThat(call(socket, GuardedRequests.of(api), version).toString())
                            .as(api.name)
                            .containsPattern("[eE]rrorCode=(29|30|31|53)\\b");
                }
            }
            assertThat(((ListGroupsResponseData) call(socket, new ListGroupsRequestData(), 5)).groups())
                    .isEmpty();
        }
        assertThat(admin.listGroups().all().get())
                .extracting(GroupListing::groupId)
                .contains(GuardedRequests.TOPIC);
        assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder(TOPIC, GuardedRequests.TOPIC);
    }

    @Test
    void shouldNeedRightsOnTheTransactionalIdAndOnWhatItsTransactionsInclude() throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TRANSACTIONAL_ID, "app-", PatternType.PREFIXED),
                        new AccessControlEntry("User:app", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        admin.fenceProducers(List.of("other")).all().get();
        try (var producer = transactional("other")) {
            assertThatThrownBy(producer::initTransactions).isInstanceOf(TransactionalIdAuthorizationException.class);
        }

        try (var producer = transactional("app-1")) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThatThrownBy(() -> sendOffset(producer, GuardedRequests.TOPIC, TOPIC))
                    .isInstanceOf(GroupAuthorizationException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "java"));
            sendOffset(producer, "app", TOPIC);
            producer.commitTransaction();
            producer.beginTransaction();
            assertThatThrownBy(() -> sendOffset(producer, "app", GuardedRequests.TOPIC))
                    .hasMessageContaining("Topic authorization failed");
        }

        try (Admin app = Admin.create(cluster.sasl("PLAIN", "app", PASSWORD))) {
            assertThat(app.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("app-1");
        }
    }

    private KafkaProducer<String, String> transactional(String id) {
        Map<String, Object> settings = cluster.sasl("PLAIN", "app", PASSWORD);
        settings.put("transactional.id", id);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void sendOffset(KafkaProducer<String, String> producer, String group, String topic) {
        Map<String, Object> settings = cluster.sasl("PLAIN", "app", PASSWORD);
        settings.put("group.id", group);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)), consumer.groupMetadata());
        }
    }

    /** The restart that follows reads them all again. */
    @Test
    @Order(Integer.MAX_VALUE - 3)
    void shouldTakeMoreAclsAndUsersThanFitOneNode() throws Exception {
        List<AclBinding> acls = IntStream.range(0, 6_000)
                .mapToObj(n -> new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "many-" + n, PatternType.LITERAL),
                        new AccessControlEntry("User:many", "*", AclOperation.READ, AclPermissionType.ALLOW)))
                .toList();
        ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        List<KafkaFuture<Void>> responses = new ArrayList<>();

        responses.add(admin.createAcls(acls.subList(20, acls.size())).all());
        acls.subList(0, 20)
                .forEach(acl -> responses.add(admin.createAcls(List.of(acl)).all()));
        responses.add(admin.alterUserScramCredentials(IntStream.range(0, 1_001)
                        .<UserScramCredentialAlteration>mapToObj(
                                n -> new UserScramCredentialUpsertion("many-" + n, info, PASSWORD))
                        .toList())
                .all());
        for (KafkaFuture<Void> response : responses) {
            response.get();
        }

        assertThat(new HashSet<>(admin.describeAcls(AclBindingFilter.ANY)
                                .values()
                                .get())
                        .containsAll(acls))
                .isTrue();
        connect(cluster.sasl("SCRAM-SHA-256", "many-1000", PASSWORD));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void shouldIdentifyAClientByItsCertificateWithProtocolSsl() throws Exception {
        admin.close();
        cluster.restartWith("SSL");

        assertActsAsApp(certificate(cluster.authority().client("app")));
        assertThatThrownBy(() -> connect(cluster.tls())).hasCauseInstanceOf(SslAuthenticationException.class);
        assertThatThrownBy(() -> connect(certificate(
                        TestAuthority.in(directory.resolve("foreign")).client("app"))))
                .hasCauseInstanceOf(SslAuthenticationException.class);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldShowNoSecretInLogsOrZooKeeperNodes() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (Path file : LiveFiles.named(directory, name -> name.matches("\\D.*\\.log"))) {
            logs.append(Files.readString(file));
        }
        for (Path file : LiveFiles.named(directory, name -> name.endsWith(".pem"))) {
            secrets.addAll(TestAuthority.secretsOf(file));
        }

        assertThat(logs)
                .contains("admin changed user app")
                .doesNotContain(secrets)
                .doesNotContain("n,,n=", "c=biws");
        assertThat(cluster.zooKeeperNodes())
                .contains("storedKey")
                .doesNotContain(secrets)
                .doesNotContainPattern("[A-Za-z0-9+/]{43}");
    }

    /** The restart has flushed it. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldHaveChangesAndRefusalsInTheAuditLog() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : LiveFiles.named(directory, name -> name.endsWith(".jsonl"))) {
            Files.readAllLines(file).forEach(line -> lines.add(line.replace('"', '\'')));
        }

        assertThat(lines)
                .filteredOn(line -> line.contains("'action':'CreateTopic','resource':'topic:orders'"))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("'principal':'admin','host':'127.0.0.1','clientId':'adminclient-")
                .contains("'api':'CreateTopics'", "'outcome':'done'");
        for (String expected : List.of(
                "'listener':'clients'.*'action':'CreateUser','resource':'user:app','outcome':'done'",
                "'action':'AlterOffsets'.*'offsets':.'orders-0':0",
                "'principal':'app'.*'resource':'topic:" + GuardedRequests.TOPIC + "','outcome':'denied'",
                "'host':'127.0.0.1'.*'outcome':'unauthenticated'.*wrong password for user app")) {
            assertThat(lines.stream().anyMatch(Pattern.compile(expected).asPredicate()))
                    .as(expected)
                    .isTrue();
        }
        assertThat(lines)
                .filteredOn(line -> secrets.stream().anyMatch(line::contains))
                .isEmpty();
    }

    private void assertActsAsApp(Map<String, Object> settings) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>(TOPIC, "java")).get().hasOffset())
                    .isTrue();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(GuardedRequests.TOPIC, "java"))
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    /** The message with which the authentication fails. */
    private String refusal(String mechanism, String user, String password) {
        Throwable failure = catchThrowable(() -> connect(cluster.sasl(mechanism, user, password)));
        assertThat(failure).hasCauseInstanceOf(SaslAuthenticationException.class);
        return failure.getCause().getMessage();
    }

    private static void connect(Map<String, Object> settings) throws Exception {
        try (Admin client = Admin.create(settings)) {
            assertThat(client.describeCluster().nodes().get()).hasSize(1);
        }
    }

    private Map<String, Object> certificate(Path pem) {
        Map<String, Object> settings = cluster.tls();
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", pem.toString());
        return settings;
    }

    private void noteKeys(byte[] salt, String password) {
        var mechanism = io.tidemark.model.ScramMechanism.SCRAM_SHA_256;
        byte[] salted = mechanism.saltedPassword(password.toCharArray(), salt, 4096);
        ScramCredential stored = ScramCredential.ofSaltedPassword(mechanism, 4096, salt, salted);
        Stream.of(salt, salted, stored.storedKey(), stored.serverKey())
                .map(Base64.getEncoder()::encodeToString)
                .forEach(secrets::add);
    }

    private Program kcat(String mechanism, String password, String mode) throws IOException {
        Path settings = Files.write(
                directory.resolve("kcat.conf"),
                List.of(
                        "security.protocol=SASL_SSL",
                        "ssl.ca.location=" + cluster.authority().ca(),
                        "sasl.mechanisms=" + mechanism,
                        "sasl.username=app",
                        "sasl.password=" + password));
        return Program.run(
                List.of("kcat", "-F", settings.toString(), "-b", cluster.bootstrap(), "-t", TOPIC, "-p", "0", mode),
                "kcat\n");
    }

    private String script(String mechanism, String... program) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(cluster.bootstrap(), cluster.authority().ca().toString(), mechanism, "app", TOPIC));
        return Program.run(command, PASSWORD).succeeded();
    }

    private static String resource(String name) {
        return Path.of(System.getProperty("basedir"), "target", "test-classes", "sasl", name)
                .toString();
    }

    private Socket tlsSocket() throws IOException {
        String[] address = cluster.bootstrap().split(":", 2);
        try (DefaultSslEngineFactory tls = new DefaultSslEngineFactory()) {
            tls.configure(new AdminClientConfig(cluster.tls()).values());
            Socket socket = tls.sslContext().getSocketFactory().createSocket(address[0], Integer.parseInt(address[1]));
            socket.setSoTimeout(60_000);
            return socket;
        }
    }

    private static ApiMessage call(Socket socket, ApiMessage request, int version) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "test", 1);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
                .data();
    }
}
