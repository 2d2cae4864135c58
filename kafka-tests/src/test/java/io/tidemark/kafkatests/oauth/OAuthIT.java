package io.tidemark.kafkatests.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.certificates.TestIssuer;
import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import io.tidemark.client.auth.Tokens;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.files.LiveFiles;
import io.tidemark.kafkatests.Clients;
import io.tidemark.kafkatests.Program;
import io.tidemark.kafkatests.TidemarkCluster;
import io.tidemark.model.TlsFiles;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.SubscribeRequest;
import io.tidemark.wire.v1.Subscription;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Bearer tokens on both listeners of a broker with TLS and ACLs, which starts while its issuer is away. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OAuthIT {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";
    private static final String TOPIC = "app-orders";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SKEW_SECONDS = 2;
    private static final int SESSION_MS = 2_000;

    private final TestIssuer issuer = new TestIssuer(System::currentTimeMillis, TestIssuer.Key.generate("k1", "RSA"));
    private final List<AutoCloseable> opened = new ArrayList<>();
    private Path directory;
    private TestAuthority authority;
    private Path adminCertificate;
    private IssuerServer server;
    private TidemarkCluster cluster;
    private ManagedChannel withoutCertificate;
    private SSLContext kafkaTls;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        authority = TestAuthority.in(directory.resolve("tls"));
        adminCertificate = authority.client("admin");
        Path broker = authority.broker(1);
        server = keep(new IssuerServer(
                issuer, tls(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", broker.toString()))));
        System.setProperty(ALLOWED_URLS, server.http("/token"));
        Map<String, String> settings = new HashMap<>(Map.of(
                "tls.cert.file",
                broker.toString(),
                "tls.ca.file",
                authority.ca().toString(),
                "zookeeper.digest.file",
                file("digest", "tidemark:zoo").toString(),
                "acl.enable",
                "true",
                "acl.super.users",
                "admin",
                "kafka.security.protocol",
                "SASL_SSL",
                "sasl.enabled.mechanisms",
                "OAUTHBEARER,SCRAM-SHA-256",
                "connections.max.reauth.ms",
                Integer.toString(SESSION_MS)));
        settings.put("sasl.oauthbearer.jwks.endpoint.url", server.https("/keys"));
        settings.put("sasl.oauthbearer.jwks.endpoint.ca.file", authority.ca().toString());
        settings.put("sasl.oauthbearer.jwks.endpoint.refresh.ms", "300");
        settings.put("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "300");
        settings.put("sasl.oauthbearer.expected.issuer", TestIssuer.ISSUER);
        settings.put("sasl.oauthbearer.expected.audience", TestIssuer.AUDIENCE);
        settings.put("sasl.oauthbearer.clock.skew.seconds", Integer.toString(SKEW_SECONDS));
        cluster = keep(new TidemarkCluster(directory.resolve("cluster"), 1, settings));
        withoutCertificate = channel(Optional.empty());
        kafkaTls = tls(Map.of());
    }

    @AfterAll
    void stop() throws Exception {
        System.clearProperty(ALLOWED_URLS);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    @Order(1)
    void shouldStartWithoutTheIssuerAndHaveClientsRetryUntilItIsThere() throws Exception {
        String token = issuer.token("admin", 600);
        assertThat(refusal(withoutCertificate, token).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThatThrownBy(() -> login(token)).isInstanceOf(IOException.class);
        Program health = tidemark("cluster health --tls-cert " + adminCertificate);
        assertThat(health.out()).contains("token-keys-unavailable", "no token is accepted");

        server.away = false;

        try (Admin admin = Admin.create(kafkaClient("admin"))) {
            admin.createTopics(Stream.of(TOPIC, "app-load", "secrets")
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "app-", PatternType.PREFIXED),
                            new AccessControlEntry("User:app", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    @Test
    void shouldRefuseBadTokensOnBothListeners() throws IOException {
        for (Map.Entry<String, String> bad : issuer.badTokens("admin").entrySet()) {
            SaslAuthenticateResponseData response = login(bad.getValue());
            Status status = refusal(withoutCertificate, bad.getValue());

            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
            assertThat(response.errorMessage()).contains("invalid_token", bad.getKey());
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(status.getDescription()).contains(bad.getKey());
        }
    }

    @Test
    void shouldTakeALargeTokenOnBothListeners() throws IOException {
        String token = issuer.token("app", 600, "groups", '"' + "g".repeat(23_000) + '"');

        assertThat(publish(withoutCertificate, token, TOPIC)).isNotNegative();
        assertThat(login(token).sessionLifetimeMs()).isEqualTo(SESSION_MS);
    }

    @Test
    void shouldLetATokenOutrankACertificateButNotExcuseABadOne() {
        ManagedChannel asAdmin = channel(Optional.of(adminCertificate));
        ManagedChannel expired = channel(Optional.of(authority.run(0, "client", "former")));
        String token = issuer.token("app", 600);

        assertThat(publish(asAdmin, "", "secrets")).isZero();
        assertThatThrownBy(() -> publish(asAdmin, token, "secrets")).hasMessageContaining("principal app WRITE");
        assertThat(refusal(asAdmin, issuer.token("admin", -60)).getDescription())
                .contains("the token expired");
        assertThat(refusal(withoutCertificate, "").getDescription()).contains("certificate or a bearer token");
        assertThat(refusal(expired, token).getDescription()).contains("certificate of CN=former expired");
    }

    @Test
    void shouldEndStreamsWhenTheirTokenExpires() throws Exception {
        PlainServiceGrpc.PlainServiceStub stub = PlainServiceGrpc.newStub(withoutCertificate)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(bearer(issuer.token("app", 1))));
        CompletableFuture<Status> published = new CompletableFuture<>();
        CompletableFuture<Status> subscribed = new CompletableFuture<>();
        CompletableFuture<Status> watched = new CompletableFuture<>();

        HealthGrpc.newStub(stub.getChannel()).watch(HealthCheckRequest.getDefaultInstance(), ending(watched));
        stub.publishStream(ending(published))
                .onNext(PublishRequest.newBuilder().setTopic(TOPIC).build());
        stub.subscribe(ending(subscribed))
                .onNext(SubscribeRequest.newBuilder()
                        .setStart(Subscription.newBuilder()
                                .setTopic(TOPIC)
                                .setAllPartitions(true)
                                .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST)))
                        .build());

        for (CompletableFuture<Status> end : List.of(published, subscribed, watched)) {
            Status status = end.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(status.getDescription())
                    .isEqualTo("the token of this call has expired; call again with a new one");
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void shouldServeKafkajsWhichAuthenticatesAgain() {
        String tokens = String.join(
                "\n",
                issuer.token("app", 600),
                issuer.token("app", 601),
                issuer.token("admin", 600),
                issuer.token("app", -60));

        assertThat(script(
                        tokens,
                        "node",
                        resource("kafkajs-tokens.js"),
                        Clients.kafkajs().toString()))
                .matches("\\d+\n\\d+\n.*cannot change the principal.*\n.*the token expired.*\n");
    }

    @Test
    void shouldServeLibrdkafka() {
        Clients.require(
                Program.run(List.of("sh", "-c", "/usr/bin/python3 -c 'import confluent_kafka'"))
                                .status()
                        == 0,
                "confluent-kafka");
        String tokens = issuer.token("app", 600) + "\n" + issuer.token("app", -60);

        assertThat(script(tokens, "/usr/bin/python3", resource("librdkafka-tokens.py")))
                .matches("\\d+\n.*the token expired.*\n");
    }

    @Test
    void shouldEndTheOpenConnectionOfADeletedUser() throws Exception {
        Map<String, Object> scram = kafkaClient("app");
        scram.remove("sasl.login.callback.handler.class");
        scram.put("sasl.mechanism", "SCRAM-SHA-256");
        scram.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=app password=pass;");
        try (Admin admin = Admin.create(kafkaClient("admin"))) {
            ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("app", info, "pass")))
                    .all()
                    .get();
            Admin user = Admin.create(scram);
            opened.add(0, user);
            assertThat(user.listTopics().names().get()).contains(TOPIC);

            admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("app", info.mechanism())))
                    .all()
                    .get();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> user.listTopics().names().get())
                            .hasCauseInstanceOf(SaslAuthenticationException.class));
        }
    }

    @Test
    void shouldRunCommandsWithATokenFileOrTheIssuer() throws IOException {
        String settings =
                "ssl.truststore.password=unused\nsasl.oauthbearer.token.endpoint.url=" + server.https("/token")
                        + "\nsasl.oauthbearer.token.endpoint.ca.file=" + authority.ca()
                        + "\nsasl.oauthbearer.client.credentials.client.id=app"
                        + "\nsasl.oauthbearer.client.credentials.client.secret=" + IssuerServer.SECRET;
        String expired = issuer.token("app", -60);

        assertThat(tidemark("topic list --oauth-config " + file("oauth", settings))
                        .succeeded())
                .contains(TOPIC)
                .doesNotContain("secrets");
        Program refused = tidemark("topic list --token-file " + file("token", expired + "\n"));
        assertThat(refused.err()).contains("the token expired at").doesNotContain(expired);
        assertThat(refused.status()).isEqualTo(5);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void shouldFailNoRecordWhileTokensExpireKeysRotateAndTheIssuerIsAway() throws Exception {
        server.tokenSeconds = 3;
        ClientBuilder ours = ourClient()
                .set("sasl.oauthbearer.token.endpoint.url", server.https("/token"))
                .set("sasl.oauthbearer.token.endpoint.ca.file", authority.ca())
                .set("sasl.oauthbearer.client.credentials.client.id", "app")
                .set("sasl.oauthbearer.client.credentials.client.secret", IssuerServer.SECRET);
        try (Load load = new Load(ours)) {
            load.runUntil(() -> load.read.size() > 10);
            long firstTokensRefusedMs = System.currentTimeMillis() + (server.tokenSeconds + SKEW_SECONDS) * 1000;
            issuer.rotateTo(TestIssuer.Key.generate("k2", "EC"));
            server.tokenSeconds = 600;
            load.runUntil(() -> System.currentTimeMillis() > firstTokensRefusedMs);
            String held = issuer.token("app", 600);
            assertThat(publish(withoutCertificate, held, TOPIC)).isNotNegative();

            server.away = true;
            load.runUntil(() -> logs().contains("the earlier keys stay in use"));
            double logins = load.reauthentications();
            load.runUntil(() -> load.reauthentications() > logins);
            // A token that the broker has not seen before, on new connections.
            String unseen = issuer.token("app", 601);
            assertThat(login(unseen).errorCode()).isZero();
            try (TypedProducer<String, String> late =
                    ourClient().tokens(Tokens.from(() -> unseen)).producer(Serdes.string(), Serdes.string())) {
                late.send(TOPIC, null, "late").get();
            }

            load.assertEachRecordIsReadOnce();
        } finally {
            server.away = false;
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldShowNoTokenInALog() throws IOException {
        List<String> parts = issuer.issued().stream()
                .flatMap(token -> Stream.of(token.split("\\.")).skip(1))
                .map(part -> part.substring(0, Math.min(80, part.length())))
                .toList();

        assertThat(logs()).contains("the token").doesNotContain(parts).doesNotContain(IssuerServer.SECRET);
        assertThat(asBrokersLogIt(
                        "INBOUND HEADERS: [:path: /a, authorization: Bearer " + issuer.token("app", 1) + ", te: x]"))
                .contains("authorization: Bearer [redacted], te: x]");
    }

    /** Kafka's producer, and ours without idempotence, for which a broken stream would be an error; our consumer reads both. */
    private final class Load implements AutoCloseable {
        final List<String> read = new ArrayList<>();
        private final List<String> sent = new ArrayList<>();
        private final List<Future<?>> results = new ArrayList<>();
        private final KafkaProducer<String, String> kafka =
                new KafkaProducer<>(kafkaClient("app"), new StringSerializer(), new StringSerializer());
        private final TypedProducer<String, String> producer;
        private final TypedConsumer<String, String> consumer;

        Load(ClientBuilder ours) {
            producer = ours.set("enable.idempotence", false)
                    .set("linger.ms", 0)
                    .producer(Serdes.string(), Serdes.string());
            consumer = ours.consumer(Serdes.string(), Serdes.string());
            consumer.assign(Map.of(new TopicPartition("app-load", 0), 0L));
        }

        void runUntil(BooleanSupplier done) {
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        results.add(kafka.send(new ProducerRecord<>("app-load", next())));
                        results.add(producer.send("app-load", null, next()));
                        poll();
                        return done.getAsBoolean();
                    });
        }

        private String next() {
            sent.add(Integer.toString(sent.size()));
            return sent.get(sent.size() - 1);
        }

        private int poll() {
            consumer.poll(Duration.ZERO).forEach(record -> read.add(record.value()));
            return read.size();
        }

        double reauthentications() {
            return kafka.metrics().entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                    .mapToDouble(metric -> (double) metric.getValue().metricValue())
                    .sum();
        }

        void assertEachRecordIsReadOnce() throws Exception {
            for (Future<?> result : results) {
                result.get();
            }
            await().atMost(PATIENCE).pollInSameThread().until(() -> poll() >= sent.size());
            assertThat(read).containsExactlyInAnyOrderElementsOf(sent);
        }

        @Override
        public void close() {
            kafka.close(Duration.ZERO);
            producer.close(Duration.ZERO);
            consumer.close();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.add(resource);
        return resource;
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private String logs() {
        StringBuilder logs = new StringBuilder();
        try {
            logs.append(Files.readString(directory.resolve("cluster/broker-1/out.log")));
            for (Path file : LiveFiles.named(directory.resolve("cluster/broker-1/logs"), name -> true)) {
                logs.append(Files.readString(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return logs.toString();
    }

    private static String asBrokersLogIt(String message) throws IOException {
        String xml = Files.readString(Path.of(System.getProperty("tidemark.home"), "conf", "logback-server.xml"));
        LoggerContext context = new LoggerContext();
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(xml.replaceFirst("(?s).*<pattern>(.*?)</pattern>.*", "$1"));
        layout.start();
        return layout.doLayout(new LoggingEvent("", context.getLogger("grpc"), Level.DEBUG, message, null, null));
    }

    private ClientBuilder ourClient() {
        return Tidemark.builder().bootstrap(cluster.local().bootstrap()).set("ssl.truststore.location", authority.ca());
    }

    /** The settings of a Java client that gets its tokens with Kafka's own handler. */
    private Map<String, Object> kafkaClient(String id) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.ca().toString(),
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                OAUTH + "OAuthBearerLoginCallbackHandler",
                // The default one loads jose4j, which only Kafka's broker brings.
                "sasl.oauthbearer.jwt.validator.class",
                OAUTH + "ClientJwtValidator",
                "sasl.oauthbearer.token.endpoint.url",
                server.http("/token"),
                "sasl.jaas.config",
                OAUTH + "OAuthBearerLoginModule required extension_pool=\"p\" clientId=\"" + id + "\" clientSecret=\""
                        + IssuerServer.SECRET + "\";"));
    }

    private Program tidemark(String words) {
        List<String> command = new ArrayList<>(List.of(System.getProperty("tidemark.home") + "/bin/tidemark"));
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of(
                "-b", cluster.local().bootstrap(), "--tls-ca", authority.ca().toString()));
        return Program.run(command);
    }

    private String script(String tokens, String... program) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(cluster.bootstrap(), authority.ca().toString(), TOPIC));
        return Program.run(command, tokens).succeeded();
    }

    private static String resource(String name) {
        return Path.of(System.getProperty("basedir"), "target", "test-classes", "sasl", name)
                .toString();
    }

    private ManagedChannel channel(Optional<Path> certificate) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(cluster.local().bootstrap())
                .proxyDetector(address -> null)
                .sslContext(TlsContext.ofClient(new TlsFiles(authority.ca(), certificate, Optional.empty())))
                .build();
        keep(channel::shutdownNow);
        return channel;
    }

    /** @param token empty for none */
    private static Metadata bearer(String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        return headers;
    }

    private static long publish(ManagedChannel channel, String token, String topic) {
        return PlainServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PATIENCE)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(bearer(token)))
                .publish(PublishRequest.newBuilder().setTopic(topic).build())
                .getOffset();
    }

    private static Status refusal(ManagedChannel channel, String token) {
        Throwable failure = catchThrowable(() -> publish(channel, token, TOPIC));
        assertThat(failure).isNotNull();
        return Status.fromThrowable(failure);
    }

    private static <T> StreamObserver<T> ending(CompletableFuture<Status> end) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T response) {}

            @Override
            public void onError(Throwable failure) {
                end.complete(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {
                end.complete(Status.OK);
            }
        };
    }

    private SSLContext tls(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", "127.0.0.1:1");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", authority.ca().toString());
        try (DefaultSslEngineFactory tls = new DefaultSslEngineFactory()) {
            tls.configure(new AdminClientConfig(settings).values());
            return tls.sslContext();
        }
    }

    private SaslAuthenticateResponseData login(String token) throws IOException {
        String[] address = cluster.bootstrap().split(":", 2);
        try (Socket socket = kafkaTls.getSocketFactory().createSocket(address[0], Integer.parseInt(address[1]))) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            call(socket, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"));
            byte[] message = ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(UTF_8);
            return (SaslAuthenticateResponseData) call(socket, new SaslAuthenticateRequestData().setAuthBytes(message));
        }
    }

    private static ApiMessage call(Socket socket, ApiMessage request) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) 1, "test", 1);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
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
