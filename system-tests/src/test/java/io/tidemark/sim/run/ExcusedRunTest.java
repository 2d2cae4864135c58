package io.tidemark.sim.run;

import static io.tidemark.sim.run.WrittenPlans.assertFound;
import static io.tidemark.sim.run.WrittenPlans.assertFoundAfter;
import static io.tidemark.sim.run.WrittenPlans.run;
import static io.tidemark.sim.run.WrittenPlans.says;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.sim.excuse.Excuse;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** An excuse covers what its cause can reach, so a planted fault is found in a run that has used one. */
final class ExcusedRunTest {
    private static final Predicate<RunResult> AFTER_A_LOSS =
            result -> result.counts().excused() > 0;

    private static final String BLACKOUT = "at 150ms power-loss 1 2 3 down 20ms\n";

    private static final String MIRROR = """
            brokers 3 session 600ms lag 300ms
            mirror-of kafka-4 first-epoch 0 backlog 300ms lane 800 uncommitted 500 retention 0ms
            length 3s
            """;
    private static final String UNCLEAN_ELECTION = """
            at 100ms stop 3 down 900ms
            at 990ms crash 1 down 1100ms
            at 990ms crash 2 down 1100ms
            at 1900ms elect-unclean
            """;

    @Test
    void shouldFindADuplicateInTheHistoryAfterALoss() {
        String faults = BLACKOUT + "at 1500ms drop leader -> 100 permille 300 for 1000ms\n";

        assertFound(SafetyRule.RETRY_IS_RECOGNIZED, "history_duplicate", plan("delete", faults), AFTER_A_LOSS);
    }

    @Test
    void shouldFindAFallingHighWatermarkAfterARestore() {
        String faults = """
                at 0ms zk-backup
                at 1ms zk-restore announced down 20ms
                at 2500ms slow leader -> 2 delay 60ms for 500ms
                at 2800ms transfer 2
                at 3200ms slow leader -> 3 delay 60ms for 500ms
                at 3500ms transfer 3
                """;

        assertFound(SafetyRule.FOLLOWER_KEEPS_HIGH_WATERMARK, "MarksInOrder", plan("delete", faults), any -> true);
    }

    @Test
    void shouldFindAnEarlyCommitAfterAnUncleanElection() {
        String faults = UNCLEAN_ELECTION + """
                at 2800ms isolate follower for 900ms
                at 3000ms zk-pause for 500ms
                """;

        assertFound(SafetyRule.SHRINK_WHEN_CONFIRMED, "InSyncHolds", plan("delete", faults), AFTER_A_LOSS);
    }

    @Test
    void shouldFindAnUncommittedReadAtAFollowerAfterALoss() {
        String faults = "racks 3\n" + BLACKOUT;

        assertFound(
                SafetyRule.FOLLOWER_SERVES_COMMITTED,
                FollowerReadCheck.COMMITTED,
                plan("delete", faults),
                AFTER_A_LOSS);
    }

    @Test
    void shouldCompareCompactedReplicasAfterALoss() {
        String faults = BLACKOUT + "at 3000ms isolate follower for 900ms\n";

        assertFound(SafetyRule.CLEANER_KEEPS_QUIET_KEYS, "ReplicasEqual", plan("compact", faults), AFTER_A_LOSS);
    }

    // Fails if: LastCopyOperator does nothing; a corrupt leader is not repaired once another has been elected
    @Test
    void shouldJudgeARunWhoseLastCopyWasDamaged() {
        RunResult result = run(1, plan("delete", """
                at 0ms transfer 1
                at 1000ms wipe 2 down 1000ms
                at 1000ms wipe 3 down 1000ms
                at 1900ms flip-bits 1
                """));

        assertThat(result).isInstanceOf(RunResult.Clean.class);
        assertThat(result.counts().judged().excuses()).containsKey(Excuse.LAST_COPY_DAMAGED);
    }

    // Fails if: SimRun takes a run without its final checks for a clean one
    @Test
    void shouldNotJudgeARunWhoseInternalTopicWasReplaced() {
        RunResult result = run(1, """
                brokers 3 session 600ms lag 400ms
                member 200 group a eager instance 0 start 0ms
                length 3s
                at 0ms zk-early-backup
                at 598ms wipe 1 down 200ms
                at 598ms wipe 2 down 200ms
                at 598ms wipe 3 down 200ms
                at 600ms zk-restore unannounced down 1ms
                """);

        assertThat(result)
                .isInstanceOfSatisfying(
                        RunResult.NotJudged.class,
                        unfinished -> assertThat(unfinished.reason()).isEqualTo(Excuse.REPLACED_INTERNAL_TOPIC));
    }

    // Fails if: a run ends without its final checks when the last copy is damaged
    @Test
    void shouldFindADuplicateAfterTheLastCopyWasDamaged() {
        String faults = """
                client 102 acks all idempotence on partition 1 rate 30
                at 0ms transfer 1
                at 1000ms wipe 2 down 1000ms
                at 1000ms wipe 3 down 1000ms
                at 1900ms flip-bits 1
                at 2500ms drop 1 -> 102 permille 300 for 1500ms
                """;

        assertFoundAfter(
                Excuse.LAST_COPY_DAMAGED, SafetyRule.RETRY_IS_RECOGNIZED, "history_duplicate", plan("delete", faults));
    }

    // Fails if: the operator trims such a gap, or the last reader starts behind it
    @Test
    void shouldFindAGapInATierAfterARestoreHasForgottenAMirrorsRestart() {
        String faults = """
                tiering part 400 block 150 page 3 catch-up 900 cache 8192 upload 50ms local 1 0ms
                at 400ms zk-backup
                at 500ms source cut for 400ms
                at 500ms store down all for 2500ms
                at 850ms source trim-all
                at 1700ms source down for 1300ms
                at 1700ms zk-restore announced down 20ms
                at 2s link failover
                """;

        assertFound(SafetyRule.REPLICA_STORES_DELETION, "MirrorsSettle", MIRROR + faults, any -> true);
    }

    // The wiped replicas restart at the old tier's end, and one leads before the new tier has got there.
    // Fails if: the operator trims a gap that follows a purge
    @Test
    void shouldFindAGapInANewTierAfterAPurge() {
        String plan = """
                brokers 3 session 600ms lag 300ms
                tiering part 200 block 150 page 3 catch-up 400 cache 8192 upload 50ms local 0 0ms
                length 3s
                at 1000ms wipe 2 down 20ms
                at 1000ms wipe 3 down 20ms
                at 2200ms tiered-topic disable
                at 2600ms tiered-topic enable
                at 2640ms store down all for 300ms
                at 2700ms tiered-topic hand-over
                """;

        assertFound(
                SafetyRule.NEW_TIER_OWES_NO_EVICTED,
                "TiersSettle",
                plan,
                says("are neither in the tier nor in the local log"));
    }

    // Fails if: FENCED_TIER ends a run whose restore was announced, and whose disks are intact
    @Test
    void shouldFindATierThatAForgottenEpochFences() {
        String plan = """
                brokers 3 min.insync.replicas 1 session 1s lag 600ms
                tiering part 400 block 150 page 3 catch-up 900 cache 8192 upload 50ms local 1 0ms
                mirror-of kafka-4 first-epoch 900000000 backlog 300ms lane 800 uncommitted 500 retention 0ms repairs
                length 3s
                at 1s zk-backup
                at 1010ms transfer 1
                at 1040ms transfer 2
                at 1070ms transfer 3
                at 1100ms transfer 1
                at 1150ms zk-restore announced down 100ms
                """;

        assertFound(SafetyRule.ROLE_BELOW_CEILING, "TiersSettle", plan, says("does not continue its tier"));
    }

    // Fails if: MovingGroup joins when a commit is refused after a loss
    @Test
    void shouldFindAGroupThatCannotCommitAfterItsCopiedOffsetsWereLost() {
        String faults = """
                at 500ms wipe 1 down 20ms
                at 500ms wipe 2 down 20ms
                at 500ms wipe 3 down 20ms
                at 2s link move-group for 100ms
                """;

        assertFound(SafetyRule.COMMITS_MOVE_GROUP, "CopiedOffsets", MIRROR + faults, AFTER_A_LOSS);
    }

    private static String plan(String cleanup, String faults) {
        return "brokers 3 segment.bytes 1024 cleanup " + cleanup + """
                 session 600ms lag 300ms checkpoint 500ms
                client 100 acks all idempotence on partition 0 rate 30
                client 101 acks all idempotence on partition 0 rate 30
                length 4000ms
                """ + faults;
    }
}
