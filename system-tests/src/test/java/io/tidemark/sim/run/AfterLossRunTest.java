package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.excuse.Checked;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.DiskFault;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Link;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.NetworkFault;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.Target;
import io.tidemark.sim.plan.TimedFault;
import io.tidemark.sim.plan.TxnClientPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups and transactions after a disaster that strikes all brokers, in async mode. */
final class AfterLossRunTest {
    private static final int SEEDS = 100;
    private static final int DOWN_MS = 50;
    private static final int BLACKOUT_AT_MS = 500;

    /** The clients work for a second or more after the brokers are back. */
    private static final int LENGTH_MS = 3_500;

    // Fails if: ReplicaFetcherThread or LocalReplicaState acknowledges a batch of a transaction before its fsync
    @Test
    void shouldKeepTransactionsThroughABlackoutThatTakesPlainRecords() {
        List<Outcome> results = plans(SafetyRules.ALL, false)
                .limit(2)
                .map(plan -> run(blackout(plan)))
                .toList();

        assertThat(results).allMatch(result -> result.violated().isEmpty());
        assertThat(results.stream().flatMap(result -> result.excuses().stream()))
                .containsOnly(Excuse.LOST_COPIES);
    }

    // Fails if: PowerLosses.mayTake() returns true
    @ParameterizedTest
    @CsvSource({"TXN_STATE_IS_FLUSHED", "TXN_RECORDS_ARE_FLUSHED", "TXN_OFFSETS_ARE_FLUSHED"})
    void shouldNotExcuseWhatABlackoutTakesOfATransaction(SafetyRule waived) {
        assertThat(plans(SafetyRules.without(waived), false)
                        .flatMap(plan -> run(blackout(plan)).violated().stream())
                        .findFirst())
                .hasValueSatisfying(check -> assertThat(check).isIn("InSyncHolds", "LeaderHolds"));
    }

    // A run ends at its violation, so an excuse that it has used came first.
    // Fails if: the excuse covers sessions, records or members that begin after the loss
    @ParameterizedTest
    @CsvSource({
        "LOST_TXN_STATE, OFFSETS_PENDING_UNTIL_MARKER, OffsetsWithCommit, 100",
        "LOST_TXN_RECORDS, TXN_RETRY_IS_RECOGNIZED, WrittenOnce, 800",
        "LOST_TXN_OFFSETS, OFFSETS_PENDING_UNTIL_MARKER, OffsetsWithCommit, 450",
        "LOST_GROUP_RECORDS, COMMIT_CHECKS_MEMBER, FencedCommits, 200"
    })
    void shouldFindAPlantedFaultAfterAllDisksWereLost(Excuse used, SafetyRule waived, String check, int atMs) {
        boolean isFound = plans(SafetyRules.without(waived), used == Excuse.LOST_GROUP_RECORDS)
                .map(plan -> run(wiped(plan, atMs)))
                .anyMatch(result -> result.violated().equals(Optional.of(check))
                        && result.excuses().contains(used));

        assertThat(isFound).as("%s after %s in %d seeds", check, used, SEEDS).isTrue();
    }

    private static Stream<SimPlan> plans(SafetyRules rules, boolean hasGroups) {
        int groups = hasGroups ? 1 : 0;
        Mix mix = new Mix(
                new TreeSet<>(),
                Mix.ORDINARY.steps(),
                rules,
                TruncationMode.LEADER_EPOCH,
                groups,
                1 - groups,
                0,
                0,
                0,
                0);
        return LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> FaultMix.draw(seed, mix).withLengthMs(LENGTH_MS))
                .filter(plan -> plan.shape().flush() == FlushMode.ASYNC)
                .filter(plan -> hasGroups || Checked.in(plan).contains(Checked.TXN_OFFSETS));
    }

    private static SimPlan blackout(SimPlan plan) {
        return plan.withFaults(
                List.of(new TimedFault(BLACKOUT_AT_MS, new DiskFault.PowerLoss(brokers(plan), DOWN_MS))));
    }

    /** Afterwards the network repeats requests of the transactional producers. */
    private static SimPlan wiped(SimPlan plan, int atMs) {
        List<SimFault> faults = new ArrayList<>();
        for (Target broker : brokers(plan)) {
            faults.add(new DiskFault.Wipe(broker, DOWN_MS));
            plan.transactions().stream()
                    .filter(TxnClientPlan.Writer.class::isInstance)
                    .map(TxnClientPlan.Writer.class::cast)
                    .map(writer -> new Link(new Target.Host(writer.id()), broker))
                    .forEach(link -> faults.add(new NetworkFault.Duplicate(link, 100, 1, LENGTH_MS)));
        }
        return plan.withFaults(
                faults.stream().map(fault -> new TimedFault(atMs, fault)).toList());
    }

    private static List<Target> brokers(SimPlan plan) {
        return IntStream.rangeClosed(1, plan.shape().brokers())
                .<Target>mapToObj(Target.Host::new)
                .toList();
    }

    private static Outcome run(SimPlan plan) {
        SimRun run = new SimRun(plan, Trace.OFF);
        Outcome outcome = new Outcome(run.run().violated(), run.usedExcuses());
        System.out.println("seed " + plan.seed() + ": " + outcome);
        return outcome;
    }

    private record Outcome(Optional<String> violated, Set<Excuse> excuses) {}
}
