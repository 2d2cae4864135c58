package io.tidemark.sim.run;

import static io.tidemark.sim.run.WrittenPlans.assertFoundAfter;
import static io.tidemark.sim.run.WrittenPlans.says;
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
import java.util.stream.Collectors;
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

    private static final String ALL_WIPED =
            "brokers 3 session 600ms lag 400ms\nlength 3s\n" + each(1, 3, "at 300ms wipe %d down 20ms");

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
        boolean hasGroups = used == Excuse.LOST_GROUP_RECORDS;
        long seed = plans(SafetyRules.without(waived), hasGroups)
                .filter(plan -> run(wiped(plan, atMs)).isFoundAfter(check, used))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + check + " after " + used + " in " + SEEDS + " seeds"))
                .seed();

        assertThat(plans(SafetyRules.ALL, hasGroups).filter(plan -> plan.seed() == seed))
                .singleElement()
                .satisfies(plan -> assertThat(run(wiped(plan, atMs)).violated())
                        .as("seed %d without the fault", seed)
                        .isEmpty());
    }

    @Test
    void shouldFindTheEndOfAFencedProducerAfterLostState() {
        String plan = producers(4, "v2")
                + each(300, 303, "at 1500ms duplicate %d -> txn-coordinator permille 900 late 150ms for 2s");

        assertFoundAfter(Excuse.LOST_TXN_STATE, SafetyRule.END_CHECKS_EPOCH, "FencedEnds", ALL_WIPED + plan);
    }

    @Test
    void shouldFindAWrongOutcomeAfterLostState() {
        String plan = producers(6, "v1")
                + each(1, 3, "at 1500ms duplicate txn-coordinator -> %d permille 900 late 150ms for 2s");

        assertFoundAfter(Excuse.LOST_TXN_STATE, SafetyRule.MARKER_APPLIED_ONCE, "TrueOutcomes", ALL_WIPED + plan, 57);
    }

    @Test
    void shouldFindAPartialTransactionAfterLostState() {
        String plan = producers(6, "v1")
                + each(1, 3, "at 2000ms hold fetch %d -> txn-coordinator for 200ms")
                + "at 2190ms crash txn-coordinator down 900ms\n";

        assertFoundAfter(
                Excuse.LOST_TXN_STATE, SafetyRule.MARKERS_AFTER_DECISION, "WholeTransactions", ALL_WIPED + plan);
    }

    @Test
    void shouldFindAReadOfAnOpenTransactionAfterLostRecords() {
        String plan = "racks 3\n"
                + producers(3, "v1")
                + each(350, 351, "txn-consumer %d kafka bytes 10000")
                + each(
                        1,
                        3,
                        "at 0ms hold kafka-fetch 350 -> %1$d for 1800ms; at 0ms hold kafka-fetch 351 -> %1$d for 1800ms");

        assertFoundAfter(
                Excuse.LOST_TXN_RECORDS, SafetyRule.FOLLOWER_SERVES_STABLE, "CommittedReads", ALL_WIPED + plan);
    }

    @Test
    void shouldFindTwoOwnersAfterAGroupsRecordsWereLost() {
        String plan = """
                client 100 acks all idempotence on partition 5 rate 3
                member 200 group a consumer instance 0 start 0ms
                member 201 group a consumer instance 0 start 2200ms
                """;

        assertFoundAfter(Excuse.LOST_GROUP_RECORDS, SafetyRule.ASSIGNED_WHEN_RELEASED, "OneOwner", ALL_WIPED + plan);
    }

    @Test
    void shouldFindALostCommitAfterAGroupsRecordsWereLost() {
        String plan = """
                client 100 acks all idempotence on partition 5 rate 3
                member 200 group a consumer instance 0 start 0ms
                """ + each(1, 3, "at 1500ms hold fetch %d -> coordinator for 1400ms");

        assertFoundAfter(
                Excuse.LOST_GROUP_RECORDS,
                SafetyRule.FAILED_WRITE_DROPS_SHARD,
                "CommitsKept",
                ALL_WIPED + plan,
                says("-> PartitionResults[errors={sim-5=NONE}], but committed is"));
    }

    // No client's history has this topic, so only the comparison shows the missing key.
    // Fails if: RunChecks does not compare the replicas of a compacted partition after a loss
    @Test
    void shouldCompareTheReplicasOfTheOffsetsTopicAfterALoss() {
        String plan = """
                client 100 acks all idempotence on partition 5 rate 30
                member 200 group a consumer instance 0 start 0ms
                at 1000ms stop 3 down 3s
                """;

        assertFoundAfter(
                Excuse.LOST_GROUP_RECORDS,
                SafetyRule.CLEANER_KEEPS_QUIET_KEYS,
                "ReplicasEqual",
                ALL_WIPED + plan,
                says("I2: __consumer_offsets-"));
    }

    private static String producers(int count, String protocol) {
        return each(300, 299 + count, "txn-producer %d " + protocol + " timeout 300ms");
    }

    /** The statement once for each of these hosts. */
    private static String each(int first, int last, String statement) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(id -> statement.formatted(id) + "\n")
                .collect(Collectors.joining());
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

    private record Outcome(Optional<String> violated, Set<Excuse> excuses) {
        boolean isFoundAfter(String check, Excuse used) {
            return violated.equals(Optional.of(check)) && excuses.contains(used);
        }
    }
}
