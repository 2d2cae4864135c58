package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.Log;
import io.tidemark.model.Finding;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.SimUpkeep;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.ClusterShape;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.OperatorRequest;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.TimedFault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs in which a broker is away for longer than {@code delete.retention.ms}, and a coordinator that cannot load. */
final class AbsenceRunTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    // I27. Fails if: the named check is removed; FaultMix draws no absences
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "TOMBSTONE_OUTLIVES_ABSENT_REPLICA, DeletedStays, 6",
        "OUTDATED_COPY_RESTARTS, DeletedStays, 33",
        "FORGOTTEN_BOUND_IS_DURABLE, DeletedStays, 54",
        "FOLLOWER_KEEPS_TOMBSTONES, DeletionsWait, 6",
        "LOAD_DELETES_ORPHANS, CoordinatorsLoad, 6",
        "LOAD_ISOLATES_UNREADABLE, CoordinatorsLoad, 3",
        "FAILED_LOAD_HANDS_OVER, CoordinatorsLoad, 6",
        "RECOPY_SPARES_ELECTABLE, StateSteps, 94",
        "RECOPY_SPARES_LAST_COPY, RecopyKeepsACopy, 85",
        "RECOPIES_TAKE_TURNS, RecopyKeepsACopy, 33"
    })
    void shouldFindAPlantedFault(SafetyRule waived, String check, long recorded) {
        Mix planted = Mix.ORDINARY.with(SafetyRules.without(waived));

        Optional<SimPlan> found = LongStream.range(recorded, recorded + 500)
                .mapToObj(seed -> FaultMix.draw(seed, planted))
                .filter(plan -> DeletionWorkload.in(plan).isPresent())
                .filter(plan -> new SimRun(plan, Trace.OFF).run().violated().equals(Optional.of(check)))
                .findFirst();

        assertThat(found).as("%s in 500 seeds from %d", check, recorded).isPresent();
        System.out.println(waived + " is found by seed " + found.orElseThrow().seed());
        SimPlan sound = FaultMix.draw(found.orElseThrow().seed(), Mix.ORDINARY);
        assertThat(new SimRun(sound, Trace.OFF).run().violated())
                .as("without the fault")
                .isEmpty();
    }

    // I27. Fails if: AbsenceFinale lets the copy go on before the marker is removed
    @ParameterizedTest
    @CsvSource({"ENDED_WAIT_IS_TOLD", "INTERRUPTED_COPY_RESTARTS"})
    void shouldFindAStalledCopyThatMissesAMarker(SafetyRule waived) {
        assertThat(stallCopy(SafetyRules.without(waived)).violated()).contains("CopyHasMarkers");
    }

    // I27. Fails if: MissedDeletions.mayLackMarker() returns false
    @Test
    void shouldStartAStalledCopyAgain() {
        assertThat(stallCopy(SafetyRules.ALL)).isInstanceOf(RunResult.Clean.class);
    }

    private static RunResult stallCopy(SafetyRules rules) {
        TimedFault deletions = new TimedFault(
                0, new OperatorRequest.Deletions(50, 0, 0, OperatorRequest.Deletions.Finale.STALLED_COPY));
        SimPlan plan = new SimPlan(1, ClusterShape.DEFAULT, rules, List.of(deletions), List.of(), 200);
        return new SimRun(plan, Trace.OFF).run();
    }

    // Fails if: LocalReplicaState.followCompaction() ignores the census; Replicas registers no findings
    @Test
    void shouldReportReplicasThatAnEarlierVersionHasLeftDifferent() {
        SafetyRules byTimeAlone = SafetyRules.without(SafetyRule.TOMBSTONE_OUTLIVES_ABSENT_REPLICA);
        SimCluster cluster = cluster(byTimeAlone);
        TimedFault deletions = new TimedFault(0, new OperatorRequest.Deletions(50, 0, 1_000));
        SimPlan plan = new SimPlan(1, ClusterShape.DEFAULT, byTimeAlone, List.of(deletions), List.of(), 0);
        DeletionWorkload workload =
                DeletionWorkload.of(cluster, plan, Optional.empty()).orElseThrow();
        cluster.checks().overlook("DeletedStays");
        cluster.startAll(LIMIT);
        workload.createTopic();
        workload.start();
        cluster.run(Duration.ofMillis(500));
        cluster.stopCleanly(3);
        cluster.run(Duration.ofSeconds(2));
        workload.stop();

        cluster.start(3);

        cluster.await("broker 3 reports it", () -> reports(cluster, 3, Finding.Kind.REPLICAS_DIFFER), LIMIT);
    }

    // Fails if: ShardTerm.cannotLoad() does not hand over; CoordinatorHandOver reports nothing
    @Test
    void shouldHandOverAPartitionThatDoesNotFitItsMemory() {
        SimCluster cluster = cluster(SafetyRules.ALL);
        TopicPartition offsets = SimCluster.offsetsOf("kept");
        TimedFault deletions = new TimedFault(0, new OperatorRequest.Deletions(50, 0, 0));
        SimPlan plan = new SimPlan(1, ClusterShape.DEFAULT, SafetyRules.ALL, List.of(deletions), List.of(), 0);
        DeletionWorkload workload =
                DeletionWorkload.of(cluster, plan, Optional.empty()).orElseThrow();
        cluster.machine(3).configure("group.memory.max.bytes", 1);
        cluster.startAll(LIMIT);
        workload.createTopic();
        workload.prepare();
        cluster.await("all are at rest", cluster.checks()::isAtRest, LIMIT);
        cluster.transferLeader(offsets, 2);
        cluster.await("broker 2 leads", () -> cluster.leader(offsets).equals(Optional.of(2)), LIMIT);
        workload.start();
        cluster.run(Duration.ofMillis(500));
        workload.stop();

        cluster.transferLeader(offsets, 3);

        cluster.await("broker 3 reports it", () -> reports(cluster, 3, Finding.Kind.COORDINATOR_HANDED_OVER), LIMIT);
        BooleanSupplier isLoaded = () -> cluster.machine(1)
                .running()
                .broker()
                .groups()
                .committedState(offsets.partition())
                .isPresent();
        cluster.await("the next replica has loaded it", isLoaded, LIMIT);
    }

    // Fails if: ReplicatedGroupLog.read() lets the log trust its active segment
    @Test
    void shouldRepairACopyWhoseActiveSegmentFailsALoad() throws IOException {
        SimCluster cluster = cluster(SafetyRules.ALL);
        TopicPartition ids = SimCluster.TRANSACTIONS;
        TimedFault deletions = new TimedFault(0, new OperatorRequest.Deletions(50, 0, 0));
        SimPlan plan = new SimPlan(1, ClusterShape.DEFAULT, SafetyRules.ALL, List.of(deletions), List.of(), 0);
        DeletionWorkload workload =
                DeletionWorkload.of(cluster, plan, Optional.empty()).orElseThrow();
        cluster.startAll(LIMIT);
        workload.createTopic();
        workload.prepare();
        workload.finish();
        int next = 1 + cluster.leader(ids).orElseThrow() % 3;
        SimHost host = cluster.machine(next);
        Log log = cluster.partitionOf(next, ids).orElseThrow().log();
        long truncations = log.truncations();
        int inTimestamp = 34;
        host.disk().corrupt(host.logDirectory().resolve(ids + "/00000000000000000000.log"), inTimestamp, 1);
        cluster.checks().durability().damaged(next, ids, 0);

        cluster.transferLeader(ids, next);

        cluster.await("the copy is cut", () -> log.truncations() > truncations, Duration.ofSeconds(2));
        workload.finish();
        cluster.checks().compareReplicas();
    }

    private static SimCluster cluster(SafetyRules rules) {
        SimSettings settings = SimRun.settings(ClusterShape.DEFAULT, rules)
                .withUpkeep(SimUpkeep.DEFAULTS.withCleanerBackoff(Duration.ofMillis(200)));
        return new SimCluster(new SimWorld(1, Trace.lastLines(40)), 3, settings);
    }

    private static boolean reports(SimCluster cluster, int id, Finding.Kind kind) {
        SimProcess process = cluster.machine(id).process();
        return process != null
                && process.broker().health().findings().stream().anyMatch(finding -> finding.kind() == kind);
    }
}
