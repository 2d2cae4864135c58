package io.tidemark.sim;

import static io.tidemark.model.TopicNames.OFFSETS;
import static io.tidemark.model.TopicNames.TRANSACTIONS;
import static io.tidemark.sim.Coordinators.PATIENCE;
import static io.tidemark.sim.SimCluster.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.TxnState;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.replication.deletion.DeleteRecords;
import io.tidemark.replication.partition.PartitionView;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups and transactions in whole brokers, when ZooKeeper is restored from a backup that is older than their topics. */
final class RestoredCoordinatorsSimTest {
    private static final TopicPartition LATER = new TopicPartition("later", 0);

    private final SimCluster cluster =
            new SimCluster(new SimWorld(1, Trace.lastLines(40)), 3, SimSettings.of(TruncationMode.LEADER_EPOCH));
    private final SimZooKeeperBackups backups = new SimZooKeeperBackups(cluster);
    private final Coordinators coordinators = new Coordinators(cluster);

    // Fails if: a coordinator's topic is created without a look at the brokers' disks
    @ParameterizedTest
    @ValueSource(strings = {"announced", "unannounced", "running"})
    void shouldAdoptBothTopicsAndEndTheOpenTransaction(String way) {
        startAndBackUp();
        ProducerIdAndEpoch producer = coordinators.begin(PARTITION);
        List<TopicState> before = List.of(coordinators.existing(OFFSETS), coordinators.existing(TRANSACTIONS));

        if (way.equals("running")) {
            backups.restoreAndAnnounce();
            cluster.await("the topics are lost", () -> coordinators.topic(OFFSETS) == null, PATIENCE);
        } else {
            restore(way.equals("announced"), 1, 2, 3);
        }
        coordinators.commit(producer);
        awaitCommitted(PARTITION);

        for (TopicState old : before) {
            TopicState adopted = coordinators.existing(old.name());
            assertThat(adopted.id()).isEqualTo(old.id());
            assertThat(adopted.partitions()).hasSameSizeAs(old.partitions());
            assertThat(adopted.partitions().values())
                    .allMatch(state -> state.isr().size() == 3);
            assertThat(adopted.configs()).containsAllEntriesOf(old.configs());
        }
        assertThat(coordinators.findings()).isEmpty();
    }

    @Test
    void shouldAdoptWithoutAClient() {
        startAndBackUp();
        coordinators.commit(PARTITION, 60);
        TopicState before = coordinators.existing(OFFSETS);

        restore(true, 1, 2, 3);

        assertThat(coordinators.existing(OFFSETS).id()).isEqualTo(before.id());
        assertThat(coordinators.topic(TRANSACTIONS)).isNull();
    }

    @Test
    void shouldCreateNothingWhileTheOnlyBrokerWithTheLogsIsDown() {
        configure("offsets.topic.replication.factor", 1);
        configure("offsets.topic.num.partitions", 1);
        startAndBackUp();
        coordinators.commit(PARTITION, 60);
        int holder = coordinators.existing(OFFSETS).partitions().get(0).leader();
        int[] others = cluster.brokerIds().stream()
                .mapToInt(id -> id)
                .filter(id -> id != holder)
                .toArray();

        restore(true, others);
        assertThat(coordinators.obstacle(others[0])).contains("brokers [" + holder + "] may have its logs");
        cluster.run(Duration.ofSeconds(20));

        assertThat(coordinators.topic(OFFSETS)).isNull();
        assertThat(coordinators.findings())
                .extracting(Finding::kind)
                .containsOnly(Finding.Kind.COORDINATOR_UNAVAILABLE, Finding.Kind.CLEANUP_PAUSED);
        cluster.start(holder);
        cluster.run(Duration.ofSeconds(2));
        assertThat(coordinators.fetch().offsets().get(PARTITION).offset()).isEqualTo(60);
    }

    @Test
    void shouldCreateTheTopicIfNoBrokerHasItsLogsEvenAfterOneHasStopped() {
        configure("offsets.topic.replication.factor", 1);
        startAndBackUp();
        restore(true, 1, 2, 3);
        cluster.stopCleanly(3);
        cluster.run(Duration.ofSeconds(10));

        coordinators.commit(PARTITION, 60);

        assertThat(coordinators.fetch().offsets().get(PARTITION).offset()).isEqualTo(60);
    }

    @Test
    void shouldNotGuessWhenTheDisksShowFewerPartitionsThanTheSetting() {
        startAndBackUp();
        coordinators.commit(PARTITION, 60);
        configure("offsets.topic.num.partitions", SimCluster.OFFSETS_PARTITIONS + 1);

        restore(true, 1, 2, 3);

        assertThat(coordinators.topic(OFFSETS)).isNull();
        assertThat(coordinators.findings())
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .contains("tidemark topic adopt " + OFFSETS, "--partitions " + SimCluster.OFFSETS_PARTITIONS);
    }

    // Fails if: a partition that the metadata lacks counts as marked
    @Test
    void shouldHoldTheMarkerUntilAMissingTopicIsAdopted() {
        commitInMissingTopic();

        assertThat(coordinators.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.HANGING_TRANSACTION);
            assertThat(finding.text()).contains("tidemark topic adopt later");
        });
        assertThat(coordinators.fetch().offsets().get(LATER).offset()).isEqualTo(1);

        adopt(LATER.topic());
        awaitCommitted(LATER);
        cluster.await("no finding", () -> coordinators.findings().isEmpty(), PATIENCE);
    }

    @Test
    void shouldCompleteOnceTheLogsOfAMissingTopicAreRemoved() {
        commitInMissingTopic();

        for (int id : cluster.brokerIds()) {
            ReplicaManager replicas = coordinators.broker(id).replication().replicas();
            coordinators
                    .broker(id)
                    .commands()
                    .loop()
                    .execute(() -> replicas.removeStrays(strays(id).strays()));
        }
        cluster.run(Duration.ofSeconds(12));

        assertThat(coordinators.state()).isEqualTo(TxnState.COMPLETE_COMMIT);
        assertThat(coordinators.fetch().offsets()).isEmpty();
    }

    @Test
    void shouldReportOnlyATransactionThatNoCoordinatorKnows() {
        startAndBackUp();
        coordinators.begin(PARTITION);
        cluster.run(Duration.ofMinutes(1));
        assertThat(coordinators.findings()).isEmpty();

        delete(TRANSACTIONS);
        cluster.await("two findings", () -> coordinators.findings().size() == 2, PATIENCE);

        assertThat(coordinators.findings())
                .allMatch(finding -> finding.kind() == Finding.Kind.HANGING_TRANSACTION)
                .anyMatch(finding -> finding.text().endsWith("tidemark txn abort --partition sim/0 --first-offset 0"))
                .anyMatch(finding -> finding.text().contains("tidemark group seek billing --topic sim/0 --to +0"));
        coordinators
                .broker(cluster.leader().orElseThrow())
                .transactions()
                .abortOpenAt(PARTITION, 0, error -> assertThat(error).isEqualTo(ErrorCode.NONE));
        coordinators.commit(PARTITION, 0);
        cluster.await("no finding", () -> coordinators.findings().isEmpty(), PATIENCE);
    }

    // Fails if: only a leader looks for hanging transactions
    @Test
    void shouldReportATransactionThatOnlyFollowersKnow() {
        startAndBackUp();
        coordinators.begin(PARTITION);
        int copied = cluster.leader().orElseThrow();
        for (int i = 0; i < 100; i++) {
            cluster.produce(copied, "record " + i);
            cluster.run(Duration.ofMillis(20));
        }
        DeleteRecords.Request trim = new DeleteRecords.Request(PARTITION, 90, 1_000);
        coordinators.call(DeleteRecords.Result.class, (broker, reply) -> {
            var _ = broker.replication().deletions().delete(trim, reply::accept);
        });
        cluster.wipe(copied);
        start(copied);
        cluster.await("the copy is complete", cluster::allCaughtUp, PATIENCE);
        lead(copied);
        // Until five minutes after a client's search, brokers would create the deleted topic again.
        cluster.run(Duration.ofMinutes(5));
        assertThat(adviceForRecords()).isEmpty();

        delete(TRANSACTIONS);
        cluster.run(Duration.ofSeconds(20));

        List<Integer> followers =
                cluster.brokerIds().stream().filter(id -> id != copied).toList();
        assertThat(adviceForRecords())
                .containsExactlyElementsOf(followers.stream()
                        .map(id -> "tidemark partition transfer-leader sim/0 " + id
                                + " && tidemark txn abort --partition sim/0 --first-offset 0")
                        .toList());
        lead(followers.getFirst());
        cluster.run(Duration.ofSeconds(20));
        assertThat(adviceForRecords()).containsExactly("tidemark txn abort --partition sim/0 --first-offset 0");
        coordinators
                .broker(followers.getFirst())
                .transactions()
                .abortOpenAt(PARTITION, 0, error -> assertThat(error).isEqualTo(ErrorCode.NONE));
        cluster.await("no finding", () -> adviceForRecords().isEmpty(), PATIENCE);
    }

    @Test
    void shouldAdoptTheOldTopicWhenItsEmptyReplacementIsDeleted() {
        startAndBackUp();
        coordinators.commit(PARTITION, 60);
        // Holds up the adoption, so that the topic can be created as an earlier release did.
        configure("offsets.topic.num.partitions", SimCluster.OFFSETS_PARTITIONS + 1);
        TreeMap<String, String> configs =
                new TreeMap<>(coordinators.existing(OFFSETS).configs());
        restore(true, 1, 2, 3);
        // These checks know a partition by its name, under which the replacement starts again at offset 0 and epoch 0.
        List.of("LeaderHolds", "InSyncHolds", "OneLeader", "MarksInOrder", "CommittedOnce")
                .forEach(cluster.checks()::overlook);
        cluster.createTopic(new TopicSpec(OFFSETS, SimCluster.OFFSETS_PARTITIONS, 3, configs));
        configure("offsets.topic.num.partitions", SimCluster.OFFSETS_PARTITIONS);
        cluster.brokerIds().forEach(cluster::crash);
        start(1, 2, 3);
        assertThat(coordinators.fetch().offsets()).isEmpty();
        assertThat(coordinators.broker(1).missingTopics().hasStrays(OFFSETS)).isTrue();
        assertThat(coordinators.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.REPLACED_INTERNAL_TOPIC);
            assertThat(finding.subject()).isEqualTo(OFFSETS);
        });

        delete(OFFSETS);

        assertThat(coordinators.fetch().offsets().get(PARTITION).offset()).isEqualTo(60);
        assertThat(coordinators.broker(1).missingTopics().hasStrays(OFFSETS)).isFalse();
        assertThat(coordinators.findings()).isEmpty();
    }

    private List<String> adviceForRecords() {
        return coordinators.findings().stream()
                .map(Finding::text)
                .filter(text -> text.contains("holds back readers"))
                .map(text -> text.substring(text.indexOf("tidemark ")))
                .toList();
    }

    private void lead(int broker) {
        cluster.transferLeader(broker);
        cluster.await("broker " + broker + " leads", () -> cluster.leader().equals(Optional.of(broker)), PATIENCE);
    }

    private void commitInMissingTopic() {
        startAndBackUp();
        cluster.createTopic(new TopicSpec(LATER.topic(), 1, 3, new TreeMap<>()));
        ProducerIdAndEpoch producer = coordinators.begin(LATER);
        restore(true, 1, 2, 3);
        coordinators.commit(producer);
        cluster.run(Duration.ofSeconds(65));
        assertThat(coordinators.state()).isEqualTo(TxnState.PREPARE_COMMIT);
    }

    /** The record and the offset of {@link Coordinators#begin} have taken effect. */
    private void awaitCommitted(TopicPartition partition) {
        cluster.run(Duration.ofSeconds(3));
        assertThat(coordinators.state()).isEqualTo(TxnState.COMPLETE_COMMIT);
        var leader = cluster.partitionOf(cluster.leader(partition).orElseThrow(), partition)
                .orElseThrow();
        PartitionView view = leader.view();
        assertThat(view.lastStableOffset()).isEqualTo(2);
        assertThat(leader.log().transactions().aborted(0, 2)).isEmpty();
        assertThat(coordinators.fetch().offsets().get(partition).offset()).isEqualTo(1);
    }

    private void configure(String key, int value) {
        cluster.hosts().values().forEach(host -> host.configure(key, value));
    }

    private void startAndBackUp() {
        start(1, 2, 3);
        cluster.createTopic(2);
        cluster.run(Duration.ofSeconds(1));
        backups.backup();
    }

    private void restore(boolean announced, int... started) {
        cluster.run(Duration.ofSeconds(1));
        cluster.brokerIds().forEach(cluster::crash);
        if (announced) {
            backups.restoreAndAnnounce();
        } else {
            backups.restore();
        }
        start(started);
    }

    /** Waits out the sessions of earlier processes. */
    private void start(int... brokers) {
        Arrays.stream(brokers).forEach(cluster::start);
        cluster.run(Duration.ofSeconds(12));
    }

    private void adopt(String topic) {
        List<BrokerStrays> lists =
                cluster.brokerIds().stream().map(this::strays).toList();
        cluster.ask(token -> new ClusterEvent.AdoptionRequested(
                token, new TopicAdoption(topic), lists, ClusterEvent.Effect.APPLIED));
    }

    private void delete(String topic) {
        cluster.ask(token ->
                new ClusterEvent.TopicDeletionRequested(token, topic, Optional.empty(), ClusterEvent.Effect.APPLIED));
        cluster.run(Duration.ofSeconds(3));
    }

    private BrokerStrays strays(int broker) {
        return coordinators
                .broker(broker)
                .replication()
                .replicas()
                .describeStrays()
                .orElseThrow();
    }
}
