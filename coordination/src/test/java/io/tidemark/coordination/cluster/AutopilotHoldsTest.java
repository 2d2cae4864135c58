package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.AutopilotFixture.GONE;
import static io.tidemark.coordination.cluster.AutopilotFixture.SETTLE;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.MoveFixture.RATE;
import static io.tidemark.coordination.cluster.MoveFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.internal.AutopilotOrder;
import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.Movement;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a broker is gone, and when the autopilot may move nothing. */
final class AutopilotHoldsTest {
    private final AutopilotFixture pilot = new AutopilotFixture(2);
    private final MoveFixture moves = pilot.moves;
    private final ClusterFixture cluster = pilot.cluster;

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void shouldAddUpTheTimeDownUntilABrokerWasUpForASettleTime(int minutesUp, boolean gone) {
        pilot.lose(3);
        moves.pass(GONE.minusMillis(1));
        assertThat(pilot.start(Duty.REBUILD, "124")).isEqualTo("broker 3 is not gone");
        cluster.restart(3);
        moves.pass(Duration.ofMinutes(minutesUp));
        pilot.lose(3);
        moves.pass(Duration.ofMillis(1));

        assertThat(pilot.view().gone().contains(3)).isEqualTo(gone);
    }

    @Test
    void shouldIgnoreAJumpOfTheWallClock() {
        pilot.lose(3);

        Decision decision = new ClusterMachine(ClusterFixture.settings())
                .decide(
                        cluster.state(),
                        new ClusterEvent.AutopilotAsked(TOKEN),
                        100 * GONE.toMillis(),
                        SETTLE.toMillis() + 7);

        assertThat(((Answer.Autopilot) ClusterFixture.answer(decision)).view().down())
                .isEqualTo(Map.of(3, Duration.ofMillis(7)));
    }

    @Test
    void shouldCountAfreshUnderANewControllerAndRefuseTheOldEpoch() {
        pilot.loseForGood(3);
        pilot.start(Duty.REBUILD, "124");

        pilot.failOver();

        assertThat(pilot.view().down()).isEqualTo(Map.of(3, Duration.ZERO));
        assertThat(pilot.holds()).containsExactly("new-controller");
        assertThat(pilot.rate()).isEqualTo(Movement.PAUSED);
        assertThat(pilot.order(1, new AutopilotOrder.Throttle("r", 5))).contains("epoch is 2");
        moves.pass(SETTLE);
        assertThat(pilot.rate()).isEqualTo(RATE);
    }

    // Cruise Control forgot a failure that came while healing was disabled (CC#1367).
    @Test
    void shouldRebuildABrokerThatWasLostWhileTheModeWasOff() {
        pilot.mode("off");
        pilot.loseForGood(3);
        assertThat(pilot.start(Duty.REBUILD, "124")).isEqualTo("autopilot.mode is off");

        pilot.mode("on");

        assertThat(pilot.start(Duty.REBUILD, "124")).isEmpty();
        assertThat(moves.steps()).containsExactly(Step.COPYING);
    }

    // Cruise Control healed during a mass outage (CC#1137). Two of ten brokers are less than a quarter.
    @ParameterizedTest
    @CsvSource({"10, 2, all brokers of rack r1 are down", "10, 5, ''", "8, 5, '2 of 8 brokers are down: [3, 5]'"})
    void shouldStartNothingInAMassOutage(int brokers, int second, String refusal) {
        for (int id = 1; id <= brokers; id++) {
            long continues = id <= 5 ? cluster.node(id).brokerEpoch() : -1;
            cluster.register(cluster.registration(id, 1, continues).toBuilder()
                    .rack("r" + id / 2)
                    .build());
        }
        pilot.lose(second);
        pilot.loseForGood(3);

        assertThat(pilot.start(Duty.REBUILD, "124")).isEqualTo(refusal);
    }

    @Test
    void shouldOnlyGoOnWithTheBegunCopiesOfARebuildInAMassOutage() {
        pilot.loseForGood(3);
        pilot.start(Duty.REBUILD, "124", "214");
        pilot.lose(5);
        assertThat(pilot.holds()).containsExactly("broker-down");

        pilot.lose(2);

        assertThat(moves.status().state()).isEqualTo(State.WAITING);
        assertThat(pilot.rate()).isEqualTo(RATE);
        moves.inSync(0, ids("14"));
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.QUEUED);
    }

    // A node in maintenance stopped Redpanda's balancer (redpanda#12069).
    @Test
    void shouldRebuildDespiteAForgottenDrain() {
        pilot.alter(BrokerAction.DRAIN, 2);
        assertThat(pilot.holds()).containsExactly("drain", "broker-drained");
        pilot.loseForGood(3);

        assertThat(pilot.start(Duty.REBUILD, "124")).isEmpty();
        moves.inSync(0, ids("124"));
        assertThat(moves.status().state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void shouldKeepTheReplicasOfABrokerThatIsDrainedWhileItIsDown() {
        pilot.loseForGood(3);
        pilot.start(Duty.REBUILD, "124");

        pilot.alter(BrokerAction.DRAIN, 3);
        moves.pass(GONE);

        assertThat(moves.partition(0).replicas()).isEqualTo(ids("123"));
        assertThat(pilot.view().down()).isEmpty();
        pilot.alter(BrokerAction.UNDRAIN, 3);
        assertThat(pilot.view().down()).isEqualTo(Map.of(3, Duration.ZERO));
    }

    @Test
    void shouldPauseCopiesUntilASettleTimeAfterAnUpgrade() {
        pilot.start(Duty.DISK, "124");
        for (int id = 1; id <= 5; id++) {
            moves.pass(SETTLE);
            moves.settle(cluster.register(cluster.node(id).withSoftwareVersion("2")));
            assertThat(pilot.holds()).containsExactly("versions");
        }
        moves.alter(new ReassignmentAction.Pause());
        assertThat(pilot.rate()).isEqualTo(Movement.PAUSED);
        moves.alter(new ReassignmentAction.Resume());
        moves.pass(SETTLE.minusMinutes(1));
        assertThat(pilot.rate()).isEqualTo(Movement.PAUSED);

        moves.pass(Duration.ofMinutes(1));

        assertThat(pilot.rate()).isEqualTo(RATE);
    }

    @Test
    void shouldHoldOnlyRacksAndTuningForLesserTroubles() {
        cluster.register(cluster.registration(6, 1, -1));
        moves.inSync(1, ids("23"));
        moves.start("other", 1, moves.move(2, "341"));
        cluster.on(new ClusterEvent.BrokersImpaired(
                new TreeMap<>(Map.of(4, new Impairment(1, Impairment.Level.RECOVERING, "")))));

        assertThat(pilot.holds()).containsExactly("broker-impaired", "out-of-sync", "broker-started", "reassignment");
        assertThat(pilot.start(Duty.RACKS, "124")).isEqualTo("broker 4 is impaired");
        assertThat(pilot.start(Duty.DISK, "124")).isEmpty();
        moves.finish(1);
        moves.finish(2);
        moves.pass(SETTLE);
        assertThat(pilot.holds()).containsExactly("broker-impaired");
    }

    @Test
    void shouldHoldRacksButNoRepairOfADiskWhileTheStoreFails() {
        reportStore(StoreReport.State.FAILING);
        assertThat(pilot.start(Duty.RACKS, "124")).contains("broker 1", "store");

        reportStore(StoreReport.State.RECOVERING);
        assertThat(pilot.holds()).containsExactly("store-failing");
        assertThat(pilot.start(Duty.DISK, "124")).isEmpty();

        reportStore(StoreReport.State.OK);
        assertThat(pilot.holds()).doesNotContain("store-failing");
    }

    private void reportStore(StoreReport.State state) {
        StoreReport report = new StoreReport(state, List.of(), List.of());
        cluster.on(new ClusterEvent.StoresReported(new TreeMap<>(Map.of(1, report))));
    }

    @Test
    void shouldHoldForAnHourAfterAnOperatorsCancelUnderAnyController() {
        pilot.start(Duty.DISK, "124");
        moves.alter(new ReassignmentAction.Cancel());
        moves.pass(Duration.ofMinutes(30));
        assertThat(pilot.holds()).containsExactly("cancelled");

        pilot.failOver();

        moves.pass(Duration.ofMinutes(29));
        assertThat(pilot.holds()).containsExactly("cancelled");
        moves.pass(Duration.ofMinutes(1));
        assertThat(pilot.holds()).isEmpty();
    }
}
