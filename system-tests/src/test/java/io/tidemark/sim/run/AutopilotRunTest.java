package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.SystemClock;
import io.tidemark.sim.Trace;
import io.tidemark.sim.autopilot.AutopilotCoverage;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.plan.SimPlan;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs in which the autopilot moves replicas. */
final class AutopilotRunTest {
    private static final Mix FLEETS = Mix.ORDINARY.withAutopilotOneIn(1);

    // Fails if: the named check of MoveChecks or Fleet requires nothing
    @ParameterizedTest
    @CsvSource(textBlock = """
            ADVICE_CHANGES_NOTHING, REBUILD_TURNED_OFF, ModeIsObeyed
            HOLD_STOPS_MOVES, UPGRADE_IN_REBUILD, HoldsAreKept
            GONE_BY_MONOTONIC_TIME, CLOCK_JUMPS_IN_OUTAGE, OnlyGoneIsRebuilt
            OPERATOR_GOES_FIRST, OPERATOR_JOINS_REBUILD, OperatorGoesFirst
            DEAD_TARGET_IS_REPLANNED, RECEIVER_IS_LOST, RepairsAreDone
            REPAIR_KEEPS_NEW_COPY, SECOND_LOSS_IN_RELIEF, RepairIsKept
            PLAN_COUNTS_LOCAL_SIZE, NO_ROOM_FOR_LOCAL_LOG, MovesDoNoHarm
            RATE_SURVIVES_LEADER_CHANGE, LEADER_RETURNS_BEFORE_TUNING, TuningEnds
            """)
    void shouldFindAPlantedFault(SafetyRule waived, RareSequence sequence, String check) {
        WrittenPlans.assertFound(waived, check, sequence::plan, (run, result) -> true);
    }

    // Fails if: a planner's choice follows the order of a hash that differs between runs
    @Test
    void shouldRepeatARunWithAndWithoutATrace() {
        SimPlan plan = RareSequence.RECEIVER_IS_LOST.plan(1, SafetyRules.ALL);

        RunResult result = new SimRun(plan, Trace.OFF).run();

        assertThat(result.counts().autopilot()).containsKey(AutopilotCoverage.REBUILD);
        assertThat(new SimRun(plan, Trace.lastLines(1)).run()).isEqualTo(result);
    }

    // Fails if: AutopilotMix draws from the generator of another mix
    @Test
    void shouldLeaveThePlansWithoutAFleetAsTheyAre() {
        List<SimPlan> others = LongStream.rangeClosed(1, 500)
                .mapToObj(seed -> FaultMix.draw(seed, Mix.ORDINARY))
                .filter(plan -> plan.fleet().isEmpty())
                .toList();

        assertThat(others)
                .hasSizeBetween(470, 498)
                .allMatch(plan -> plan.equals(FaultMix.draw(plan.seed(), Mix.ORDINARY.withAutopilotOneIn(0))));
    }

    // Fails if: AutopilotCoverage.missed() ignores a count of 0, or allows nothing for chance
    @Test
    void shouldMissAFloorOnlyBeyondChance() {
        SortedMap<AutopilotCoverage, Long> counts = new TreeMap<>();
        counts.put(AutopilotCoverage.RUNS, 10L);
        assertThat(AutopilotCoverage.missed(counts)).isEmpty();

        Stream.of(AutopilotCoverage.values()).forEach(what -> counts.put(what, 1_000L));
        counts.remove(AutopilotCoverage.REBUILD);
        assertThat(AutopilotCoverage.missed(counts))
                .singleElement()
                .asString()
                .startsWith("0 of 1000 fleets with a rebuilt replica");
    }

    // Fails if: AutopilotMix gives the autopilot no reason to move
    @Test
    @Tag("slow")
    void shouldViolateNothingAndCarryOutTheFrequentDuties() {
        RunReport report = new SeedPool(new SystemClock(), new SeedPool.Limits(2, 1))
                .run(Seeds.from(1, 50), seed -> new SimRun(FaultMix.draw(seed, FLEETS), Trace.OFF).run(), result -> {});

        assertThat(report.violations()).isEmpty();
        assertThat(report.sum().autopilot())
                .containsKeys(
                        AutopilotCoverage.REBUILD,
                        AutopilotCoverage.DISK,
                        AutopilotCoverage.FILL,
                        AutopilotCoverage.HELD);
    }
}
