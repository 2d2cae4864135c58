package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.checkpoint.ClusterMarkFiles;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileOperation;
import io.tidemark.model.Finding;
import io.tidemark.replication.internal.CommitFiles;
import io.tidemark.replication.partition.Partition;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the guards against a restore of ZooKeeper cost, and what they do when a disk fails; in whole brokers, with seed 1. */
final class RestoreSimTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimCluster cluster =
            new SimCluster(new SimWorld(1, Trace.lastLines(40)), 3, SimSettings.of(TruncationMode.LEADER_EPOCH));
    private final ClusterLevers levers = new ClusterLevers(cluster);

    @BeforeEach
    void brokerOneLeads() {
        cluster.world().clock().shiftWall(Duration.ofDays(1_000));
        cluster.startAll(LIMIT);
        cluster.createTopic(1);
        lead(1);
        write(1, "first");
        cluster.run(SECOND);
    }

    // Fails if: a new leader writes either file before it commits
    @Test
    void shouldWaitForNoFileInAnOrdinaryFailover() {
        Runnable release = levers.hold(MessageKind.FETCH_ANSWER, 1, 3);
        cluster.produce(1, "inherited");
        cluster.await("broker 2 has it", () -> replica(2).log().end().offset() == 2, LIMIT);
        failWrites(2, ClusterMarkFiles.FILE_NAME);
        failWrites(2, CommitFiles.FILE_NAME);

        lead(2);
        release.run();
        cluster.await("it is committed", () -> replica(2).view().highWatermark() == 2, LIMIT);

        assertThat(cluster.machine(2).failedIo()).isEmpty();
    }

    // Fails if: only a push that needs it raises the ceiling
    @Test
    void shouldRenewTheCeilingBeforeAnElectionNeedsIt() {
        for (int election = 0; election < 20; election++) {
            int before = ceiling(3);
            lead(2 - election % 2);
            assertThat(recordedEpoch()).isLessThan(before);
            cluster.run(Duration.ofMillis(250));
        }
    }

    @Test
    void shouldWarnOfAnUnwritableMarkAndHaltAtTheCeiling() {
        int ceiling = ceiling(3);
        failWrites(3, ClusterMarkFiles.FILE_NAME);
        cluster.world()
                .afterEach(() -> cluster.partitionOf(3)
                        .ifPresent(replica ->
                                assertThat(replica.view().leaderEpoch()).isLessThanOrEqualTo(ceiling)));

        lead(2);
        cluster.run(SECOND);
        assertThat(cluster.machine(3).running().broker().health().findings())
                .extracting(Finding::kind)
                .containsExactly(Finding.Kind.MARK_UNWRITABLE);

        while (recordedEpoch() <= ceiling) {
            lead(3 - cluster.leader().orElseThrow());
        }
        cluster.await("broker 3 halts", () -> !cluster.isRunning(3), SECOND);
    }

    // Fails if: a record of a commit counts although another log shows a later committed batch
    @Test
    void shouldKeepAcknowledgedRecordsAgainstAStaleLeadersUnreplicatedTail() {
        SimZooKeeperBackups backups = new SimZooKeeperBackups(cluster);
        backups.backup();
        cluster.cut(1, 2);
        cluster.cut(1, 3);
        cluster.produce(1, "unreplicated");
        cluster.await("broker 1 has it", () -> replica(1).log().end().offset() == 2, LIMIT);
        cluster.crash(1);
        cluster.await("another leads", () -> cluster.leader().isPresent(), LIMIT);
        write(cluster.leader().orElseThrow(), "acknowledged");
        cluster.run(Duration.ofSeconds(6));
        cluster.brokerIds().forEach(cluster::crash);
        cluster.heal();

        backups.restore();
        cluster.start(1);
        cluster.await(
                "it commits its tail",
                () -> cluster.leader().isPresent() && replica(1).view().highWatermark() == 2,
                LIMIT);
        cluster.healAndStart(LIMIT);
        cluster.await("all are in sync", cluster.checks()::isAtRest, LIMIT);

        assertThat(cluster.checks().mirrors().of(SimCluster.PARTITION))
                .hasSize(3)
                .allMatch(copy -> copy.holds(1, "acknowledged"));
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 3"})
    void shouldWaitForAbsentLogsOnlyAfterAFullStop(boolean oneKeepsRunning, long seconds) {
        int controller = levers.controller().orElseThrow();
        int other = controller % 3 + 1;
        cluster.crash(controller);
        cluster.crash(other % 3 + 1);
        cluster.run(Duration.ofSeconds(4));
        if (oneKeepsRunning) {
            cluster.cutFromZooKeeper(other);
        } else {
            cluster.crash(other);
        }
        String before = controllerEpoch();
        int leaderEpoch = recordedEpoch();

        cluster.start(controller);
        cluster.await("it is elected", () -> !controllerEpoch().equals(before), LIMIT);
        long electedNs = cluster.world().clock().monotonicNs();
        cluster.await("it writes", () -> recordedEpoch() > leaderEpoch, LIMIT);

        assertThat(Duration.ofNanos(cluster.world().clock().monotonicNs() - electedNs))
                .isCloseTo(Duration.ofSeconds(seconds), Duration.ofMillis(50));
    }

    // Fails if: a broker that has started gets no more time than an absent one
    @Test
    void shouldWaitLongerForTheLogOfABrokerThatHasStarted() {
        SimZooKeeperBackups backups = new SimZooKeeperBackups(cluster);
        backups.backup();
        lead(2);
        write(2, "in no mark");
        cluster.brokerIds().forEach(cluster::crash);
        backups.restore();
        cluster.run(Duration.ofSeconds(10));

        cluster.start(2);
        Runnable release = levers.hold(MessageKind.LOG_ENDS, 2, 2);
        cluster.run(Duration.ofSeconds(5));
        assertThat(isFenced()).isFalse();
        release.run();

        cluster.await("the restore is detected", this::isFenced, LIMIT);
    }

    private boolean isFenced() {
        return RestoreFence.isFenced(Objects.requireNonNull(cluster.checks().recorded(SimCluster.PARTITION)));
    }

    private void lead(int id) {
        cluster.transferLeader(id);
        cluster.await("broker " + id + " leads", () -> cluster.leader().equals(Optional.of(id)), LIMIT);
    }

    private void write(int leader, String value) {
        cluster.produce(leader, value);
        cluster.await("it is acknowledged", () -> cluster.acked().all().containsValue(value), LIMIT);
    }

    private void failWrites(int id, String file) {
        cluster.machine(id).failIo(FaultRule.failing(FileOperation.APPEND, file + "*"));
    }

    private Partition replica(int id) {
        return cluster.partitionOf(id).orElseThrow();
    }

    private int recordedEpoch() {
        return Objects.requireNonNull(cluster.checks().recorded(SimCluster.PARTITION))
                .leaderEpoch();
    }

    private String controllerEpoch() {
        return Objects.requireNonNull(
                        cluster.zooKeeper().tree().get(ZkPaths.CONTROLLER_EPOCH).value())
                .data();
    }

    private int ceiling(int id) {
        SimHost host = cluster.machine(id);
        ClusterMarkFiles files = new ClusterMarkFiles(host.disk(), List.of(host.logDirectory()));
        var unused = files.read();
        return files.ceiling();
    }
}
