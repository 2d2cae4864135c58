package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.CleanupPause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A controller over nodes that a newer version has written. Topic "t" is on brokers 8 and 9, topic "u" on broker 9. */
final class NewerNodesTest {
    private static final String UNREADABLE = "{\"version\":\"next\"}";
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final long anybody = ControllerProcess.makeCluster(ensemble);
    private final List<String> reported = new ArrayList<>();
    private final ControllerProcess process = new ControllerProcess(1, ensemble, scheduler, null) {
        @Override
        public void noticed(Notice notice) {
            if (notice.kind() == Notice.Kind.UNREADABLE_NODE) {
                reported.add(notice.text());
            }
        }
    };

    @BeforeEach
    void start() {
        ControllerProcess.register(ensemble, anybody, 8, 1);
        ControllerProcess.register(ensemble, anybody, 9, 1);
        process.session.connect();
        process.controller.start();
        settle();
        create("t", 8, 9);
        create("u", 9);
    }

    private void settle() {
        for (int i = 0; i < 10; i++) {
            process.loops.runAll();
            scheduler.advance(Duration.ofSeconds(1));
        }
        process.loops.runAll();
    }

    private Answer ask(LongFunction<ClusterEvent.Request> request) {
        List<Answer> answers = new ArrayList<>();
        process.controller.request(request, answers::add);
        settle();
        return answers.get(0);
    }

    private Answer create(String topic, Integer... replicas) {
        TopicSpec spec = new TopicSpec(topic, 1, replicas.length, new TreeMap<>(), List.of(List.of(replicas)));
        return ask(token -> new ClusterEvent.TopicCreationRequested(token, spec, new TopicId(7, token), 0));
    }

    private Answer alterTopic(String key, String value) {
        return ask(token -> new ClusterEvent.TopicConfigsRequested(
                token, "t", new TreeMap<>(Map.of(key, value)), new TreeSet<>(), Effect.APPLIED));
    }

    private Answer alterCluster(String key, String value) {
        ConfigChange change =
                new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(Map.of(key, value)), new TreeSet<>());
        return ask(token -> new ClusterEvent.BrokerConfigsRequested(token, change, Effect.APPLIED));
    }

    /** A move of "u" or "t" that waits for its window, which opens in ten hours. */
    private Answer reassign(String topic) {
        PartitionState now = state().partition(new TopicPartition(topic, 0)).state();
        PartitionMove move =
                new PartitionMove(now.topicId(), now.partition(), now.partitionEpoch(), now.replicas(), List.of(8));
        ReassignmentSpec spec =
                new ReassignmentSpec("r", "ann", 0, 1, 0, DailyWindow.parse("10:00-11:00"), List.of(move));
        return ask(token -> new ClusterEvent.ReassignmentRequested(token, spec, 0, Effect.APPLIED));
    }

    private void put(String path, String text) {
        ensemble.tree().create(anybody, path, text, ZkSession.CreateMode.PERSISTENT);
        ensemble.tree().set(anybody, path, text, ZkSession.ANY_VERSION);
    }

    private String text(String path) {
        return ensemble.tree().contents().get(path);
    }

    private void reload() {
        process.pushed.clear();
        ask(token -> new ClusterEvent.ResignationRequested(token, state().controllerEpoch()));
    }

    @Test
    void shouldStoreAndPushARaisedFormatAndDeregisterAnOlderBrokerThatCameTooLate() {
        // given
        put(ZkPaths.CLUSTER_ID, "{\"version\":1,\"clusterId\":\"cluster\",\"name\":\"eu\"}");
        for (int id : List.of(8, 9)) {
            put(
                    ZkPaths.broker(id),
                    ZkCodec.encodeBroker(state().registrations().get(id).withMaxFormat(StorageFormat.LATEST)));
        }
        reload();
        process.pushed.clear();

        // when
        Answer raised = ask(token -> new ClusterEvent.FormatUpgradeRequested(token, 2, Effect.APPLIED));

        // then
        assertThat(raised).isEqualTo(new Answer.FormatUpgraded(1, 2));
        assertThat(text(ZkPaths.CLUSTER_ID)).contains("\"format\":2", "\"name\":\"eu\"");
        assertThat(process.pushed).extracting(push -> push.update().format()).containsExactly(2, 2);

        // when
        ControllerProcess.register(ensemble, anybody, 7, 1);
        settle();
        reload();

        // then
        assertThat(text(ZkPaths.broker(7))).isNull();
        assertThat(state().knownBrokers()).containsExactly(8, 9);
        assertThat(process.pushed).extracting(push -> push.update().format()).containsExactly(2, 2);
    }

    @Test
    void shouldNotRaiseTheFormatWhileAnUnreadableNodeMayHideAnOlderBroker() {
        put(ZkPaths.incarnation(8), UNREADABLE);
        reload();

        assertThat(ask(token -> new ClusterEvent.FormatUpgradeRequested(token, 2, Effect.APPLIED)))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.message()).contains(ZkPaths.incarnation(8)));
    }

    private ClusterState state() {
        return process.controller.state().orElseThrow();
    }

    private ClusterUpdate pushed() {
        return process.pushed.get(0).update();
    }

    private static void assertRefused(Answer answer, ErrorCode error, String words) {
        assertThat(answer).isInstanceOfSatisfying(Answer.Refused.class, refused -> {
            assertThat(refused.error()).isEqualTo(error);
            assertThat(refused.message()).contains(words);
        });
    }

    /** The second term still lasts and decides, and the node is as it was. */
    private void assertLeftAlone(String path, String text) {
        assertThat(create("other", 9)).isInstanceOf(Answer.TopicCreated.class);
        assertThat(process.terms).containsExactly(1, 2);
        assertThat(text(path)).isEqualTo(text);
        assertThat(reported).filteredOn(line -> line.contains(path)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/topics/t", "/config/topics/t", "/topics/t/partitions/0/state"})
    void shouldLeaveATopicAloneForAnyOfItsNodes(String path) {
        put(path, UNREADABLE);

        reload();

        assertThat(pushed().topics()).extracting(TopicState::name).containsExactly("u");
        assertThat(pushed().deletedTopics()).isEmpty();
        assertRefused(create("t", 9), ErrorCode.POLICY_VIOLATION, path);
        assertRefused(
                ask(token -> new ClusterEvent.TopicDeletionRequested(token, "t")), ErrorCode.POLICY_VIOLATION, path);
        assertRefused(
                ask(token -> new ClusterEvent.BrokerAltered(token, 8, BrokerAction.REMOVE, Effect.APPLIED)),
                ErrorCode.POLICY_VIOLATION,
                path);
        assertRefused(
                ask(token ->
                        new ClusterEvent.AdoptionRequested(token, new TopicAdoption("t"), List.of(), Effect.APPLIED)),
                ErrorCode.POLICY_VIOLATION,
                path);
        assertRefused(
                ask(token -> new ClusterEvent.AssignmentAsked(token, 1, new TopicId(1, 1))),
                ErrorCode.POLICY_VIOLATION,
                path);
        assertRefused(create("no/name", 9), ErrorCode.INVALID_TOPIC, "a topic name");
        assertLeftAlone(path, UNREADABLE);
    }

    @Test
    void shouldTakeATopicBackOnceItIsReadable() {
        String sound = text("/topics/t");
        put("/topics/t", UNREADABLE);
        reload();

        put("/topics/t", sound);
        reload();

        assertThat(pushed().topics()).extracting(TopicState::name).containsExactly("t", "u");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/topics/index", "/brokers/incarnations/next", "/admin/reassignments/queue"})
    void shouldSkipAnUnknownChild(String path) {
        put(path, "");

        reload();

        assertThat(pushed().topics()).hasSize(2);
        assertLeftAlone(path, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/topics/t/tiers", "/topics/t/partitions/0/tier", "/config/topics/t/quota"})
    void shouldNotFailOverAgainAndAgainForAChildThatBlocksADeletion(String path) {
        put(path, "");

        ask(token -> new ClusterEvent.TopicDeletionRequested(token, "t"));

        assertLeftAlone(path, "");
    }

    @Test
    void shouldSkipAReassignmentInAnUnknownState() {
        reassign("u");
        String newer = text("/admin/reassignments/r").replace("WAITING", "PREPARING");
        put("/admin/reassignments/r", newer);

        reload();

        assertRefused(reassign("u"), ErrorCode.POLICY_VIOLATION, "PREPARING");
        assertLeftAlone("/admin/reassignments/r", newer);
    }

    @Test
    void shouldNotCancelTheMovesOfAnUnreadableTopic() {
        reassign("t");
        String waiting = text("/admin/reassignments/r");
        put("/topics/t", UNREADABLE);

        reload();

        assertLeftAlone("/admin/reassignments/r", waiting);
    }

    @Test
    void shouldGoOnWithoutABrokerWhoseIncarnationIsUnreadable() {
        put(ZkPaths.incarnation(8), UNREADABLE);

        reload();

        assertThat(state().partition(PARTITION).state().leader()).isEqualTo(9);
        assertLeftAlone(ZkPaths.incarnation(8), UNREADABLE);
    }

    @Test
    void shouldAllocateNoProducerIdsFromAnUnreadableBlock() {
        put(ZkPaths.PRODUCER_ID_BLOCK, UNREADABLE);

        reload();

        long epoch = state().registrations().get(9).brokerEpoch();
        assertRefused(
                ask(token -> new ClusterEvent.ProducerIdsRequested(token, 9, epoch)),
                ErrorCode.POLICY_VIOLATION,
                ZkPaths.PRODUCER_ID_BLOCK);
        assertLeftAlone(ZkPaths.PRODUCER_ID_BLOCK, UNREADABLE);
    }

    @Test
    void shouldFenceAfterARestoreWithoutWritingUnreadableNodes() {
        put(ZkPaths.PRODUCER_ID_BLOCK, UNREADABLE);
        put(ZkPaths.incarnation(7), UNREADABLE);
        put(ZkPaths.BROKER_POLICY, UNREADABLE);
        ClusterMark reported = new ClusterMark(1, 1, 1, 5_000, new TreeSet<>(List.of(7)));
        ensemble.tree().multi(anybody, List.of(RestoreNodes.put(RestoreNodes.RESTORED, null, reported)));

        reload();

        assertThat(text(RestoreNodes.RESTORED)).isNull();
        assertThat(text(ZkPaths.BROKER_POLICY)).isEqualTo(UNREADABLE);
        assertThat(CleanupPause.isIn(state().policy())).isTrue();
        assertLeftAlone(ZkPaths.PRODUCER_ID_BLOCK, UNREADABLE);
        assertThat(text(ZkPaths.incarnation(7))).isEqualTo(UNREADABLE);
    }

    @Test
    void shouldNotFallBackToTheBrokersFilesForUnreadableOverrides() {
        put(ZkPaths.BROKER_POLICY, UNREADABLE);

        reload();

        SortedMap<String, String> cluster = pushed().policy().configsOf(BrokerPolicy.CLUSTER);
        LogConfig log = StoredSettings.log(LogConfig.DEFAULTS, List.of(LiveConfig.asTopicOverrides(cluster)));
        assertThat(log.retention().maxAgeMs()).isEqualTo(-1);
        assertThat(LiveConfig.topicDefaults(new TopicDefaults(1, 1, 1, true), pushed().policy())
                        .uncleanLeaderElection())
                .isFalse();
        assertThat(state().partition(PARTITION).state().effectiveMinIsr()).isEqualTo(2);
        assertRefused(alterCluster("log.roll.ms", "5"), ErrorCode.POLICY_VIOLATION, ZkPaths.BROKER_POLICY);
        assertLeftAlone(ZkPaths.BROKER_POLICY, UNREADABLE);
    }

    @Test
    void shouldAlterATopicAndKeepItsSettingsThatAreNotUnderstood() {
        put("/config/topics/t", "{\"version\":1,\"configs\":{\"min.insync.replicas\":\"quorum\",\"tier\":\"cold\"}}");
        reload();

        assertThat(alterTopic("segment.ms", "5"))
                .isEqualTo(new Answer.TopicConfigs(
                        new TreeMap<>(Map.of("min.insync.replicas", "quorum", "segment.ms", "5", "tier", "cold"))));
        assertRefused(alterTopic("tier", "hot"), ErrorCode.INVALID_CONFIG, "unknown key");
        assertThat(state().partition(PARTITION).state().effectiveMinIsr()).isEqualTo(2);
    }

    @Test
    void shouldAlterTheClusterAndKeepItsSettingsThatAreNotUnderstood() {
        put(ZkPaths.BROKER_POLICY, "{\"version\":1,\"overrides\":{\"-1\":{\"configs\":{\"log.tier\":\"cold\"}}}}");
        reload();

        assertThat(alterCluster("log.roll.ms", "5"))
                .isEqualTo(new Answer.BrokerConfigs(new TreeMap<>(Map.of("log.roll.ms", "5", "log.tier", "cold"))));
    }

    @Test
    void shouldStoreAKeyWhereTheFirstReleaseDoesNotRead() {
        alterTopic("cleanup.policy", "compact");
        alterTopic("message.timestamp.before.max.ms", "5");
        reload();

        assertThat(text("/config/topics/t"))
                .isEqualTo("{\"version\":1,\"configs\":{\"cleanup.policy\":\"compact\"},"
                        + "\"added\":{\"configs\":{\"message.timestamp.before.max.ms\":\"5\"}}}");
        assertThat(pushed().topics().get(0).configs())
                .containsOnlyKeys("cleanup.policy", "message.timestamp.before.max.ms");
    }

    @Test
    void shouldNotGiveANewTopicTheUnknownFieldsOfADeletedOne() {
        put("/config/topics/t", "{\"version\":1,\"configs\":{},\"expires\":\"soon\"}");
        reload();
        ask(token -> new ClusterEvent.TopicDeletionRequested(token, "t"));
        create("t", 9);

        alterTopic("segment.ms", "5");

        assertThat(text("/config/topics/t")).contains("segment.ms").doesNotContain("expires");
    }
}
