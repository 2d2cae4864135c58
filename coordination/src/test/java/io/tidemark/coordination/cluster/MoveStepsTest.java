package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.PARTITION;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.MoveFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/** One partition's way to its target, or back. */
class MoveStepsTest {
    // I21, scenario 45. Fails if: MoveSteps completes a move before all of the target are in sync.
    @ParameterizedTest
    @CsvSource({
        // origin, configured min ISR, target, who gets in sync; then replicas, ISR, leader, its epoch, min ISR, who
        // deletes
        "12,  2, 34,  12,   1234, 12,  1, 0, 2, -",
        "12,  2, 34,  123,  1234, 123, 1, 0, 2, -",
        "12,  2, 43,  1234, 43,   34,  4, 1, 2, 12",
        "12,  2, 34,  134,  34,   34,  3, 1, 2, 12",
        "123, 2, 124, 134,  1234, 134, 1, 0, 2, -",
        "123, 2, 124, 1234, 124,  124, 1, 1, 2, 3",
        "1,   2, 123, 12,   123,  12,  1, 0, 1, -",
        "1,   2, 123, 123,  123,  123, 1, 0, 2, -",
        "123, 3, 32,  -,    32,   23,  3, 1, 2, 1",
        "123, 2, 231, -,    231,  123, 2, 1, 2, -"
    })
    void goesForward(ArgumentsAccessor row) {
        MoveFixture moves = new MoveFixture(row.getString(0).length(), row.getInteger(1));
        moves.start(row.getString(2));
        if (!ids(row.getString(3)).isEmpty()) {
            moves.inSync(0, ids(row.getString(3)));
        }

        PartitionState state = moves.partition(0);
        assertThat(state.replicas()).isEqualTo(ids(row.getString(4)));
        assertThat(state.isrIds()).isEqualTo(ids(row.getString(5)));
        assertThat(List.of(state.leader(), state.leaderEpoch(), state.effectiveMinIsr()))
                .containsExactly(row.getInteger(6), row.getInteger(7), row.getInteger(8));
        assertThat(state.movement().deleting()).isEqualTo(ids(row.getString(9)));
        assertThat(state.movement().bytesPerSecond()).isEqualTo(state.movement().isUnderWay() ? MoveFixture.RATE : 0);
    }

    // I21, scenario 50. Fails if: MoveSteps reverts while acknowledged records rest on adding replicas.
    @ParameterizedTest
    @CsvSource({
        "2, 12,  -,  12,   1,  CANCELLED",
        "2, 123, -,  12,   1,  CANCELLED",
        "2, 12,  34, 12,   1,  CANCELLED",
        "2, 12,  1,  12,   2,  CANCELLED",
        "2, 12,  12, 12,   -1, CANCELLED",
        "1, 123, 1,  12,   2,  CANCELLED",
        "1, 123, 12, 1243, 3,  CANCELLING",
        "2, 123, 1,  1243, 2,  CANCELLING",
        "2, 123, 23, 1243, 1,  CANCELLING"
    })
    void goesBackUnlessRecordsRestOnNewCopies(
            int minIsr, String inSync, String lost, String replicas, int leader, State state) {
        MoveFixture moves = new MoveFixture(2, minIsr);
        moves.start("43");
        moves.inSync(0, ids(inSync));
        ids(lost).forEach(moves.cluster::lose);

        moves.alter(new ReassignmentAction.Cancel());
        moves.delete(0);

        assertThat(moves.partition(0).replicas()).isEqualTo(ids(replicas));
        assertThat(moves.partition(0).leader()).isEqualTo(leader);
        assertThat(moves.status().state()).isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({"12, 1, CANCELLED", "23, 23, COMPLETED"})
    void aBlockedCancelEndsOnWhicheverListIsInSyncFirst(String inSync, String replicas, State end) {
        MoveFixture moves = new MoveFixture(1, 1);
        moves.start("23");
        moves.inSync(0, ids("12"));
        moves.cluster.restart(1);
        moves.alter(new ReassignmentAction.Cancel());
        assertThat(moves.status().moves().get(0).reason()).contains("until 1 of the origin [1] are in sync");

        moves.inSync(0, ids(inSync));
        moves.delete(0);

        assertThat(moves.partition(0).replicas()).isEqualTo(ids(replicas));
        assertThat(moves.status().state()).isEqualTo(end);
    }

    // KAFKA-4214, scenario 50. Fails if: MoveSteps abandons a move whose target is down.
    @Test
    void aTargetThatIsDownDuringAFailoverIsWaitedFor() {
        MoveFixture moves = new MoveFixture(2, 2);
        moves.start("34");
        moves.cluster.removeNode(4);
        moves.cluster.newController();
        moves.cluster.brokersChanged();
        moves.settle(moves.cluster.on(
                new ClusterEvent.IdentifyAnswered(4, moves.cluster.recorded(4).brokerEpoch(), OptionalLong.empty())));
        assertThat(moves.status().state()).isEqualTo(State.BLOCKED);
        assertThat(moves.status().moves().get(0).reason()).isEqualTo("target broker 4 is down");

        moves.settle(moves.cluster.restart(4));
        moves.inSync(0, ids("1234"));
        assertThat(moves.steps()).containsExactly(Step.DELETING_OLD);
        moves.delete(0);

        assertThat(moves.status().state()).isEqualTo(State.COMPLETED);
        assertThat(moves.partition(0).movement()).isEqualTo(Movement.NONE);
    }

    @Test
    void aBrokerThatIsAwayIsToDeleteUntilItIsAddedAgain() {
        MoveFixture moves = new MoveFixture(2, 1);
        moves.start("1");
        PartitionState toldFirst = moves.partition(0);
        moves.settle(moves.cluster.lose(2));
        assertThat(moves.status().state()).isEqualTo(State.COMPLETED);
        assertThat(moves.partition(0).movement().deleting()).containsExactly(2);

        moves.cluster.restart(2);
        moves.start("back", 1, moves.move(0, "12"));
        assertThat(moves.partition(0).movement().deleting()).isEmpty();

        moves.finish(0);
        moves.start("again", 1, moves.move(0, "1"));
        moves.cluster.on(new ClusterEvent.CopiesDeleted(2, List.of(toldFirst)));
        assertThat(moves.partition(0).movement().deleting())
                .as("after a confirmation of the first time")
                .containsExactly(2);
    }

    // Scenario 49. Fails if: PreferredLeaders elects for a partition that is under way.
    @Test
    void preferredElectionsLeaveAMovingPartitionAlone() {
        MoveFixture moves = new MoveFixture(2, 1);
        moves.ask(new ClusterEvent.LeaderTransferRequested(TOKEN, PARTITION, 2));
        moves.start("23");

        assertThat(moves.cluster.on(new ClusterEvent.PreferredElectionDue()).writes())
                .isEmpty();
    }

    @Test
    void aMoveToTheSameListElectsThePreferredLeader() {
        MoveFixture moves = new MoveFixture(2, 1);
        moves.ask(new ClusterEvent.LeaderTransferRequested(TOKEN, PARTITION, 2));
        moves.start("12");

        assertThat(moves.partition(0).leader()).isEqualTo(1);
        assertThat(moves.status().state()).isEqualTo(State.COMPLETED);
    }
}
