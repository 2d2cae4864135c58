package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.PlanText;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs of the ordinary mix that all have racks and transactions. */
final class FollowerReadRunTest {
    private static final Mix TRANSACTIONS =
            Mix.ORDINARY.withTransactionsOneIn(1).withQueuesOneIn(0);

    // Fails if: Reading.consumer names no rack; FaultMix draws no racks
    @Test
    void shouldReadAtFollowersInTheOrdinaryMix() {
        long fromFollowers = LongStream.rangeClosed(1, 30)
                .mapToObj(seed -> FaultMix.draw(seed, Mix.ORDINARY))
                .filter(plan -> plan.racks() > 0)
                .limit(5)
                .mapToLong(plan -> new SimRun(plan, Trace.OFF).run().counts().fromFollowers())
                .sum();

        assertThat(fromFollowers).isGreaterThan(50);
    }

    // F1, F2. Fails if: the named check is removed
    @ParameterizedTest
    @CsvSource({
        "FOLLOWER_SERVES_COMMITTED, FollowerServesCommitted, 1",
        "FOLLOWER_SERVES_STABLE, CommittedReads, 1",
        "ONLY_LEADER_REJECTS_OFFSET, PositionKept, 71",
        "REJECTING_LEADER_IS_CONFIRMED, DeposedLeaderKeepsPosition, 25"
    })
    void shouldFindAPlantedFault(SafetyRule waived, String check, long recorded) {
        Mix planted = TRANSACTIONS.with(SafetyRules.without(waived));

        long seed = LongStream.range(recorded, recorded + 200)
                .filter(each -> run(each, planted).violated().equals(Optional.of(check)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + check + " in 200 seeds"));

        System.out.println(waived + " is found by seed " + seed);
        assertThat(run(seed, TRANSACTIONS).violated())
                .as("seed %d without the fault", seed)
                .isEmpty();
    }

    // F2. Fails if: a check accepts CORRUPT_MESSAGE from a leader that has a successor
    @ParameterizedTest
    @CsvSource({
        "DAMAGED_LEADER_HOLDS_READERS, ReaderFindsSoundReplica, racks, 429",
        "SEARCH_REMEMBERS_DAMAGE, SearchFindsSoundReplica, search-by-time, 51"
    })
    void shouldFindADamagedLeaderThatFailsItsReaders(SafetyRule waived, String check, String statement, long recorded) {
        Mix planted = Mix.DAMAGE.with(SafetyRules.without(waived));

        long seed = LongStream.range(recorded, recorded + 2_000)
                .mapToObj(each -> FaultMix.draw(each, planted))
                .filter(plan -> Stream.of("flip-bits leader", statement).allMatch(PlanText.write(plan)::contains))
                .filter(plan -> new SimRun(plan, Trace.OFF).run().violated().equals(Optional.of(check)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + check + " in 2,000 seeds"))
                .seed();

        System.out.println(waived + " is found by seed " + seed);
        assertThat(new SimRun(FaultMix.draw(seed, Mix.DAMAGE), Trace.OFF).run().violated())
                .as("seed %d without the fault", seed)
                .isEmpty();
    }

    private static RunResult run(long seed, Mix mix) {
        return new SimRun(FaultMix.draw(seed, mix).withRacks(3), Trace.OFF).run();
    }
}
