package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.BufferedReader;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's clients read in groups, and its tool manages them. A group reads the topic of its own name. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KafkaGroupsIT {
    private static final boolean PEER = Boolean.getBoolean("tidemark.kafka.peer");
    private static final List<Integer> ALL = List.of(0, 1, 2, 3);
    private static final Map<String, URLClassLoader> LOADERS = new HashMap<>();
    private static final Map<String, Map<String, Object>> PROTOCOLS = Map.of(
            "range", Map.of(),
            "cooperative-sticky", Map.of("partition.assignment.strategy", CooperativeStickyAssignor.class.getName()),
            "uniform", Map.of("group.protocol", "consumer"));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static Cluster cluster;
    private static Admin admin;
    private static KafkaProducer<String, String> producer;

    private final List<Member> members = new ArrayList<>();

    private interface Starter {
        Member start(String clientId) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        for (String version : List.of(Clients.OLDEST, Clients.NEWEST)) {
            LOADERS.put(version, Clients.loader(version));
        }
        Map<String, String> settings = new HashMap<>(Map.of(
                // Or a client that outlives a deleted topic may create it before the test does.
                "auto.create.topics.enable", "false",
                "offsets.topic.num.partitions", "3",
                "transaction.state.log.num.partitions", "3",
                "group.initial.rebalance.delay.ms", "0",
                "group.consumer.heartbeat.interval.ms", "100",
                "group.consumer.session.timeout.ms", "120000"));
        if (PEER) {
            settings.put("group.consumer.min.heartbeat.interval.ms", "100");
            settings.put("group.consumer.max.session.timeout.ms", "120000");
        }
        cluster = Cluster.start(directory, PEER ? 1 : 3, settings);
        admin = cluster.admin();
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    @AfterEach
    void killMembers() {
        members.forEach(member -> member.kill().run());
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
            admin.close(Duration.ZERO);
            producer.close(Duration.ZERO);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KCAT", "KAFKA_PYTHON", "CONFLUENT_KAFKA", "KAFKAJS"})
    void shouldShareAndHandOverPartitions(Client client) throws Exception {
        String group = create(client.name());
        List<String> driver = client.command(cluster.bootstrap());

        shareAndHandOver(group, id -> started(Member.process(driver, group + " " + group + " " + id, directory)));
    }

    @ParameterizedTest
    @CsvSource({
        "3.9.1, range, 4", "3.9.1, cooperative-sticky, 2", "3.9.1, uniform, 2",
        "4.4.0, range, 4", "4.4.0, cooperative-sticky, 2", "4.4.0, uniform, 2"
    })
    void shouldShareAndHandOverPartitionsInJava(String version, String assignor, int revoked) throws Exception {
        String group = create(assignor + "-" + version);

        shareAndHandOver(group, id -> {
            if (id.equals("second")) {
                // Only a member that has begun to read has something to revoke.
                awaitCommitted(group, 0);
                assertThat(describe(group).partitionAssignor()).isEqualTo(assignor);
            }
            return java(version, assignor, group, id, group);
        });

        // What it gave up for the second member, and then its own two partitions when it left.
        assertThat(members.get(0).revocations()).hasSize(revoked + 2);
    }

    /** NOT_COORDINATOR alone would leave this consumer without a position for good. */
    @Test
    void shouldLetLibrdkafkaFetchItsOffsetAfterTheCoordinatorHasMoved() throws Exception {
        assumeFalse(PEER, "Kafka runs with one broker");
        String group = create("moved");
        produce(group);
        produce(group);
        Process consumer = new ProcessBuilder(Client.firstAttempt(cluster.bootstrap(), "assign_after_move", group))
                .redirectError(directory.resolve("moved.err").toFile())
                .start();
        try (BufferedReader output = consumer.inputReader()) {
            assertThat(output.readLine()).isEqualTo("committed");
            int old = describe(group).coordinator().id();
            List<Integer> rotated = List.of(old % 3 + 1, (old + 1) % 3 + 1, old);
            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("__consumer_offsets", group.hashCode() % 3),
                            Optional.of(new NewPartitionReassignment(rotated))))
                    .all()
                    .get();
            eventually(() -> assertThat(describe(group).coordinator().id()).isNotEqualTo(old));

            consumer.getOutputStream().write('\n');
            consumer.getOutputStream().flush();

            assertThat(output.readLine()).isEqualTo("1");
        } finally {
            consumer.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void shouldShareAGroupWithTidemarksClient(String ours) throws Exception {
        assumeFalse(PEER, "Kafka has no gRPC");
        String group = create("mixed-" + ours);
        NativeDriver driver =
                new NativeDriver(((TidemarkCluster) cluster).local().bootstrapEndpoints());

        shareAndHandOver(
                group,
                id -> id.equals(ours)
                        ? started(driver.member(group, group, id))
                        : java(Clients.NEWEST, "uniform", group, id, group));
    }

    @ParameterizedTest
    @EnumSource(names = {"KAFKA_PYTHON", "CONFLUENT_KAFKA", "KAFKAJS"})
    void shouldConvertAClassicGroupForTidemarksClientAndBack(Client client) throws Exception {
        assumeFalse(PEER, "Kafka has no gRPC");
        String group = create("converted-" + client.name());
        Member old =
                started(Member.process(client.command(cluster.bootstrap()), group + " " + group + " old", directory));
        awaitStable(group, "old");

        Member ours = started(
                new NativeDriver(((TidemarkCluster) cluster).local().bootstrapEndpoints()).member(group, group, "new"));
        Map<String, List<Integer>> shares = awaitStable(group, "old", "new");
        produce(group);

        assertThat(describe(group).members())
                .allMatch(
                        each -> each.upgraded().orElseThrow() == each.clientId().equals("new"));
        awaitRecords(ours, at(0, shares.get("new")));
        awaitCommitted(group, 1);

        ours.stop().close();
        eventually(() -> assertThat(describe(group).type()).isEqualTo(GroupType.CLASSIC));
        awaitStable(group, "old");
        produce(group);

        awaitRecords(old, at(0, shares.get("old")), at(1, ALL));
    }

    @ParameterizedTest
    @CsvSource({"3.9.1, range", "4.4.0, range", "4.4.0, uniform"})
    void shouldRestartAStaticMemberWithoutARebalance(String version, String assignor) throws Exception {
        // given
        String group = create("static-" + assignor + "-" + version);
        Member first = java(version, assignor, group, "static-1", group);
        awaitStable(group, "static-1");
        Member second = java(version, assignor, group, "static-2", group);
        Map<String, List<Integer>> shares = awaitStable(group, "static-1", "static-2");
        produce(group);
        awaitRecords(first, at(0, shares.get("static-1")));
        awaitRecords(second, at(0, shares.get("static-2")));
        List<String> revocations = second.revocations();

        // when
        first.stop().close();
        produce(group);
        Member restarted = java(version, assignor, group, "static-1", group);

        // then
        awaitRecords(restarted, at(1, shares.get("static-1")));
        assertThat(second.revocations()).isEqualTo(revocations);
        restarted.stop().close();
        remove(group, "static-1");
        awaitStable(group, "static-2");
    }

    /** The listener fetches the offsets itself, because poll's own fetch would race with the member's new join. */
    @Test
    void shouldNotFailThePollOfAMemberThatIsRemovedBeforeItFetchesItsOffsets() throws Exception {
        // given
        assumeFalse(PEER, "Kafka refuses the fetch");
        String group = create("removed");
        produce(group);
        produce(group);
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        ALL.forEach(partition -> offsets.put(new TopicPartition(group, partition), new OffsetAndMetadata(1)));
        eventually(() -> admin.alterConsumerGroupOffsets(group, offsets).all().get());
        Map<String, Object> settings = new HashMap<>(PROTOCOLS.get("uniform"));
        settings.putAll(Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", group));
        settings.putAll(Map.of("group.instance.id", "static", "enable.auto.commit", false));
        Map<TopicPartition, OffsetAndMetadata> fetched = new HashMap<>();
        List<String> events = new ArrayList<>();

        // when
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(group), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    if (fetched.isEmpty() && !partitions.isEmpty()) {
                        eventually(() -> remove(group, "static"));
                        fetched.putAll(consumer.committed(offsets.keySet()));
                    }
                }

                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    events.clear();
                    events.add("lost");
                }
            });
            await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(read -> events.add(read.partition() + "@" + read.offset()));
                return events.size() > ALL.size();
            });

            // then
            assertThat(fetched).isEqualTo(offsets);
            assertThat(events).containsExactlyInAnyOrder("lost", "0@1", "1@1", "2@1", "3@1");
        }
    }

    @Test
    void shouldAssignTheTopicsThatMatchAPatternAlsoIfTheyComeLater() throws Exception {
        produce(create("not-sales.eu"));
        produce(create("sales.eu"));
        Member member = java(Clients.NEWEST, "uniform", "sales", "only", "sales\\..*");
        awaitRecords(member, at(0, ALL));

        produce(create("sales.us"));

        awaitRecords(member, at(0, ALL), at(0, ALL));
        assertThat(describe("sales").members())
                .flatExtracting(each -> each.assignment().topicPartitions())
                .extracting(TopicPartition::topic)
                .containsOnly("sales.eu", "sales.us");
    }

    // Fails if: Metadata has a topic without a name for Java's consumer, which then never learns of another topic
    @Test
    void shouldFollowAPatternAfterAnAssignedTopicIsDeleted() throws Exception {
        assumeFalse(PEER, "Kafka sends the topic without a name");
        // Until its next heartbeat, the member asks for the deleted topic's id.
        AlterConfigOp rarely =
                new AlterConfigOp(new ConfigEntry("consumer.heartbeat.interval.ms", "5000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "stock"), List.of(rarely)))
                .all()
                .get();
        produce(create("stock.eu"));
        produce(create("stock.old"));
        Member member = java(Clients.NEWEST, "uniform", "stock", "only", "stock\\..*");
        awaitRecords(member, at(0, ALL), at(0, ALL));

        Uuid deleted = admin.describeTopics(List.of("stock.old"))
                .allTopicNames()
                .get()
                .get("stock.old")
                .topicId();
        admin.deleteTopics(List.of("stock.old")).all().get();
        produce(create("stock.us"));

        awaitRecords(member, at(0, ALL), at(0, ALL), at(0, ALL));
        assertThatThrownBy(admin.describeTopics(TopicCollection.ofTopicIds(List.of(deleted)))
                        .allTopicIds()::get)
                .hasCauseInstanceOf(UnknownTopicIdException.class);
    }

    @ParameterizedTest
    @CsvSource({"3.9.1, range", "4.4.0, uniform"})
    void shouldManageAGroupWithKafkasTool(String version, String assignor) throws Exception {
        String group = create("tool-" + version);
        produce(group);
        produce(group);
        Member member = java(version, assignor, group, "reader", group);
        awaitCommitted(group, 2);
        try (KafkaTools tools = new KafkaTools(version, cluster.bootstrap())) {
            Tool tool = arguments -> {
                Program ran = tools.run("ConsumerGroupCommand", arguments.replace("@", group));
                return ran.out() + ran.err();
            };
            assertThat(tool.run("--list --state stable")).contains(group);
            assertThat(tool.run("--list --state empty")).doesNotContain(group);
            assertThat(tool.run("--describe --group @")).containsPattern(group + " +3 +2 +2 +0 .*/127.0.0.1 +reader");
            assertThat(tool.run("--describe --group @ --members")).containsPattern("reader +4");
            assertThat(tool.run("--describe --group @ --state")).containsPattern(assignor + " +Stable +1");
            assertThat(tool.run("--reset-offsets --group @ --topic @ --to-earliest --execute"))
                    .contains("inactive");
            assertThat(tool.run("--delete-offsets --group @ --topic @:0")).contains("subscribed");
            assertThat(tool.run("--delete --group @")).contains("GroupNotEmptyException");
            member.stop().close();
            awaitCommitted(group, 2);

            tool.run("--reset-offsets --group @ --topic @ --shift-by -1 --execute");
            assertThat(tool.run("--delete-offsets --group @ --topic @:0")).contains("Successful");
            assertThat(tool.run("--describe --group @"))
                    .contains("no active members")
                    .containsPattern(group + " +3 +1 +2 +1 ");
            Member resumed = java(version, assignor, group, "reader", group);
            awaitRecords(resumed, List.of("0@0"), at(1, ALL));
            resumed.stop().close();

            assertThat(tool.run("--delete --group @")).contains("successful");
            assertThat(tool.run("--list")).doesNotContain(group);
            assertThat(tool.run("--describe --group @")).contains("does not exist");
            assertThat(committed(group)).isEmpty();
        }
    }

    /** This member and the producer name the topic by its id, and both outlive it. */
    @Test
    void shouldContinueFromTheStartOfATopicThatIsCreatedAgain() throws Exception {
        String group = create("again");
        produce(group);
        produce(group);
        Member member = java(Clients.NEWEST, "uniform", group, "reader", group);
        awaitCommitted(group, 2);

        admin.deleteTopics(List.of(group)).all().get();
        eventually(() -> assertThat(describe(group).members())
                .singleElement()
                .matches(each -> each.assignment().topicPartitions().isEmpty()));
        eventually(() -> create(group));
        produce(group);

        awaitRecords(member, at(0, ALL), at(1, ALL), at(0, ALL));
        awaitCommitted(group, 1);
    }

    private interface Tool {
        String run(String arguments);
    }

    /** The last test, because it leaves a broker dead. The groups' names give them the same coordinator. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldCommitWithoutARebalanceAfterTheCoordinatorIsKilled() throws Exception {
        // given
        assumeFalse(PEER, "Kafka runs with one broker");
        Map<String, Member> byGroup = Map.of(
                "failover-a", java(Clients.NEWEST, "range", "failover-a", "a", create("failover")),
                "failover-d", java(Clients.NEWEST, "uniform", "failover-d", "d", "failover"));
        produce("failover");
        byGroup.keySet().forEach(group -> awaitCommitted(group, 1));
        String coordinator = describe("failover-a").coordinator().idString();
        assertThat(describe("failover-d").coordinator().idString()).isEqualTo(coordinator);

        // when
        ((TidemarkCluster) cluster).local().kill(coordinator);
        produce("failover");

        // then
        byGroup.keySet().forEach(group -> awaitCommitted(group, 2));
        for (Member member : byGroup.values()) {
            awaitRecords(member, at(0, ALL), at(1, ALL));
            assertThat(member.revocations()).isEmpty();
        }
    }

    /** Two members share the partitions. The first leaves, and the second goes on from its commits. */
    private static void shareAndHandOver(String group, Starter starter) throws Exception {
        Member first = starter.start("first");
        awaitStable(group, "first");
        Member second = starter.start("second");
        Map<String, List<Integer>> shares = awaitStable(group, "first", "second");
        produce(group);
        awaitRecords(first, at(0, shares.get("first")));
        awaitRecords(second, at(0, shares.get("second")));
        awaitCommitted(group, 1);

        first.stop().close();
        awaitStable(group, "second");
        produce(group);
        awaitRecords(second, at(0, shares.get("second")), at(1, ALL));

        awaitCommitted(group, 2);
        second.stop().close();
        eventually(() -> assertThat(describe(group).groupState()).isEqualTo(GroupState.EMPTY));
    }

    /** A client id that starts with "static" is also the instance id. */
    private Member java(String version, String assignor, String group, String clientId, String subscription) {
        Map<String, Object> settings = new HashMap<>(PROTOCOLS.get(assignor));
        settings.putAll(Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", group, "client.id", clientId));
        if (clientId.startsWith("static")) {
            settings.put("group.instance.id", clientId);
        }
        return started(Member.java(LOADERS.get(version), settings, subscription));
    }

    private Member started(Member member) {
        members.add(member);
        return member;
    }

    /** Returns the partitions by client id, once these members have equal shares. */
    private static Map<String, List<Integer>> awaitStable(String group, String... clientIds) {
        Map<String, List<Integer>> shares = new HashMap<>();
        eventually(() -> {
            ConsumerGroupDescription described = describe(group);
            assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
            assertThat(described.members())
                    .extracting(MemberDescription::clientId)
                    .containsExactlyInAnyOrder(clientIds);
            for (MemberDescription member : described.members()) {
                shares.put(
                        member.clientId(),
                        member.assignment().topicPartitions().stream()
                                .map(TopicPartition::partition)
                                .toList());
            }
            assertThat(shares.values()).allMatch(share -> share.size() == ALL.size() / clientIds.length);
            assertThat(shares.values().stream().flatMap(List::stream)).hasSameElementsAs(ALL);
        });
        return shares;
    }

    /** The member has read these records, each once, and no others. */
    @SafeVarargs
    private static void awaitRecords(Member member, List<String>... parts) {
        List<String> expected = new ArrayList<>();
        for (List<String> part : parts) {
            expected.addAll(part);
        }
        eventually(() -> assertThat(member.records()).containsExactlyInAnyOrderElementsOf(expected));
    }

    private static List<String> at(int offset, List<Integer> partitions) {
        return partitions.stream().map(partition -> partition + "@" + offset).toList();
    }

    private static void awaitCommitted(String group, long offset) {
        eventually(() -> assertThat(committed(group)).hasSameSizeAs(ALL).containsOnly(offset));
    }

    private static List<Long> committed(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }

    private static ConsumerGroupDescription describe(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group)).all().get().get(group);
    }

    private static void remove(String group, String instanceId) throws Exception {
        admin.removeMembersFromConsumerGroup(
                        group, new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove(instanceId))))
                .all()
                .get();
    }

    private static String create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, ALL.size(), (short) (PEER ? 1 : 3))))
                .all()
                .get();
        return topic;
    }

    /** One record to each partition. */
    private static void produce(String topic) throws Exception {
        for (int partition : ALL) {
            producer.send(new ProducerRecord<>(topic, partition, null, "value")).get();
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(30))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
