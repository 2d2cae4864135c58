package io.tidemark.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Obstacle;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.Finding;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DutiesTest {
    private static final Hold OUTAGE = new Hold("mass-outage", true, "two are down", "start them");

    private final DutiesBench bench = new DutiesBench();

    /** Cruise Control's report 1367: a failure while healing was disabled was forgotten. */
    @Test
    void shouldAdviseUntilTheModeRunsTheDuty() {
        bench.mode = Mode.ADVISE;
        bench.want(Duty.REBUILD, 0);
        bench.want(Duty.FILL, 1, 2);

        assertThat(bench.rounds(5)).isEmpty();
        assertThat(bench.status(Duty.REBUILD))
                .isEqualTo(new DutyStatus(
                        Duty.REBUILD,
                        State.ADVISED,
                        "cause",
                        "tidemark config set cluster autopilot.mode=repair",
                        1,
                        List.of()));
        assertThat(bench.duties.plan()).hasSize(1);

        bench.mode = Mode.REPAIR;
        assertThat(bench.rounds(1)).containsExactly("start rebuild");
        assertThat(bench.status(Duty.REBUILD).state()).isEqualTo(State.RUNNING);
        first().complete();
        assertThat(bench.status(Duty.REBUILD).state()).isEqualTo(State.FINE);
        assertThat(bench.rounds(5)).isEmpty();
        assertThat(bench.status(Duty.FILL).remedy()).endsWith("mode=on");
    }

    @Test
    void shouldGoOnWithoutAPlannerThatThrows() {
        bench.broken.add(Duty.REBUILD);

        start(Duty.DISK, 0);
        assertThat(bench.status(Duty.REBUILD).state()).isEqualTo(State.STUCK);
        assertThat(bench.failures).hasSize(1);

        bench.broken.clear();
        bench.rounds(1);
        assertThat(bench.status(Duty.REBUILD).state()).isEqualTo(State.FINE);
    }

    /** Cruise Control's report 1137: healing ran in a mass outage. */
    @Test
    void shouldHoldStillAndWarnAfterAnHour() {
        bench.holds.add(OUTAGE);
        bench.want(Duty.REBUILD, 0);
        bench.want(Duty.FILL, 1);

        assertThat(bench.rounds(60)).isEmpty();
        assertThat(bench.findings).isEmpty();
        assertThat(bench.rounds(1)).isEmpty();
        assertThat(bench.findings)
                .extracting(Finding::kind, Finding::subject)
                .containsExactly(tuple(Finding.Kind.AUTOPILOT_HELD, "rebuild"));
        assertThat(bench.status(Duty.REBUILD).remedy()).isEqualTo("start them");

        bench.holds.set(0, new Hold("broker-drained", false, "", ""));
        assertThat(bench.rounds(1)).containsExactly("start rebuild");
        assertThat(bench.findings).isEmpty();
        first().complete();
        assertThat(bench.rounds(5)).isEmpty();
    }

    /** Cruise Control's report 1423: what could not be fixed blocked everything else. */
    @Test
    void shouldPassAStuckDutyAndWarnOnlyIfTheModeRunsIt() {
        bench.problems.put(
                Duty.REBUILD,
                IntStream.range(0, 30)
                        .mapToObj(i -> new Plan.Problem(DutiesBench.t(i), "no broker"))
                        .toList());
        bench.want(Duty.DISK, 0);

        assertThat(bench.rounds(11)).containsExactly("start disk");
        assertThat(bench.status(Duty.REBUILD).obstacles()).hasSize(20).startsWith(new Obstacle("t", "t/0: no broker"));
        assertThat(bench.status(Duty.REBUILD).reason()).contains("30 obstacles");
        assertThat(bench.findings).extracting(Finding::kind).containsExactly(Finding.Kind.AUTOPILOT_STUCK);

        bench.mode = Mode.ADVISE;
        bench.rounds(1);
        assertThat(bench.findings).isEmpty();
    }

    @Test
    void shouldCancelALaterDutyAndNotWaitForThatToEnd() {
        start(Duty.FILL, 0);
        bench.want(Duty.DISK, 1);

        assertThat(bench.rounds(2)).containsExactly("cancel [t-0]", "start disk");
        assertThat(bench.stored)
                .extracting(each -> each.start.id())
                .containsExactly("autopilot-fill-7-1", "autopilot-disk-7-2");
    }

    @Test
    void shouldFreeThePartitionsOfAGoneBrokerFromHeldTuning() {
        start(Duty.FILL, 0);
        first().state = ReassignmentStatus.State.WAITING;
        assertThat(bench.rounds(20)).isEmpty();

        bench.gone.add(1);
        assertThat(bench.rounds(3)).containsExactly("cancel [t-0]");
    }

    @Test
    void shouldCancelAnObsoleteMoveUntilTheControllerAccepts() {
        start(Duty.DISK, 0, 1);
        bench.obsolete.add(DutiesBench.t(1));
        bench.refused.add(Duty.DISK);
        assertThat(bench.rounds(1)).containsExactly("refused");

        bench.refused.clear();
        assertThat(bench.rounds(3)).containsExactly("cancel [t-1]");
    }

    /** Cruise Control's report 664: a dead target stalled a move for ever. */
    @Test
    void shouldWaitForABlockedMoveOnlyWhileItCopies() {
        start(Duty.REBUILD, 0);
        first().step = Step.BLOCKED;
        bench.want(Duty.DISK, 1);
        assertThat(bench.rounds(100)).isEmpty();
        assertThat(bench.status(Duty.DISK).reason())
                .isEqualTo("cause; it waits for reassignment autopilot-rebuild-7-1");

        bench.copiedPerRound = 0;
        assertThat(bench.rounds(9)).isEmpty();
        assertThat(bench.rounds(2)).containsExactly("cancel [t-0]", "start disk");
        assertThat(bench.status(Duty.REBUILD).state()).isEqualTo(State.STUCK);
    }

    @Test
    void shouldBoundTheStalledReassignmentsOfADuty() {
        for (int partition = 1; partition <= 5; partition++) {
            bench.want(Duty.REBUILD, partition);
            bench.rounds(15);
        }

        assertThat(bench.stored).hasSize(Duties.MAX_OPEN_OF_A_DUTY);
        start(Duty.DISK, 0);
    }

    @Test
    void shouldNotWorkAroundAnOperatorsPause() {
        start(Duty.REBUILD, 1);
        first().state = ReassignmentStatus.State.HARD_PAUSED;
        first().step = Step.QUEUED;
        bench.want(Duty.REBUILD, 2);

        assertThat(bench.rounds(30)).isEmpty();
        assertThat(bench.status(Duty.REBUILD).remedy()).isEqualTo("tidemark reassign resume autopilot-rebuild-7-1");
    }

    @Test
    void shouldPassADutyThatIsAlwaysRefused() {
        bench.refused.add(Duty.REBUILD);
        bench.want(Duty.REBUILD, 1);
        bench.want(Duty.DISK, 0);

        assertThat(bench.rounds(20)).containsExactly("refused", "refused", "refused", "start disk", "refused");
        assertThat(bench.status(Duty.REBUILD).obstacles())
                .containsExactly(new Obstacle("", "the controller says: no room for t-0"));
    }

    @Test
    void shouldAddTheInflowToTheThrottleUnlessAnOperatorHasSetIt() {
        bench.inflowOfAMove = 200;
        start(Duty.REBUILD, 0, 1);
        assertThat(first().rate).isEqualTo(1_400);
        bench.inflowOfAMove = 250;
        assertThat(bench.rounds(2)).isEmpty();
        bench.inflowOfAMove = 300;
        assertThat(bench.rounds(2)).containsExactly("throttle 1600");
        bench.rate = 2_000;
        assertThat(bench.rounds(2)).containsExactly("throttle 2600");

        first().rate = 5;
        first().throttleFixed = true;
        assertThat(bench.rounds(2)).isEmpty();
    }

    @Test
    void shouldKeepOnlyTuningsCopiesToTheWindow() {
        bench.window = DailyWindow.parse("02:00-03:00");
        start(Duty.LEADERS, 1);
        first().complete();
        bench.want(Duty.FILL, 0);

        assertThat(bench.rounds(118)).isEmpty();
        assertThat(bench.rounds(1)).containsExactly("start fill");
        assertThat(bench.stored)
                .extracting(each -> each.start.spec().window())
                .containsExactly(DailyWindow.ALWAYS, bench.window);

        bench.window = DailyWindow.parse("04:00-05:00");
        assertThat(bench.rounds(1)).containsExactly("cancel [t-0]");
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 59", "false, 999999999, 59", "true, 0, 59", "true, -999999999, 60"})
    void shouldTuneOnceAnHour(boolean newTerm, long clockStepMs, int quietRounds) {
        start(Duty.LEADERS, 0);
        first().complete();
        if (newTerm) {
            bench.newTerm();
        }
        bench.wallOffsetMs = clockStepMs;
        bench.want(Duty.FILL, 1);

        assertThat(bench.rounds(quietRounds)).isEmpty();
        assertThat(bench.rounds(1)).containsExactly("start fill");
    }

    @Test
    void shouldLeaveWhatExceedsOneReassignmentAsAdvice() {
        start(Duty.REBUILD, IntStream.range(0, 2_001).toArray());

        assertThat(first().start.spec().moves()).hasSize(2_000);
        assertThat(bench.duties.plan()).hasSize(1);
    }

    private void start(Duty duty, int... partitions) {
        bench.want(duty, partitions);
        assertThat(bench.rounds(1)).containsExactly("start " + DutyReport.word(duty));
    }

    private DutiesBench.Stored first() {
        return bench.stored.get(0);
    }
}
