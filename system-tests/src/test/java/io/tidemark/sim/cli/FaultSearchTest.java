package io.tidemark.sim.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.runtime.SystemClock;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.run.RunCounts;
import io.tidemark.sim.run.RunResult;
import io.tidemark.sim.run.SeedResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Which seeds are run for a planted fault, and which of them count. No cluster runs here. */
final class FaultSearchTest {
    private static final RunResult CLEAN = new RunResult.Clean(RunCounts.NONE, 0);

    // Fails if: a mix no longer draws what a search space asks for; MixOptions.words() leaves out an option
    @Test
    void shouldHaveAPlanForEachFaultThatItsOptionsDrawAgain() {
        MixOptions options = new MixOptions();
        CommandLine line = new CommandLine(CommandLine.Model.CommandSpec.create()).addMixin("mix", options);
        for (PlantedFault fault : PlantedFault.all()) {
            line.parseArgs(fault.plans().words().split(" ", -1));

            assertThat(fault.planFrom(1))
                    .as(fault.name())
                    .hasValueSatisfying(
                            plan -> assertThat(options.plans().of(plan.seed())).isEqualTo(plan));
        }
    }

    @Test
    void shouldCountOnlyItsSubjectsViolationsOfSeedsThatAreOtherwiseClean() {
        FaultSearch search = new FaultSearch(FaultSearchTest::run, new SystemClock(), 1, 20, Duration.ofHours(1));

        FaultSearch.Outcome outcome = search.find(PlantedFault.of(SafetyRule.MARKER_APPLIED_ONCE));

        assertThat(outcome.real()).extracting(SeedResult::seed).containsExactly(1L);
        assertThat(outcome.ignored()).extracting(SeedResult::seed).containsExactly(2L, 3L, 4L);
        assertThat(outcome.shown()).extracting(SeedResult::seed).containsExactly(6L, 7L, 8L);
        assertThat(outcome.allRuns()).isEqualTo(15);
    }

    private static RunResult run(SimPlan plan) {
        if (plan.rules().waived().isEmpty()) {
            return switch ((int) plan.seed()) {
                case 1 -> violated("T5: anyway");
                case 2 -> new RunResult.NotJudged(RunCounts.NONE, 0, Excuse.FENCED_TIER);
                default -> CLEAN;
            };
        }
        return switch ((int) plan.seed()) {
            case 3 -> violated("waited in vain for T5");
            case 4 -> violated("I13: another subject");
            case 5 -> CLEAN;
            default -> violated("T5: its own");
        };
    }

    private static RunResult violated(String message) {
        return new RunResult.Violated(RunCounts.NONE, "check", message, List.of());
    }
}
