package io.tidemark.coordination.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Processes of broker 1 on one disk, and a ZooKeeper that may go back to a backup between them. */
final class RestoreDetectorTest {
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final ManualEventLoops loops = new ManualEventLoops(scheduler);
    private final EventLoop loop = loops.open("broker");
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final ZkTree tree = ensemble.tree();
    private ClusterMark disk = ClusterMark.NONE;
    private RestoreDetector detector;
    private ManualZkSession session;
    private boolean mayRegister;

    @BeforeEach
    void makeCluster() {
        long other = tree.openSession();
        ZkPaths.SKELETON.forEach(path -> tree.create(other, path, "", CreateMode.PERSISTENT));
        tree.create(other, ZkPaths.CONTROLLER_EPOCH, ZkCodec.encodeControllerEpoch(3, ""), CreateMode.PERSISTENT);
        tree.create(other, ZkPaths.CONTROLLER, "", CreateMode.EPHEMERAL);
        restart();
    }

    @Test
    void shouldAnnounceNothingAfterARestartALostReplyOrALostDisk() {
        session.loseReplies(5);
        detector.gotProducerIds(1_000);
        pass(Duration.ofSeconds(2));
        restart();
        disk = ClusterMark.NONE;
        restart();

        assertThat(tree.exists(RestoreNodes.RESTORED).isOk()).isFalse();
        assertThat(tree.exists(ZkPaths.CONTROLLER).isOk()).isTrue();
    }

    @Test
    void shouldAnnounceOnceAndDeposeTheControllerWhenZooKeeperForgotABlockOfProducerIds() {
        ZkTree backup = tree.backup();
        detector.gotProducerIds(5_000);
        pass(Duration.ofSeconds(1));
        tree.restore(backup);

        restart();

        assertThat(RestoreNodes.decode("", tree.get(RestoreNodes.RESTORED).value())
                        .orThrow()
                        .nextProducerId())
                .isEqualTo(5_000);
        assertThat(tree.exists(ZkPaths.CONTROLLER).isOk()).isFalse();
        tree.delete(0, RestoreNodes.RESTORED, 0);
        restart();
        assertThat(tree.exists(RestoreNodes.RESTORED).isOk()).isFalse();
    }

    @Test
    void shouldRecogniseTheBackupOfAnIdleCluster() {
        ZkTree backup = tree.backup();
        pass(Duration.ofSeconds(31));
        tree.restore(backup);

        restart();

        assertThat(tree.exists(RestoreNodes.RESTORED).isOk()).isTrue();
    }

    @Test
    void shouldRaiseTheControllerEpochAboveOneThatOnlyTheRunningProcessKnows() {
        detector.applied(new ClusterUpdate(true, new TreeMap<>(), 2, List.of(), List.of()), 5_000);
        pass(Duration.ofSeconds(1));

        assertThat(controllerEpoch()).isGreaterThan(5_000);
    }

    @Test
    void shouldRaiseTheControllerEpochFurtherWhenTheSameBackupIsRestoredAgain() {
        ZkTree backup = tree.backup();
        pass(Duration.ofSeconds(31));
        tree.restore(backup);
        restart();
        assertThat(controllerEpoch()).isEqualTo(1_003);

        tree.restore(backup);
        restart();

        assertThat(controllerEpoch()).isEqualTo(2_003);
    }

    @Test
    void shouldAnnounceABrokerThatAPushOfTheBackupsStateCallsEmptied() {
        SortedSet<Integer> returned = new TreeSet<>(List.of(4));
        disk = disk.merge(new ClusterMark(0, 0, 0, 0, returned));
        restart();
        tree.delete(0, RestoreNodes.mark(1), ZkSession.ANY_VERSION);

        detector.applied(
                new ClusterUpdate(
                        true, new TreeMap<>(), 2, List.of(), List.of(), BrokerPolicy.NONE.withEmptied(returned)),
                3);
        pass(Duration.ofSeconds(1));

        assertThat(RestoreNodes.decode("", tree.get(RestoreNodes.RESTORED).value())
                        .orThrow()
                        .brokers())
                .containsExactly(4);
    }

    private int controllerEpoch() {
        return ZkCodec.decodeControllerEpoch(
                        tree.get(ZkPaths.CONTROLLER_EPOCH).value().data())
                .orThrow();
    }

    private void restart() {
        if (detector != null) {
            detector.stop();
        }
        session = ensemble.client(loop);
        session.connect();
        detector = new RestoreDetector(
                session, loop, new RestoreDetector.Local(1, disk, mark -> disk = mark, () -> {}), SafetyRules.ALL);
        mayRegister = false;
        detector.check(() -> mayRegister = true);
        pass(Duration.ZERO);
        assertThat(mayRegister).isTrue();
    }

    private void pass(Duration time) {
        loops.advance(time);
    }
}
