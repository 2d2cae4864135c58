package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's command-line tools work on a cluster of three brokers. */
final class KafkaToolsIT {
    private static final Map<String, KafkaTools> TOOLS = new HashMap<>();

    @TempDir
    static Path directory;

    private static TidemarkCluster cluster;
    private static Admin admin;

    private KafkaTools tools = TOOLS.get(Clients.NEWEST);

    @BeforeAll
    static void start() throws Exception {
        List.of(Clients.OLDEST, Clients.NEWEST).forEach(Clients::jars);
        cluster = new TidemarkCluster(directory.resolve("cluster"), 3, Map.of("auto.leader.rebalance.enable", "false"));
        admin = cluster.admin();
        for (String version : List.of(Clients.OLDEST, Clients.NEWEST)) {
            TOOLS.put(version, new KafkaTools(version, cluster.bootstrap()));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            admin.close(Duration.ZERO);
            cluster.close();
        }
        for (KafkaTools each : TOOLS.values()) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldCreateGrowDeleteAndRecreateATopic(String version) {
        tools = TOOLS.get(version);
        String name = "topics-" + version.charAt(0);
        String topic = " --topic " + name;

        run("TopicCommand", "--create --partitions 2 --replication-factor 3 --config retention.ms=5000" + topic);
        Program again = tools.run("TopicCommand", "--create" + topic);
        assertThat(again.status()).isEqualTo(1);
        assertThat(again.out()).contains("exists");
        eventually(() -> assertThat(run("TopicCommand", "--list")).contains(name));

        run("TopicCommand", "--alter --partitions 3" + topic);
        eventually(() -> assertThat(run("TopicCommand", "--describe" + topic))
                .contains("PartitionCount: 3", "ReplicationFactor: 3", "retention.ms=5000", "Partition: 2"));
        eventually(() -> assertThat(run("TopicCommand", "--describe --partition-size-limit-per-response 1" + topic))
                .containsSubsequence("PartitionCount: 3", "Partition: 0", "Partition: 1", "Partition: 2", "Elr: ")
                .doesNotContain("N/A"));

        run("TopicCommand", "--delete" + topic);
        run("TopicCommand", "--create --replica-assignment 2:1" + topic);
        eventually(() -> assertThat(run("TopicCommand", "--describe" + topic))
                .contains("PartitionCount: 1", "Replicas: 2,1")
                .doesNotContain("retention.ms"));
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldSetShowAndDeleteQuotas(String version) {
        tools = TOOLS.get(version);
        Map<String, String> keyByEntity = Map.of(
                "--user CN=a/b,O=%2F", "producer_byte_rate",
                "--user-defaults", "consumer_byte_rate",
                "--client limited", "request_percentage",
                "--user limited --client-defaults", "controller_mutation_rate",
                "--ip 2001:db8::7", "connection_creation_rate",
                "--ip-defaults", "connection_creation_rate");

        keyByEntity.forEach((entity, key) -> {
            run("ConfigCommand", "--alter --add-config " + key + "=1000000 " + entity);
            eventually(() ->
                    assertThat(run("ConfigCommand", "--describe " + entity)).contains(key + "=1000000"));
            eventually(() -> run("ConfigCommand", "--alter --delete-config " + key + " " + entity));
            eventually(() ->
                    assertThat(run("ConfigCommand", "--describe " + entity)).doesNotContain(key));
        });
    }

    /** KAFKA-20910: a seek holds although the leader still has the queue's state. */
    @Test
    void shouldListDescribeResetAndDeleteAQueue() throws Exception {
        String tool = "ShareGroupCommand";
        try (JavaQueue queue = new JavaQueue(cluster, admin, new NewTopic("jobs", 1, (short) 3))) {
            queue.produce(0, 4);
            var member = queue.join(Map.of("client.id", "worker"));
            JavaQueue.work(member, 4, each -> each.offset() == 2 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);

            assertThat(run(tool, "--list --state stable")).containsPattern("jobs +Stable");
            assertThat(run("GroupsCommand", "--list")).containsPattern("jobs +Share +share");
            assertThat(run("ConsumerGroupCommand", "--list")).doesNotContain("jobs");
            assertThat(run(tool, "--describe --all-groups")).containsPattern("jobs +jobs +0 +2 +1\\s");
            assertThat(run(tool, "--describe --group jobs --state")).containsPattern("Stable +1\\s");
            assertThat(run(tool, "--describe --group jobs --members --verbose")).contains("worker", "jobs:0");
            assertThat(tools.run(tool, "--delete --group jobs").out()).contains("GroupNotEmptyException");
            assertThat(JavaQueue.accept(member, 1)).containsExactly("2#2");
            member.close();

            resetQueueInEachWayAndToItsStart(tool);
            var next = queue.join(Map.of());
            assertThat(JavaQueue.accept(next, 4)).containsExactly("0#1", "1#1", "2#1", "3#1");
            next.close();
        }
        assertThat(run(tool, "--delete-offsets --group jobs --topic jobs")).containsPattern("jobs +Successful");
        assertThat(run(tool, "--describe --group jobs")).contains("no offset information");
        assertThat(run(tool, "--delete --group jobs")).contains("successful");
        assertThat(run(tool, "--list")).doesNotContain("jobs");
    }

    private void resetQueueInEachWayAndToItsStart(String tool) throws IOException {
        String reset = "--reset-offsets --group jobs ";
        assertThat(run(tool, reset + "--all-topics --to-latest --dry-run")).containsPattern("jobs +0 +4\\s");
        assertThat(run(tool, reset + "--topic jobs --to-datetime 2001-01-01T00:00:00.000 --dry-run"))
                .containsPattern("jobs +0 +0\\s");
        String exported = run(tool, reset + "--topic jobs:0 --to-offset 3 --dry-run --export");
        Path plan = Files.writeString(directory.resolve("queue-reset.csv"), exported.strip());
        assertThat(run(tool, reset + "--from-file " + plan + " --execute")).containsPattern("jobs +0 +3\\s");
        assertThat(run(tool, reset + "--topic jobs --to-current --dry-run")).containsPattern("jobs +0 +3\\s");
        assertThat(run(tool, "--describe --group jobs --offsets --verbose")).containsPattern("jobs +0 +\\S+ +3 +1\\s");
        assertThat(run(tool, reset + "--topic jobs --to-earliest --execute")).containsPattern("jobs +0 +0\\s");
    }

    @Test
    void shouldShowAUsersQuotasBesideItsCredentials() {
        run("ConfigCommand", "--alter --user both --add-config SCRAM-SHA-256=[password=a-password]");
        run("ConfigCommand", "--alter --user both --add-config producer_byte_rate=2048");

        for (String which : List.of("--user both", "--entity-type users")) {
            eventually(() -> assertThat(run("ConfigCommand", "--describe " + which))
                    .contains("'both' are producer_byte_rate=2048", "'both' are SCRAM-SHA-256=iterations=4096"));
        }
    }

    /** As an operator or Terraform does: one request for each user, all at once. The admin client retries none of them. */
    @Test
    void shouldApplyConcurrentChangesOfQuotas() throws Exception {
        List<ClientQuotaAlteration.Op> ops = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0));
        List<ClientQuotaEntity> entities = IntStream.range(0, 60)
                .mapToObj(i -> new ClientQuotaEntity(Map.of("user", "team-" + i, "client-id", "concurrent")))
                .toList();

        List<AlterClientQuotasResult> results = entities.stream()
                .map(entity -> admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, ops))))
                .toList();

        for (AlterClientQuotasResult each : results) {
            each.all().get();
        }
        eventually(() -> assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get()
                        .keySet())
                .containsAll(entities));
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldChangeTheSettingsOfATopicABrokerAndAllBrokers(String version) throws Exception {
        tools = TOOLS.get(version);
        String name = "configs-" + version.charAt(0);
        create(name, 1, 2);

        changeAndRestore(
                "--topic " + name,
                "cleanup.policy=[compact,delete]",
                "DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete");
        changeAndRestore(
                "--broker 2", "log.retention.bytes=123456789", "DYNAMIC_BROKER_CONFIG:log.retention.bytes=123456789");
        changeAndRestore(
                "--broker-defaults", "log.roll.ms=7200000", "DYNAMIC_DEFAULT_BROKER_CONFIG:log.roll.ms=7200000");

        assertThat(run("ConfigCommand", "--describe --all --broker 3"))
                .contains(
                        "broker.id=3",
                        "num.partitions=",
                        "default.replication.factor=",
                        "message.max.bytes=1048588",
                        "min.insync.replicas=");
        assertThat(tools.run("ConfigCommand", "--alter --add-config retention.ms=soon --topic " + name)
                        .status())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldShowOffsetsAndSizesAndDeleteRecords(String version) throws Exception {
        tools = TOOLS.get(version);
        String name = "records-" + version.charAt(0);
        create(name, 3, 1);
        produce(name, 10, 1_000);

        assertThat(run("GetOffsetShell", "--topic " + name)).isEqualToIgnoringNewLines(name + ":0:10");
        assertThat(run("LogDirsCommand", "--describe --broker-list 3 --topic-list " + name))
                .containsPattern("\"partition\":\"" + name + "-0\",\"size\":1\\d{4},");
        assertThat(run("LogDirsCommand", "--describe --broker-list 2 --topic-list " + name))
                .contains("\"partitions\":[]");

        assertThat(run("DeleteRecordsCommand", "--offset-json-file " + partitionFile(name, "\"offset\":4")))
                .contains("low_watermark: 4");
        assertThat(run("GetOffsetShell", "--time earliest --topic " + name)).isEqualToIgnoringNewLines(name + ":0:4");
        assertThat(run("DeleteRecordsCommand", "--offset-json-file " + partitionFile(name, "\"offset\":11")))
                .contains("OffsetOutOfRange");
    }

    @Test
    void shouldElectThePreferredLeader() throws Exception {
        create("elect", 2, 1);
        // Kafka's tools cannot move leadership away from the preferred replica.
        Program.run(List.of(
                        System.getProperty("tidemark.home") + "/bin/tidemark",
                        "partition",
                        "transfer-leader",
                        "elect/0",
                        "1",
                        "--bootstrap",
                        cluster.local().bootstrap()))
                .succeeded();
        eventually(() -> assertThat(partition("elect").leader().id()).isEqualTo(1));
        String election = "--election-type preferred --topic elect --partition 0";

        assertThat(run("LeaderElectionCommand", election)).contains("Successfully completed leader election");

        eventually(() -> assertThat(partition("elect").leader().id()).isEqualTo(2));
        assertThat(run("LeaderElectionCommand", election)).contains("Valid replica already elected");
        assertThat(run("LeaderElectionCommand", "--election-type unclean --all-topic-partitions"))
                .isEmpty();
    }

    @Test
    void shouldKeepTheReplicationFactorIfAskedTo() throws Exception {
        create("factor", 1, 2);
        String execute = "--execute --disallow-replication-factor-change ";

        Program refused = tools.run("ReassignPartitionsCommand", execute + plan("factor", 3));
        assertThat(refused.out() + refused.err()).contains("replication factor from 2 to 1");
        run("ReassignPartitionsCommand", execute + plan("factor", 3, 2));

        eventually(() -> assertThat(replicas("factor")).containsExactly(3, 2));
    }

    @Test
    void shouldListTheBrokers() {
        assertThat(run("ClusterTool", "list-endpoints --include-fenced-brokers").lines())
                .filteredOn(line -> line.matches("[123] +127.0.0.1 +\\d+ .* unfenced .*"))
                .hasSize(3);
    }

    @Test
    void shouldExecuteAGeneratedPlan() throws Exception {
        create("generate", 1);
        produce("generate", 10, 1_000);
        Path topics = file("{\"version\":1,\"topics\":[{\"topic\":\"generate\"}]}");

        String proposal =
                run("ReassignPartitionsCommand", "--generate --broker-list 3 --topics-to-move-json-file " + topics);
        String plan = "--reassignment-json-file " + file(proposal.substring(proposal.lastIndexOf("{\"version\"")));
        run("ReassignPartitionsCommand", "--execute " + plan);

        eventually(() ->
                assertThat(run("ReassignPartitionsCommand", "--verify " + plan)).contains("generate-0 is completed"));
        eventually(() -> assertThat(replicas("generate")).containsExactly(3));
        assertThat(run("GetOffsetShell", "--topic generate")).contains("generate:0:10");
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldThrottleListCancelAndFinishAReassignment(String version) throws Exception {
        tools = TOOLS.get(version);
        String name = "move-" + version.charAt(0);
        create(name, 1, 2);
        produce(name, 16, 500_000);
        String plan = plan(name, 3, 2);

        run("ReassignPartitionsCommand", "--execute --throttle 1000 " + plan);
        assertThat(run("ReassignPartitionsCommand", "--list"))
                .contains(name + "-0: replicas: 3,2,1. adding: 3. removing: 1.");
        assertThat(run("ReassignPartitionsCommand", "--verify " + plan)).contains("still in progress");
        assertThat(run("ConfigCommand", "--describe --broker 3")).contains("follower.replication.throttled.rate=1000 ");

        assertThat(run("ReassignPartitionsCommand", "--cancel " + plan)).contains("Successfully cancelled");
        eventually(() -> assertThat(replicas(name)).containsExactly(1, 2));
        assertThat(run("ReassignPartitionsCommand", "--list")).contains("No partition reassignments found");

        run("ReassignPartitionsCommand", "--execute --throttle 1000 " + plan);
        run("ReassignPartitionsCommand", "--execute --additional --throttle 100000000 " + plan);
        eventually(() ->
                assertThat(run("ReassignPartitionsCommand", "--verify " + plan)).contains("is completed", "Clearing"));
        eventually(() -> assertThat(replicas(name)).containsExactly(3, 2));
        eventually(() -> assertThat(run("ConfigCommand", "--describe --broker 3")
                        + run("ConfigCommand", "--describe --topic " + name))
                .doesNotContain("throttled"));
    }

    @Test
    void shouldChangeTheSettingsOfAGroupThatDoesNotExistYet() {
        changeAndRestore(
                "--entity-type groups --entity-name tuned",
                "consumer.session.timeout.ms=50000",
                "DYNAMIC_GROUP_CONFIG:consumer.session.timeout.ms=50000");

        run("ConfigCommand", "--alter --group listed --add-config consumer.heartbeat.interval.ms=6000");
        eventually(() -> assertThat(run("ConfigCommand", "--describe --entity-type groups"))
                .contains("listed", "consumer.heartbeat.interval.ms=6000"));
    }

    @ParameterizedTest
    @ValueSource(strings = {Clients.OLDEST, Clients.NEWEST})
    void shouldChangeALogLevelOfOneBroker(String version) {
        tools = TOOLS.get(version);

        run("ConfigCommand", "--alter --broker-logger 2 --add-config io.tidemark.server=DEBUG");
        assertThat(run("ConfigCommand", "--describe --broker-logger 2")).contains("io.tidemark.server.boot=DEBUG");
        assertThat(run("ConfigCommand", "--describe --broker-logger 1")).doesNotContain("=DEBUG");

        run("ConfigCommand", "--alter --broker-logger 2 --delete-config io.tidemark.server");
        assertThat(run("ConfigCommand", "--describe --broker-logger 2")).doesNotContain("=DEBUG");
    }

    @Test
    void shouldDescribeTheFeatures() {
        assertThat(run("FeatureCommand", "describe").replaceAll("\\s+", " "))
                .contains("group.version SupportedMinVersion: 0 SupportedMaxVersion: 1 FinalizedVersionLevel: 1")
                .contains("share.version SupportedMinVersion: 0 SupportedMaxVersion: 2 FinalizedVersionLevel: 2");
    }

    private void changeAndRestore(String entity, String setting, String synonym) {
        String key = setting.substring(0, setting.indexOf('='));
        run("ConfigCommand", "--alter --add-config " + setting + " " + entity);
        eventually(
                () -> assertThat(run("ConfigCommand", "--describe " + entity)).contains(synonym));
        run("ConfigCommand", "--alter --delete-config " + key + " " + entity);
        eventually(
                () -> assertThat(run("ConfigCommand", "--describe " + entity)).doesNotContain(key));
    }

    private String run(String tool, String arguments) {
        return tools.run(tool, arguments).succeeded();
    }

    /** A tool may ask a broker that has not heard of a change yet. */
    private static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .untilAsserted(assertion);
    }

    /** Creates a topic of one partition. */
    private static void create(String topic, Integer... replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                .all()
                .get();
        eventually(() -> assertThat(replicas(topic)).containsExactly(replicas));
    }

    private static void produce(String topic, int records, int bytes) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            List<Future<RecordMetadata>> sent = Stream.generate(
                            () -> producer.send(new ProducerRecord<>(topic, new byte[bytes])))
                    .limit(records)
                    .toList();
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }

    private static TopicPartitionInfo partition(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .topicNameValues()
                .get(topic)
                .get()
                .partitions()
                .get(0);
    }

    private static List<Integer> replicas(String topic) throws Exception {
        return partition(topic).replicas().stream().map(Node::id).toList();
    }

    private static String plan(String topic, Integer... replicas) throws IOException {
        return "--reassignment-json-file " + partitionFile(topic, "\"replicas\":" + List.of(replicas));
    }

    private static Path partitionFile(String topic, String field) throws IOException {
        return file("{\"version\":1,\"partitions\":[{\"topic\":\"%s\",\"partition\":0,%s}]}".formatted(topic, field));
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ".json"), text);
    }
}
