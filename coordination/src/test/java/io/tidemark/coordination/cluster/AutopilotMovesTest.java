package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.AutopilotFixture.SETTLE;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.MoveFixture.RATE;
import static io.tidemark.coordination.cluster.MoveFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.internal.AutopilotOrder;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the autopilot's moves end, and how they give way. */
final class AutopilotMovesTest {
    private final AutopilotFixture pilot = new AutopilotFixture(2);
    private final MoveFixture moves = pilot.moves;
    private final ClusterFixture cluster = pilot.cluster;

    @ParameterizedTest
    @CsvSource({"DISK, off, 123", "DISK, advise, 123", "DISK, repair, 1234", "FILL, repair, 123"})
    void shouldEndTheMovesThatTheModeForbids(Duty duty, String mode, String replicas) {
        pilot.start(duty, "124");

        pilot.mode(mode);

        assertThat(moves.partition(0).replicas()).isEqualTo(ids(replicas));
        assertThat(pilot.holds()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 124", "2, 124", "3, 1234"})
    void shouldEndARebuildDespiteASecondFailureUnlessTheGoneBrokerIsEligible(int minIsr, String replicas) {
        AutopilotFixture other = new AutopilotFixture(minIsr);
        other.loseForGood(3);
        other.start(Duty.REBUILD, "124");
        other.lose(2);

        other.moves.inSync(0, ids("14"));

        assertThat(other.moves.partition(0).replicas()).isEqualTo(ids(replicas));
        other.mode("off");
        assertThat(other.moves.partition(0).replicas()).isEqualTo(ids(replicas));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameARemedyThatEndsARebuildBelowMinIsr(boolean isCancelled) {
        AutopilotFixture other = new AutopilotFixture(3);
        other.loseForGood(3);
        other.start(Duty.REBUILD, "124");
        other.lose(2);
        other.moves.inSync(0, ids("14"));
        if (isCancelled) {
            other.order(1, new AutopilotOrder.Cancel("r", List.of(ClusterFixture.PARTITION)));
        }
        assertThat(other.moves.steps()).containsExactly(Step.BLOCKED);
        assertThat(other.moves.status().moves().get(0).reason()).contains("min.insync.replicas to 2 ");

        other.moves.ask(
                new ClusterEvent.TopicConfigsRequested(TOKEN, "t", new TreeMap<>(Map.of("min.insync.replicas", "2"))));

        assertThat(other.moves.partition(0).replicas()).isEqualTo(ids("124"));
    }

    @Test
    void shouldNameARemedyThatEndsAMoveToALostEligibleReplica() {
        AutopilotFixture other = new AutopilotFixture(3);
        other.start(Duty.DISK, "124");
        other.lose(2);
        other.moves.inSync(0, ids("134"));
        other.lose(4);
        other.order(1, new AutopilotOrder.Cancel("r", List.of(ClusterFixture.PARTITION)));
        assertThat(other.moves.steps()).containsExactly(Step.BLOCKED);
        assertThat(other.moves.status().moves().get(0).reason()).contains("min.insync.replicas to 2 ");

        other.moves.ask(
                new ClusterEvent.TopicConfigsRequested(TOKEN, "t", new TreeMap<>(Map.of("min.insync.replicas", "2"))));

        assertThat(other.moves.partition(0).replicas()).isEqualTo(ids("123"));
    }

    // A4. Fails if: BestReplicas ignores racks.
    @ParameterizedTest
    @CsvSource({"r1, 1234, 123", "r3, 124, 124", "r4, 124, 124"})
    void shouldKeepAReturnedReplicaIfItsSuccessorAddsNoRack(String rackOfNew, String whenInSync, String whenCancelled) {
        register(1, "r1", cluster.node(1).brokerEpoch());
        register(2, "r2", cluster.node(2).brokerEpoch());
        register(4, rackOfNew, cluster.node(4).brokerEpoch());
        long epochOfGone = cluster.node(3).brokerEpoch();
        pilot.loseForGood(3);
        assertThat(pilot.start(Duty.REBUILD, "124")).isEmpty();
        register(3, "r3", epochOfGone);

        moves.inSync(0, ids("1234"));
        assertThat(moves.partition(0).replicas()).isEqualTo(ids(whenInSync));
        assertThat(moves.status().moves().get(0).reason().contains("fewer racks"))
                .isEqualTo(!whenInSync.equals(whenCancelled));

        pilot.order(1, new AutopilotOrder.Cancel("r", List.of(ClusterFixture.PARTITION)));
        moves.delete(0);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids(whenCancelled));
        assertThat(moves.status().state().hasEnded()).isTrue();
    }

    private void register(int broker, String rack, long continues) {
        cluster.register(cluster.registration(broker, 1, continues).toBuilder()
                .rack(rack)
                .build());
    }

    // I21. Fails if: MoveSteps reverts a move of the autopilot whose new replica is in sync.
    @ParameterizedTest
    @CsvSource({"124, 13, 123", "124, 134, 134", "124, 14, 124", "145, 14, 143", "145, 1234, 143", "145, 124, 142"})
    void shouldKeepTheBestReplicasOfACancelledMove(String target, String inSync, String replicas) {
        pilot.start(Duty.DISK, target);
        moves.inSync(0, ids(inSync));

        pilot.order(1, new AutopilotOrder.Cancel("r", List.of(ClusterFixture.PARTITION)));
        moves.delete(0);

        assertThat(moves.partition(0).replicas()).isEqualTo(ids(replicas));
        assertThat(moves.status().state().hasEnded()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"123", "134"})
    void shouldGiveUpOnlyThePartitionsThatAnOperatorWants(String inSync) {
        PartitionMove[] plan = {moves.move(0, "135"), moves.move(2, "342")};
        pilot.start(Duty.DISK, "124", "231", "341");
        moves.inSync(0, ids(inSync));

        assertThat(moves.start("op", 2, plan)).isInstanceOf(Answer.Reassignments.class);

        assertThat(moves.start("op", 2, plan)).as("a retry").isInstanceOf(Answer.Reassignments.class);
        assertThat(moves.steps()).containsExactly(Step.CANCELLED, Step.COPYING, Step.CANCELLED);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids(inSync + "5"));
        moves.finish(0);
        moves.finish(2);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids("135"));
        assertThat(pilot.holds()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 1234", "1, 134", "2, 134", "3, 134", "4, 1345"})
    void shouldSurviveANewControllerAfterAnyWriteOfATakeover(int writes, String replicas) {
        PartitionMove plan = moves.move(0, "135");
        pilot.start(Duty.DISK, "124");
        moves.inSync(0, ids("134"));
        int before = cluster.writeCount();
        moves.start("op", 1, plan);

        cluster.failOverAfter(before + writes);
        moves.settle(cluster.brokersChanged());
        moves.pass(SETTLE);

        assertThat(moves.partition(0).replicas()).isEqualTo(ids(replicas));
    }

    @Test
    void shouldGiveUpNothingForADryRunOrARefusedPlan() {
        pilot.start(Duty.DISK, "124");
        int writes = cluster.writeCount();
        ReassignmentSpec spec = new ReassignmentSpec("op", "ann", RATE, 1, List.of(moves.move(0, "125")));

        assertThat(moves.ask(new ClusterEvent.ReassignmentRequested(TOKEN, spec, 0, Effect.SAID)))
                .isInstanceOf(Answer.Reassignments.class);
        assertThat(moves.start("op", 1, moves.move(0, "125"), moves.move(1, "239")))
                .isInstanceOf(Answer.Refused.class);
        assertThat(moves.start("op", 1, moves.move(0, "1534")))
                .asString()
                .contains("would raise the replication factor");
        assertThat(cluster.writeCount()).isEqualTo(writes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"125", "124", "123"})
    void shouldGiveWayToKafkasApiAtOnce(String target) {
        pilot.start(Duty.FILL, "124");

        Answer answer = moves.ask(new ClusterEvent.MovesRequested(
                TOKEN, "ann", List.of(new PartitionTarget(ClusterFixture.PARTITION, ids(target))), 1, 0));
        moves.finish(0);

        assertThat(answer).isEqualTo(new Answer.MoveResults(List.of(Optional.empty())));
        assertThat(moves.status().state()).isEqualTo(State.CANCELLED);
        assertThat(moves.partition(0).replicas()).isEqualTo(ids(target));
        assertThat(pilot.holds()).isEmpty();
    }

    @Test
    void shouldLeaveAnOperatorsMovesAndThrottleAlone() {
        moves.start("op", 1, moves.move(1, "235"));
        assertThat(pilot.order(1, new AutopilotOrder.Throttle("op", 5))).isNotEmpty();
        pilot.start(Duty.DISK, "124", "231");
        assertThat(moves.steps()).containsExactly(Step.COPYING);
        pilot.order(1, new AutopilotOrder.Throttle("r", 5));
        assertThat(pilot.rate()).isEqualTo(5);

        moves.alter(new ReassignmentAction.Throttle(7));
        pilot.order(1, new AutopilotOrder.Throttle("r", 9));

        assertThat(pilot.rate()).isEqualTo(7);
    }

    @Test
    void shouldMoveNothingOntoABrokerThatIsDrainedLater() {
        pilot.start(Duty.DISK, "125", "235", "341");

        pilot.alter(BrokerAction.DRAIN, 5);
        moves.delete(0);

        assertThat(moves.steps()).containsExactly(Step.CANCELLED, Step.CANCELLED, Step.QUEUED);
    }

    @Test
    void shouldRememberAndListItsReassignmentsApart() {
        moves.start("op", 1, moves.move(1, "324"));
        for (int run = 0; run < 52; run++) {
            pilot.start("a" + run, Duty.LEADERS, List.of(moves.move(0, run % 2 == 0 ? "213" : "123")));
        }

        assertThat(listed(false)).extracting(ReassignmentStatus::id).containsExactly("op");
        assertThat(listed(true))
                .allMatch(each -> each.endedAtMs() == SETTLE.toMillis())
                .filteredOn(
                        each -> each.duty().equals("leaders") && each.reason().equals("why"))
                .extracting(ReassignmentStatus::id)
                .hasSize(50)
                .doesNotContain("a0", "a1");
    }

    private List<ReassignmentStatus> listed(boolean withAutopilot) {
        return ((Answer.Reassignments) moves.ask(new ClusterEvent.ReassignmentsAsked(TOKEN, "", withAutopilot)))
                .statuses();
    }
}
