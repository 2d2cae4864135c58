package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.Endpoint;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ControllerElectionTest {
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();

    /** A broker whose loop runs only when the test says so. */
    private final class Candidate implements ControllerElection.Listener {
        private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        private final ManualEventLoops loops = new ManualEventLoops(scheduler);
        private final ManualZkSession session;
        private final ControllerElection election;
        private Mandate won;

        Candidate(int id) {
            EventLoop loop = loops.open("zookeeper");
            session = ensemble.client(loop);
            election = new ControllerElection(session, loop, id, new Endpoint("host", id), this, SafetyRules.ALL);
            session.connect();
            loops.runAll();
        }

        void stand() {
            election.start();
            settle();
        }

        void standAgain() {
            election.resign();
            settle();
        }

        private void settle() {
            for (int retries = 0; retries < 5; retries++) {
                loops.runAll();
                scheduler.advance(Duration.ofSeconds(1));
            }
            loops.runAll();
        }

        boolean canWrite() {
            ZkOp write = new ZkOp.SetData(ZkPaths.BROKERS, "", ZkSession.ANY_VERSION);
            return ensemble.tree()
                    .multi(session.sessionId(), won.fenced(List.of(write)))
                    .isOk();
        }

        @Override
        public void elected(Mandate mandate) {
            won = mandate;
        }

        @Override
        public void resigned() {}

        @Override
        public void controllerIs(Controller controller) {}
    }

    @BeforeEach
    void createParents() {
        ZkTree tree = ensemble.tree();
        ZkPaths.SKELETON.forEach(path -> tree.create(0, path, "", CreateMode.PERSISTENT));
    }

    @Test
    void shouldDeleteItsOwnNodeWhenItResigns() {
        Candidate only = new Candidate(1);
        only.stand();
        assertThat(only.won).isNotNull();

        only.election.resign();
        only.loops.runAll();

        assertThat(ensemble.tree().exists(ZkPaths.CONTROLLER).value()).isNull();
    }

    @Test
    void shouldLeaveTheNodeOfAControllerThatHasTheSameEpochAfterARestore() {
        Candidate first = new Candidate(1);
        Candidate second = new Candidate(2);
        ZkTree backup = ensemble.tree().backup();
        first.stand();
        ensemble.tree().restore(backup);
        second.stand();
        assertThat(second.won.epochNodeVersion()).isEqualTo(first.won.epochNodeVersion());

        first.election.resign();
        first.loops.runAll();

        assertThat(ensemble.tree().exists(ZkPaths.CONTROLLER).value())
                .isNotNull()
                .extracting(node -> node.ephemeralOwner())
                .isEqualTo(second.session.sessionId());
    }

    @Test
    void shouldFenceATermThatARestoreHasUndoneThoughTheEpochNodeHasItsVersionAgain() {
        ZkTree tree = ensemble.tree();
        Candidate only = new Candidate(1);
        only.stand();
        ZkTree backup = tree.backup();
        only.standAgain();
        assertThat(only.canWrite()).isTrue();

        tree.restore(backup);
        ZkNode epoch = tree.get(ZkPaths.CONTROLLER_EPOCH).value();
        ZkNode controller = tree.get(ZkPaths.CONTROLLER).value();
        tree.multi(tree.openSession(), RestoreNodes.announce(ClusterMark.NONE, epoch, controller, null));

        assertThat(tree.exists(ZkPaths.CONTROLLER_EPOCH).value().version()).isEqualTo(only.won.epochNodeVersion());
        assertThat(only.canWrite()).isFalse();
    }

    @Test
    void shouldWinAgainAfterARestoreHasRemovedItsNode() {
        Candidate only = new Candidate(1);
        ZkTree backup = ensemble.tree().backup();
        only.stand();
        ensemble.tree().restore(backup);
        assertThat(only.canWrite()).isFalse();

        only.standAgain();

        assertThat(only.canWrite()).isTrue();
    }

    @Test
    void shouldWinAgainAfterTheResponseToItsElectionWasLost() {
        Candidate only = new Candidate(1);
        only.session.loseNextMultiReply();

        only.stand();

        assertThat(only.won.controllerEpoch()).isEqualTo(2);
        assertThat(only.canWrite()).isTrue();
    }
}
