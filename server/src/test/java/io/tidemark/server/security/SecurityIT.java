package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.tls.Credentials;
import io.tidemark.coordination.broker.PeerIdentifier;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TlsFiles;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.grpc.MessageLimits;
import io.tidemark.server.peer.GrpcBrokerCommands;
import io.tidemark.server.peer.PeerConnections;
import io.tidemark.server.peer.PeerSettings;
import io.tidemark.wire.internal.v1.BrokerCommandServiceGrpc;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.PlainServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Who gets in, and what they may do. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SecurityIT {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Pattern RIGHT =
            Pattern.compile("^\\| (\\w+) on (?:a|the) (topic|group|transactional id|cluster) \\|(.*)");

    private SecuredBrokers cluster;
    private TestAuthority foreign;
    private ManagedChannel root;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new SecuredBrokers(directory);
        foreign = TestAuthority.in(directory.resolve("foreign"));
        root = cluster.channel(cluster.clients(1), cluster.as("admin"));
        await().atMost(PATIENCE)
                .until(() -> cluster.admin.describeCluster().join().brokers().size() == 2);
        for (String topic : List.of("open", "secret", "live")) {
            cluster.admin
                    .createTopic(new Wire.TopicCreation(topic, 1, 2, new TreeMap<>()))
                    .join();
            publish(topic, "first");
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void shouldTellEveryCallWhatIsWrongWithItsCertificate() throws Exception {
        Map<TlsFiles, String> reasons = Map.of(
                cluster.with(null),
                "none was presented",
                cluster.with(foreign.client("admin")),
                "CN=admin is not signed by a trusted CA",
                cluster.with(cluster.authority.run(0, "client", "old")),
                "CN=old expired at");
        List<MethodDescriptor<?, ?>> all = new ArrayList<>(EveryRpc.of(root));
        all.add(ServerReflectionGrpc.getServerReflectionInfoMethod());

        for (Map.Entry<TlsFiles, String> each : reasons.entrySet()) {
            ManagedChannel channel = cluster.channel(cluster.clients(1), each.getKey());
            for (MethodDescriptor<?, ?> method : all) {
                assertThat(EveryRpc.outcome(channel, method, ""))
                        .as(method.getFullMethodName())
                        .startsWith("UNAUTHENTICATED")
                        .contains(each.getValue())
                        .endsWith("[]");
            }
        }
    }

    @Test
    void shouldDemandOfEveryCallTheRightThatTheDocumentationNames() throws Exception {
        ManagedChannel channel = cluster.channel(cluster.clients(1), cluster.as("stranger"));
        List<String> page = Files.readAllLines(Path.of("..", "docs", "acls.md"));
        List<MethodDescriptor<?, ?>> all = EveryRpc.of(root);
        all.removeIf(method -> method.getFullMethodName().startsWith("grpc."));
        // They filter instead of refusing, which GroupApiTest and TransactionApiTest check.
        all.removeIf(method -> List.of("ListGroups", "ListTransactions").contains(method.getBareMethodName()));
        assertThat(all).hasSizeGreaterThanOrEqualTo(27);

        for (MethodDescriptor<?, ?> method : all) {
            String name = method.getBareMethodName();
            String right = page.stream()
                    .map(RIGHT::matcher)
                    .filter(row ->
                            row.matches() && row.group(3).contains("`" + name.replaceFirst("^Validate", "") + "`"))
                    .findFirst()
                    .map(row ->
                            row.group(1) + " on " + row.group(2) + (row.group(2).equals("cluster") ? "" : " secret"))
                    .orElse("anything");
            assertThat(EveryRpc.outcome(channel, method, requestAboutSecret(name)))
                    .as(name)
                    .containsAnyOf("PERMISSION_DENIED", "AUTHORIZATION_FAILED")
                    .contains("no ACL allows principal stranger " + right)
                    .doesNotContain("first");
        }
        assertThat(cluster.admin.describeCluster().join().topics()).containsKey("secret");
    }

    @Test
    void shouldLogTheClientIdOfARefusedClientThatWasBuiltFromSettings() {
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(Refusals.class);
        log.addAppender(appender);
        try (Admin stranger = Tidemark.builder()
                .bootstrap(cluster.clients(1).toString())
                .clientId("night-job")
                .set("ssl.truststore.location", cluster.authority.ca())
                .set("ssl.keystore.location", cluster.authority.client("stranger"))
                .admin()) {
            // The log takes one refusal a second.
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThatThrownBy(stranger.deleteTopic("secret")::join).hasMessageContaining("AUTHORIZATION_FAILED");
                assertThat(lines).anyMatch(line -> line.endsWith(" (client id night-job)"));
            });
        } finally {
            log.detachAppender(appender);
        }
    }

    private static String requestAboutSecret(String rpc) {
        return switch (rpc.replaceFirst("^Validate", "")) {
            case "Produce", "Fetch", "ListOffsets" -> "partitions { topic: 'secret' }";
            case "Publish", "PublishStream", "DescribeConfigs" -> "topic: 'secret'";
            case "SubscribeGroup", "SubscribeQueue" -> "start { group: 'secret' topics: 'secret' }";
            case "Subscribe" -> "start { topic: 'secret' from { offset: 0 } }";
            case "CreateTopic", "AddPartitions", "AlterTopic", "ReconfigureTopic", "DeleteTopic" -> "name: 'secret'";
            case "DeleteRecords", "DescribeProducers", "AbortHangingTransaction" -> "partition { topic: 'secret' }";
            case "FindCoordinator",
                    "CommitOffsets",
                    "FetchOffsets",
                    "DeleteOffsets",
                    "DescribeGroup",
                    "DeleteGroup",
                    "FetchQueueProgress",
                    "SeekQueue",
                    "DeleteQueueProgress",
                    "DescribeGroupSettings",
                    "AlterGroupSettings",
                    "DescribeLag" -> "group: 'secret'";
            case "Heartbeat", "QueueHeartbeat" -> "group: 'secret' member_id: 'm'";
            case "QueueExchange" -> "group: 'secret' member_id: 'm' fetch {}";
            case "FindTransactionCoordinator", "InitTransactions", "DescribeTransaction" ->
                "transactional_id: 'secret'";
            case "EndTransaction", "CommitTransactionOffsets" -> "transactional_id: 'secret' producer {}";
            default -> "";
        };
    }

    @Test
    void shouldPassOnWhatIsAllowedAtAnyBrokerAndShowNothingElse() throws Exception {
        grant("owner", Operation.ALL, "op*");

        for (int id = 1; id <= 2; id++) {
            ManagedChannel channel = cluster.channel(cluster.clients(id), cluster.as("owner"));
            assertThat(EveryRpc.outcome(channel, PlainServiceGrpc.getPublishMethod(), "topic: 'open'"))
                    .startsWith("OK");
            assertThat(EveryRpc.outcome(
                            channel,
                            AdminServiceGrpc.getCreateTopicMethod(),
                            "name: 'op" + id + "' partitions: 1 replication_factor: 1"))
                    .contains("topic_id");
            assertThat(EveryRpc.outcome(
                            channel,
                            AdminServiceGrpc.getDeleteRecordsMethod(),
                            "partition { topic: 'open' } before_offset: 1"))
                    .contains("log_start_offset: 1");
            assertThat(EveryRpc.outcome(EveryRpc.send(
                            channel, PlainServiceGrpc.getPublishStreamMethod(), "topic: 'open'", "topic: 'secret'")))
                    .startsWith("PERMISSION_DENIED");
            assertThat(EveryRpc.outcome(channel, MetadataServiceGrpc.getMetadataMethod(), "all_topics: true"))
                    .contains("open")
                    .doesNotContain("secret");
            assertThat(EveryRpc.outcome(
                            channel, MetadataServiceGrpc.getMetadataMethod(), "topics: ['secret', 'absent']"))
                    .contains("AUTHORIZATION_FAILED")
                    .doesNotContain("UNKNOWN_TOPIC", "partitions");
        }
    }

    @Test
    void shouldNameNoTopicThatAnAclDenies() throws Exception {
        cluster.admin
                .createTopic(new Wire.TopicCreation("secret-alone", 2, 1, new TreeMap<>()))
                .join();
        alter(new AclChange(
                List.of(
                        new Acl(Acl.Permission.ALLOW, "operator", Access.toCluster(Operation.ALL)),
                        new Acl(Acl.Permission.DENY, "operator", Access.toTopic(Operation.ALL, "secret*"))),
                List.of()));
        Map<MethodDescriptor<?, ?>, String> listings = Map.of(
                AdminServiceGrpc.getDescribeBrokersMethod(), "",
                AdminServiceGrpc.getAlterBrokerMethod(), "broker_id: 1 action: ACTION_DRAIN validate_only: true",
                AdminServiceGrpc.getCheckStopMethod(), "broker_ids: [1, 2]",
                AdminServiceGrpc.getDescribeReplicasMethod(), "");
        String partition = "{ topic: 'secret' }";
        Map<MethodDescriptor<?, ?>, String> changes = Map.of(
                AdminServiceGrpc.getTransferLeaderMethod(), "partition " + partition,
                AdminServiceGrpc.getElectLeadersMethod(), "partitions " + partition,
                AdminServiceGrpc.getStartReassignmentMethod(), "moves { partition " + partition + " }",
                AdminServiceGrpc.getAlterReassignmentMethod(), "cancel_move " + partition);
        ManagedChannel channel = cluster.channel(cluster.clients(1), cluster.as("operator"));

        for (Map.Entry<MethodDescriptor<?, ?>, String> each : listings.entrySet()) {
            await().until(() ->
                    EveryRpc.outcome(root, each.getKey(), each.getValue()).contains("secret"));
            assertThat(EveryRpc.outcome(channel, each.getKey(), each.getValue()))
                    .startsWith("OK")
                    .containsAnyOf("(hidden)", "open")
                    .doesNotContain("secret");
        }
        for (Map.Entry<MethodDescriptor<?, ?>, String> each : changes.entrySet()) {
            assertThat(EveryRpc.outcome(channel, each.getKey(), each.getValue()))
                    .startsWith("PERMISSION_DENIED: an ACL denies principal operator DESCRIBE on topic secret");
        }
    }

    @Test
    void shouldKeepAClientsCertificateWhenItsRenewalHasExpired() {
        grant("careful", Operation.DESCRIBE, "open");
        try (Admin client = SecuredBrokers.admin(cluster.clients(1), cluster.as("careful"))) {
            cluster.authority.run(0, "client", "careful");

            assertThat(client.describeCluster().join().topics()).containsKey("open");
        }
    }

    @Test
    void shouldSendNoRecordOnAnOpenStreamAfterItsRightIsRevoked() throws Exception {
        Acl read = grant("reader", Operation.READ, "live");
        int leader = cluster.admin
                .describeTopic("live")
                .join()
                .partition(new TopicPartition("live", 0))
                .leader();
        ManagedChannel channel = cluster.channel(cluster.clients(leader), cluster.as("reader"));
        String fetch = "max_wait_ms: 60000 min_bytes: 1 max_bytes: 999 partitions { topic: 'live' max_bytes: 999"
                + " current_leader_epoch: -1 last_fetched_epoch: -1 fetch_offset: ";
        // Requests are taken in order: when the second is answered, the first waits.
        var fetched = EveryRpc.send(channel, FetchServiceGrpc.getFetchMethod(), fetch + "1 }", fetch + "0 }");
        var subscribed = EveryRpc.send(
                channel, PlainServiceGrpc.getSubscribeMethod(), "start { topic: 'live' from { offset: 0 } }");
        await().until(() ->
                fetched.size() == 1 && subscribed.messages().toString().contains("first"));

        revoke(read);
        publish("live", "second");

        assertThat(EveryRpc.outcome(fetched))
                .contains("first", "AUTHORIZATION_FAILED")
                .doesNotContain("second");
        assertThat(EveryRpc.outcome(subscribed)).startsWith("PERMISSION_DENIED").doesNotContain("second");
    }

    @Test
    void shouldFailARunningProducerForAsLongAsItLacksTheRight() {
        Acl write = grant("writer", Operation.WRITE, "open");
        try (Producer producer =
                Tidemark.producer(ProducerConfig.of(List.of(cluster.clients(1))), Optional.of(cluster.as("writer")))) {
            long offset = send(producer, "open");
            assertThatThrownBy(() -> send(producer, "secret")).hasMessageContaining("AUTHORIZATION_FAILED");

            revoke(write);
            assertThatThrownBy(() -> send(producer, "open")).hasMessageContaining("AUTHORIZATION_FAILED");

            grant("writer", Operation.WRITE, "open");
            assertThat(send(producer, "open")).isEqualTo(offset + 1);
        }
    }

    @Test
    void shouldFailAConsumerThatLacksTheRight() {
        TopicPartition partition = new TopicPartition("secret", 0);
        try (var consumer = Tidemark.consumer(
                ConsumerConfig.of(List.of(cluster.clients(1))), Optional.of(cluster.as("stranger")))) {
            assertThatThrownBy(() -> consumer.endOf(partition, Wire.LogPosition.LATEST, PATIENCE))
                    .hasMessageContaining("AUTHORIZATION_FAILED");
            consumer.assign(new TreeMap<>(Map.of(partition, 0L)));
            assertThatThrownBy(() -> consumer.poll(PATIENCE)).hasMessageContaining("AUTHORIZATION_FAILED");
        }
    }

    @Test
    void shouldTakeARunningClientBackWhenItsCertificateIsRenewed() {
        grant("late", Operation.WRITE, "open");
        TlsFiles files = cluster.with(cluster.authority.run(0, "client", "late"));
        try (Producer producer =
                Tidemark.producer(ProducerConfig.of(List.of(cluster.clients(1))), Optional.of(files))) {
            assertThatThrownBy(() -> send(producer, "open"))
                    .hasMessageContainingAll("AUTHENTICATION_FAILED", "expired");

            cluster.authority.client("late");

            await().ignoreExceptions().until(() -> send(producer, "open") > 0);
        }
    }

    @Test
    void shouldLetOnlyBrokersReachTheListenerForPeers() throws Exception {
        Endpoint peers = cluster.registration(1).peer();
        var identify = BrokerCommandServiceGrpc.getIdentifyMethod();
        assertThat(EveryRpc.outcome(cluster.channel(peers, cluster.with(cluster.authority.broker(9))), identify, ""))
                .contains("broker_id: 1");

        for (TlsFiles files : List.of(
                cluster.with(null),
                cluster.as("admin"),
                cluster.with(foreign.broker(2)),
                cluster.with(cluster.authority.run(0, "broker", "8", "127.0.0.1")),
                cluster.with(cluster.authority.run(1, "zookeeper", "1", "127.0.0.1")))) {
            assertThat(EveryRpc.outcome(cluster.channel(peers, files), identify, ""))
                    .as("%s", files)
                    .doesNotStartWith("OK")
                    .endsWith("[]");
        }
    }

    private List<String> peerCallsWithoutSender() throws Exception {
        ManagedChannel channel =
                cluster.channel(cluster.registration(1).peer(), cluster.with(cluster.authority.broker(9)));
        List<String> withoutSender = new ArrayList<>();

        for (MethodDescriptor<?, ?> method : EveryRpc.of(channel)) {
            if (method.getFullMethodName().startsWith("tidemark.")) {
                String outcome = EveryRpc.outcome(channel, method, "");
                assertThat(outcome).doesNotContain("has no access rule");
                if (!outcome.equals("PERMISSION_DENIED: broker-9 may not send requests as broker 0 []")) {
                    withoutSender.add(method.getBareMethodName());
                }
            }
        }
        return withoutSender;
    }

    @Test
    void shouldLetNoBrokerSpeakForAnother() throws Exception {
        assertThat(peerCallsWithoutSender())
                .containsExactlyInAnyOrder(
                        "Identify",
                        "ProbePeer",
                        "DescribeLogEnds",
                        "DeleteRecords",
                        "Produce",
                        "InitProducerId",
                        "Fetch",
                        "ListOffsets",
                        "Metadata",
                        "DescribeConfigs",
                        "MeasureLag",
                        "WriteMarkers",
                        "ConfirmPartitions",
                        "ClaimWrites",
                        "SaveQueue",
                        "AttendQueues",
                        "QueueHeartbeat",
                        "QueueExchange",
                        "TakeInventory",
                        "DescribeReplicas",
                        "FindCoordinator",
                        "Heartbeat",
                        "CommitOffsets",
                        "FetchOffsets",
                        "DeleteOffsets",
                        "ListGroups",
                        "DescribeGroup",
                        "DeleteGroup",
                        "ValidateDeleteRecords",
                        "ValidateCommitOffsets",
                        "ValidateDeleteOffsets",
                        "FetchQueueProgress",
                        "SeekQueue",
                        "DeleteQueueProgress",
                        "ValidateSeekQueue",
                        "ValidateDeleteQueueProgress",
                        "ValidateDeleteGroup");
    }

    @Test
    void shouldNotTakeOneBrokerForAnother() throws Exception {
        Credentials own = Credentials.read(cluster.with(cluster.authority.broker(9)));
        BrokerRegistration one = cluster.registration(1);
        PeerSettings settings = PeerSettings.of(MessageLimits.fitting(1 << 20, 1 << 20));
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        try (PeerConnections peers =
                        new PeerConnections(settings, scheduler, new SeededRandomness(1), Optional.of(() -> own));
                GrpcBrokerCommands commands = new GrpcBrokerCommands(peers, settings, scheduler, null)) {
            await().until(() -> identify(commands, 1, one.peer()) != null);
            assertThat(identify(commands, 2, one.peer())).isNull();
        }
    }

    private static PeerIdentifier.Identity identify(PeerIdentifier peers, int id, Endpoint at) {
        CompletableFuture<PeerIdentifier.Identity> answer = new CompletableFuture<>();
        peers.identify(new BrokerRegistration(id, 1, 1, at, at, at, "", List.of(), -1), answer::complete);
        return answer.join();
    }

    @Test
    void shouldNotTrustABrokerOfAnotherAuthorityOrHost() {
        try (Admin doubter =
                        SecuredBrokers.admin(cluster.clients(1), TlsFiles.of(foreign.ca(), foreign.client("admin")));
                Admin astray = SecuredBrokers.admin(
                        new Endpoint("localhost", cluster.clients(1).port()), cluster.as("admin"))) {
            assertThatThrownBy(doubter.describeCluster()::join)
                    .hasMessageContainingAll("AUTHENTICATION_FAILED", "CN=broker-1 is not signed by a trusted CA");
            assertThatThrownBy(astray.describeCluster()::join)
                    .hasMessageContainingAll("AUTHENTICATION_FAILED", "matching localhost");
        }
    }

    @Test
    void shouldServeWithoutClientCertificatesIfToldToAndShowARenewedOneOfItsOwn() throws Exception {
        cluster.start(3, Map.of("security.protocol", "tls", "zookeeper.connect", cluster.connect() + "-other"));
        Callable<String> byName = () -> EveryRpc.outcome(
                cluster.channel(new Endpoint("localhost", cluster.clients(3).port()), cluster.with(null)),
                MetadataServiceGrpc.getMetadataMethod(),
                "");
        assertThat(byName.call()).startsWith("UNAVAILABLE");

        cluster.authority.run(1, "broker", "3", "127.0.0.1", "localhost");

        await().until(byName, outcome -> outcome.startsWith("OK"));
    }

    @Test
    void shouldProtectTheOffsetsTopicFromSuperUsersToo() {
        assertThatThrownBy(
                        cluster.admin.createTopic(new Wire.TopicCreation(TopicNames.OFFSETS, 1, 2, new TreeMap<>()))
                                ::join)
                .hasMessageContainingAll("POLICY_VIOLATION", "is internal");
    }

    private static long send(Producer producer, String topic) {
        return producer.send(ProducerRecord.of(topic, null, null)).join().offset();
    }

    private void publish(String topic, String value) throws Exception {
        assertThat(EveryRpc.outcome(
                        root, PlainServiceGrpc.getPublishMethod(), "topic: '" + topic + "' value: '" + value + "'"))
                .startsWith("OK");
    }

    private Acl grant(String principal, Operation operation, String topic) {
        Acl acl = new Acl(Acl.Permission.ALLOW, principal, Access.toTopic(operation, topic));
        alter(new AclChange(List.of(acl), List.of()));
        return acl;
    }

    private void revoke(Acl acl) {
        alter(new AclChange(List.of(), List.of(acl)));
    }

    /** At broker 1; returns when broker 2 knows it too. */
    private void alter(AclChange change) {
        assertThat(cluster.admin.alterAcls(change, Wire.Effect.APPLIED).join()).isEqualTo(change);
        List<Acl> after = cluster.admin.describeAcls().join().acls();
        try (Admin other = SecuredBrokers.admin(cluster.clients(2), cluster.as("admin"))) {
            await().until(() -> other.describeAcls().join().acls().equals(after));
        }
    }
}
