package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.server.autopilot.AutopilotFeature;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.Trace;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.RareSequence;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a run with a fleet still finds, and what it excuses. */
final class FleetChecksTest {
    private static final String DAMAGED = """
            brokers 5 session 600ms lag 400ms segment.bytes 1024
            autopilot repair gone 1s throttle 1000
            fleet spares 0 disk 200000
            client 100 acks all idempotence on partition 0 rate 40
            """;

    // Fails if: ServingCheck is off in a plan with a fleet
    @Test
    void shouldFindALeaderThatStays() {
        WrittenPlans.assertFound(SafetyRule.UNRESPONSIVE_LEADER_REPLACED, "LeaderServes", """
                brokers 4 unresponsive 250ms
                autopilot on
                fleet spares 0 disk 200000
                length 1s
                at 150ms unreachable leader all for 1s
                """, result -> true);
    }

    // Fails if: DeletionWorkload excuses every replica of a fleet
    @Test
    void shouldFindAnAbsentReplicaThatWasNotWaitedFor() {
        WrittenPlans.assertFound(SafetyRule.FOLLOWER_KEEPS_TOMBSTONES, "DeletionsWait", """
                brokers 3 session 600ms lag 400ms
                autopilot repair
                fleet spares 0 disk 2000000
                length 3s
                at 0ms deletions kept 50ms wait 600s until 1s
                at 400ms crash 3 down 2200ms
                at 2200ms crash 1 down 50ms
                at 2400ms crash 2 down 50ms
                """, result -> true);
    }

    // Fails if: DueRepairs leaves out a partition for a flipped bit in any copy
    @Test
    void shouldRequireTheRebuildOfALostCopyThatWasDamaged() {
        WrittenPlans.assertFound(SafetyRule.DEAD_TARGET_IS_REPLANNED, "RepairsAreDone", DAMAGED + """
                length 3s
                at 1s flip-bits leader
                at 1001ms lose leader
                at 2900ms lose receiver
                """, result -> true);
    }

    // Fails if: Fleet does not count a repair that it leaves out
    @Test
    void shouldCountARepairThatHasNoSoundSource() {
        RunResult result = WrittenPlans.run(1, DAMAGED + """
                length 2s
                at 1s lose 3
                at 1900ms flip-bits 1
                at 1900ms flip-bits 2
                """);

        assertThat(result.violated()).isEmpty();
        assertThat(result.counts().judged().excuses()).containsKey(Excuse.NO_SOUND_SOURCE);
    }

    // Fails if: DueRepairs requires the end of a move that may not drop its lost new replica, or Fleet does not count
    // it
    @Test
    void shouldCountAMoveWhoseLostReceiverIsEligible() {
        RunResult result = WrittenPlans.run(128010770, """
                brokers 5 min.insync.replicas 2 session 827ms lag 200ms
                autopilot on gone 1000ms settle 500ms throttle 6127
                fleet spares 1 disk 200000 cargo on 2 3 bytes 4708 rate 0 cargo on 1 4 bytes 7892 rate 0
                client 100 acks all idempotence on partition 0 rate 27
                client 101 acks all idempotence on partition 1 rate 7
                length 2395ms
                at 64ms lose 2
                at 152ms add 5
                at 235ms fill-disk 3 percent 86
                at 1600ms lose 5
                """);

        assertThat(result.violated()).isEmpty();
        assertThat(result.counts().judged().excuses()).containsKey(Excuse.ELIGIBLE_RECEIVER);
    }

    // Fails if: TxnWorkload turns the fsyncs of transactions off although machines are lost
    @Test
    void shouldKeepTransactionsWhenAllMachinesAreLost() {
        RunResult result = WrittenPlans.run(1, """
                brokers 3 session 600ms lag 400ms
                autopilot repair
                fleet spares 0 disk 200000
                txn-producer 300 v2 timeout 300ms
                length 700ms
                at 500ms lose 1; at 500ms lose 2; at 500ms lose 3
                at 600ms add 1; at 600ms add 2; at 600ms add 3
                """);

        assertThat(result).isInstanceOf(RunResult.Clean.class);
    }

    // Fails if: Autopilot.onFailure() only logs; SimEnvironment.taskFailures() ignores a failure without a cause
    @Test
    void shouldFailARunInWhichAPlannerThrows() {
        SimRun run = new SimRun(RareSequence.planOf(DAMAGED + "length 3s\n", 1, SafetyRules.ALL), Trace.OFF);
        var unused =
                run.cluster().world().scheduler().schedule(Duration.ofSeconds(3), () -> breakPlanners(run.cluster()));

        assertThat(run.run())
                .isInstanceOfSatisfying(
                        RunResult.Violated.class,
                        violated -> assertThat(violated.message()).contains("autopilot", "a planner's bug"));
    }

    /** By reflection, since no input makes a planner throw. */
    private static void breakPlanners(SimCluster cluster) {
        int controller = new ClusterLevers(cluster).controller().orElseThrow();
        Object owner = cluster.machine(controller).running().broker().feature(AutopilotFeature.class);
        InvocationHandler broken = (proxy, method, arguments) -> {
            if (method.getName().equals("duty")) {
                return Duty.REBUILD;
            }
            throw new ArithmeticException("a planner's bug");
        };
        try {
            for (String name : List.of("running", "autopilot", "term", "duties")) {
                owner = field(owner, name).get(owner);
            }
            Class<?> planner = Class.forName("io.tidemark.server.autopilot.DutyPlanner");
            Object throwing = Proxy.newProxyInstance(planner.getClassLoader(), new Class<?>[] {planner}, broken);
            field(owner, "planners").set(owner, List.of(throwing));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
