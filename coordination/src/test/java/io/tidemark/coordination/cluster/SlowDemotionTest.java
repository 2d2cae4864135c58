package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.StopObstacle;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the controller does about a slow broker. It is broker 1, which leads at first. */
final class SlowDemotionTest {
    private static final long TOKEN = ClusterFixture.TOKEN;

    private final SortedMap<Integer, Impairment> impairments = new TreeMap<>();
    private ClusterFixture cluster = ClusterFixture.withTopic(3, 2);

    @Test
    void shouldMoveItsLeadershipAndLeaveTheInSyncSetToTheLeader() {
        demote();
        cluster.on(new ClusterEvent.PreferredElectionDue());
        cluster.on(new ClusterEvent.LeaderTransferRequested(TOKEN, ClusterFixture.PARTITION, 1));

        assertThat(cluster.partition().leader()).isEqualTo(2);
        assertThat(cluster.partition().isrIds()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(pushedId()).isEqualTo(1);
    }

    @Test
    void shouldPushTheEndOfTheVerdictThoughNothingIsWritten() {
        demote();

        Decision ended = cluster.on(new ClusterEvent.BrokersImpaired(new TreeMap<>()));

        assertThat(ClusterFixture.all(ended, Command.PushChanges.class)).hasSize(1);
        assertThat(pushedId()).isEqualTo(ClusterUpdate.NO_BROKER);
    }

    @Test
    void shouldEndTheExclusionWithTheModeOrTheProcess() {
        demote();
        mode("advise");
        assertThat(pushedId()).isEqualTo(ClusterUpdate.NO_BROKER);

        mode("on");
        assertThat(pushedId()).isEqualTo(1);
        cluster.restart(1);
        assertThat(pushedId()).isEqualTo(ClusterUpdate.NO_BROKER);
    }

    @Test
    void shouldCallItBackToReplaceAnUnresponsiveMember() {
        demote();
        cluster.propose(2, 3);

        impair(3, Impairment.Level.UNRESPONSIVE);
        assertThat(pushedId()).isEqualTo(ClusterUpdate.NO_BROKER);
        cluster.propose(1, 2, 3);
        impair(3, Impairment.Level.UNRESPONSIVE);

        assertThat(cluster.partition().isrIds()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void shouldNeverElectItWithoutTheRecordsThatItMissed() {
        demote();
        cluster.propose(2, 3);

        cluster.lose(3);
        cluster.lose(2);

        assertThat(cluster.partition().hasLeader()).isFalse();
    }

    @Test
    void shouldLetAnotherBrokerStopOnlyOnceADrainHasBroughtItBack() {
        demote();
        cluster.propose(2, 3);
        assertThat(obstacles(1)).isEmpty();
        assertThat(obstacles(3)).containsExactly(StopObstacle.Kind.BROKER_SLOW);

        alter(BrokerAction.DRAIN, 3);
        assertThat(pushedId()).isEqualTo(ClusterUpdate.NO_BROKER);
        assertThat(obstacles(3)).containsExactly(StopObstacle.Kind.BROKER_RECOVERING, StopObstacle.Kind.UNDER_MIN_ISR);
        cluster.propose(1, 2, 3);
        assertThat(obstacles(3)).isEmpty();

        alter(BrokerAction.UNDRAIN, 3);
        alter(BrokerAction.DRAIN, 1);
        assertThat(pushedId()).as("its own drain").isEqualTo(1);
    }

    @Test
    void shouldLetItTakeOverFromADrainedBrokerIfNoOtherCan() {
        cluster = ClusterFixture.withTopic(2, 1);
        demote();

        alter(BrokerAction.DRAIN, 2);
        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.on(new ClusterEvent.DrainDue()).writes()).isEmpty();

        alter(BrokerAction.UNDRAIN, 2);
        assertThat(cluster.partition().leader()).isEqualTo(2);
    }

    @Test
    void shouldRelieveItOfANewPartition() {
        cluster = ClusterFixture.ofBrokers(3);
        demote();
        Decision created = cluster.on(new ClusterEvent.TopicCreationRequested(
                TOKEN, new TopicSpec("t", 1, 3, new TreeMap<>()), ClusterFixture.TOPIC_ID, 0));
        assertThat(cluster.partition().leader()).isEqualTo(1);

        ClusterFixture.all(created, Command.StartTimer.class)
                .forEach(timer -> cluster.on(timer.event().firedAt(0)));

        assertThat(cluster.partition().leader()).isEqualTo(2);
    }

    private void demote() {
        mode("repair");
        impair(1, Impairment.Level.SLOW);
    }

    private void impair(int id, Impairment.Level level) {
        impairments.put(id, new Impairment(cluster.node(id).processNonce(), level, "is late"));
        cluster.on(new ClusterEvent.BrokersImpaired(impairments));
    }

    private void mode(String mode) {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put("autopilot.mode", mode);
        cluster.on(new ClusterEvent.BrokerConfigsRequested(
                TOKEN, new ConfigChange(BrokerPolicy.CLUSTER, keys, new TreeSet<>()), ClusterEvent.Effect.APPLIED));
    }

    private void alter(BrokerAction action, int id) {
        cluster.on(new ClusterEvent.BrokerAltered(TOKEN, id, action, ClusterEvent.Effect.APPLIED));
    }

    private int pushedId() {
        return ClusterUpdates.full(cluster.state(), 1).excluded();
    }

    private List<StopObstacle.Kind> obstacles(int id) {
        Answer answer = ClusterFixture.answer(cluster.on(new ClusterEvent.StopAsked(TOKEN, List.of(id))));
        return ((Answer.StopObstacles) answer)
                .obstacles().stream().map(StopObstacle::kind).toList();
    }
}
