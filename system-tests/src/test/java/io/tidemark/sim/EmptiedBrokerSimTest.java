package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.PartitionTarget;
import io.tidemark.sim.autopilot.AutopilotSwitch;
import io.tidemark.sim.plan.AutopilotPlan;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore from a backup in which broker 4 is gone and emptied, announced by an operator who does not name it. Seed 1. */
final class EmptiedBrokerSimTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final SimCluster cluster =
            new SimCluster(new SimWorld(1, Trace.lastLines(40)), 4, SimSettings.of(TruncationMode.LEADER_EPOCH));
    private final SimZooKeeperBackups backups = new SimZooKeeperBackups(cluster);

    @BeforeEach
    void backUpWithAnEmptiedBroker() {
        cluster.world().clock().shiftWall(Duration.ofDays(1_000));
        cluster.startAll(LIMIT);
        cluster.createTopic(1);
        moveTo(1);
        AutopilotSwitch.configure(cluster, new AutopilotPlan(Mode.REPAIR, 1_000, 500, 10_000, 0, 0));
        cluster.crash(4);
        cluster.run(Duration.ofSeconds(10));
        cluster.ask(ClusterEvent.AutopilotAsked::new);
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.zooKeeper().tree().contents().get(ZkPaths.BROKER_POLICY))
                .contains("emptied");
        backups.backup();
    }

    @Test
    void shouldElectWithoutIt() {
        moveTo(2);

        restoreAndStartTheOthers();

        assertThat(recorded().hasLeader()).isTrue();
    }

    @Test
    void shouldWaitForItIfItHasReturnedAndHoldsTheOnlyCopy() {
        cluster.start(4);
        cluster.run(Duration.ofSeconds(2));
        moveTo(4);
        cluster.produce(4, "only here");
        cluster.await("it is acknowledged", () -> cluster.acked().all().containsValue("only here"), LIMIT);

        restoreAndStartTheOthers();

        assertThat(RestoreFence.isFenced(recorded())).isTrue();
        cluster.start(4);
        cluster.await("broker 4 leads", () -> cluster.leader().equals(Optional.of(4)), LIMIT);
        assertThat(cluster.partitionOf(4).orElseThrow().log().end().offset()).isOne();
    }

    private void restoreAndStartTheOthers() {
        cluster.brokerIds().stream().filter(cluster::isRunning).forEach(cluster::crash);
        backups.restoreAndAnnounce();
        List.of(1, 2, 3).forEach(cluster::start);
        cluster.run(Duration.ofSeconds(20));
    }

    private void moveTo(int broker) {
        List<PartitionTarget> targets = List.of(new PartitionTarget(SimCluster.PARTITION, List.of(broker)));
        cluster.ask(token -> new ClusterEvent.MovesRequested(token, "ann", targets, broker, 0));
        cluster.await("it has moved", () -> recorded().replicas().equals(List.of(broker)), LIMIT);
        cluster.run(Duration.ofSeconds(1));
    }

    private PartitionState recorded() {
        return Objects.requireNonNull(cluster.checks().recorded(SimCluster.PARTITION));
    }
}
