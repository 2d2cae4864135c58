package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.PlanText;
import io.tidemark.sim.plan.RestoreSequence;
import io.tidemark.sim.plan.SimPlan;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs in which ZooKeeper is restored. The plans name their seeds. */
final class RestoreRunTest {
    /** The backup has all replicas in sync; broker 3 leaves afterwards, and leaders change. */
    private static final String STALE_BACKUP = """
            seed 1
            brokers 3 min.insync.replicas 1 session 1s lag 400ms
            client 100 acks all idempotence on partition 0 rate 30
            length 9s
            at 10ms transfer 3
            at 600ms zk-backup
            at 601ms crash 3 down 2500ms
            at 2s transfer 1
            at 2300ms transfer 2
            """;

    /** Broker 3, which cannot tell, starts long before the others. */
    private static final String UNAWARE_FIRST = """
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 1 down 4s
            at 3003ms crash 2 down 4s
            """;

    @ParameterizedTest
    @ValueSource(strings = {"announced", "unannounced", "running"})
    void shouldLoseNothing(String way) {
        Trace trace = Trace.recording();

        RunResult result = run(STALE_BACKUP + "at 3s zk-restore " + way + " down 100ms", SafetyRules.ALL, trace);

        assertThat(result.violated()).as("%s", result).isEmpty();
        assertThat(result.counts().excused()).isZero();
        assertThat(trace.lines()).anyMatch(line -> line.contains("ZOOKEEPER_RESTORED"));
    }

    @Test
    void shouldKeepWhatAnUnawareBrokerAcknowledgedBeforeTheOthersReturned() {
        Trace trace = Trace.recording();

        RunResult result = run(STALE_BACKUP + UNAWARE_FIRST, SafetyRules.ALL, trace);

        assertThat(result.violated()).as("%s", result).isEmpty();
        assertThat(trace.lines().stream()
                        .dropWhile(line -> !line.contains("restore ZooKeeper"))
                        .takeWhile(line -> !line.contains("ZOOKEEPER_RESTORED")))
                .anyMatch(line -> line.contains("broker 3 acknowledges"));
        assertThat(trace.lines()).anyMatch(line -> line.contains("after the restore, broker 3 leads"));
    }

    @Test
    void shouldFindTheFaultWhenTheRuleIsWaived() {
        SafetyRules waived = SafetyRules.without(SafetyRule.RESTORE_IS_NOTICED);

        assertThat(run(STALE_BACKUP + UNAWARE_FIRST, waived, Trace.OFF).violated())
                .isPresent();
        assertThat(run(STALE_BACKUP + "at 3s zk-restore announced down 100ms", waived, Trace.OFF)
                        .violated())
                .isPresent();
    }

    // I23: the table of mechanisms in docs/recovery.md
    @ParameterizedTest
    @CsvSource({
        "STALE_LEADER_WRITES, MARK_IS_STORED, RestoreNoticed",
        "STALE_LEADER_WRITES, COLD_START_RAISES_EPOCHS, OneLeader",
        "STALE_LEADER_IDLES, INHERITED_COMMIT_YIELDS, InSyncHolds",
        "STALE_COORDINATOR, MIN_ISR_OF_THE_STATE, InSyncHolds",
        "STALE_COORDINATOR, APPEND_NEEDS_MIN_ISR, InSyncHolds",
        "STALE_LEADER_STARTS_LAST, ANNOUNCEMENT_FENCES, LeaderHolds",
        "OLDER_RETENTION, RESTORE_PAUSES_CLEANUP, RestoreNoticed",
        "ONLY_LOGS_KNOW, COLD_START_ASKS_LOGS, RestoreNoticed",
        "DISKS_LOST, RESTORED_EPOCHS_FOLLOW_CLOCK, OneLeader",
        "AHEAD_OF_CLOCK, ROLE_BELOW_CEILING, OneLeader",
        "IDS_IN_NO_MARK, PRODUCER_IDS_FOLLOW_CLOCK, ProducerIdsOnce",
        "CONTROLLERS_IN_NO_MARK, RESTORE_LEAVES_GAP, RestoreNoticed",
        "TWICE, ANNOUNCED_EPOCH_IS_STORED, RestoreNoticed",
        "ADOPTION, ADOPTION_LEAVES_GAP, OneLeader",
        "INHERITED_COMMIT, INHERITED_COMMIT_IS_RECORDED, InSyncHolds",
        "MIRROR_SKIPS, RESTART_IS_RECORDED, InSyncHolds"
    })
    void shouldNeedEachMechanism(RestoreSequence sequence, SafetyRule rule, String invariant) {
        long seed = LongStream.rangeClosed(1, 30)
                .filter(each -> new SimRun(sequence.plan(each, SafetyRules.without(rule)), Trace.OFF)
                        .run()
                        .violated()
                        .equals(Optional.of(invariant)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no seed up to 30 finds the fault"));

        RunResult kept = new SimRun(sequence.plan(seed, SafetyRules.ALL), Trace.OFF).run();

        assertThat(kept).as("seed %d", seed).isInstanceOf(RunResult.Clean.class);
        assertThat(kept.counts().judged().excuses().keySet())
                .as("seed %d", seed)
                .containsExactlyElementsOf(
                        switch (sequence) {
                            case STALE_LEADER_WRITES, STALE_LEADER_IDLES, STALE_COORDINATOR ->
                                List.of(Excuse.UNDETECTED_RESTORE);
                            case AHEAD_OF_CLOCK -> List.of(Excuse.STOPPED_MIRROR);
                            case MIRROR_SKIPS -> List.of(Excuse.TRIMMED_AT_SOURCE, Excuse.STOPPED_MIRROR);
                            default -> List.<Excuse>of();
                        });
    }

    @ParameterizedTest
    @CsvSource({
        "STALE_LEADER_IS_AHEAD, AHEAD_EPOCHS_FOLLOW_CLOCK",
        "STALE_LEADER_GOES_AHEAD, RAISED_EPOCHS_FOLLOW_CLOCK"
    })
    void shouldRepeatNoEpochAheadOfTheClockWhileTheRestoreIsUndetected(RestoreSequence sequence, SafetyRule rule) {
        RunResult waived = new SimRun(sequence.plan(1, SafetyRules.without(rule)), Trace.OFF).run();
        RunResult kept = new SimRun(sequence.plan(1, SafetyRules.ALL), Trace.OFF).run();

        assertThat(waived.violated()).contains("OneLeader");
        assertThat(kept).isInstanceOf(RunResult.Clean.class);
        assertThat(kept.counts().judged().excuses()).doesNotContainKey(Excuse.REPEATED_EPOCHS);
    }

    private static RunResult run(String text, SafetyRules rules, Trace trace) {
        PlanText.Parsed parsed = PlanText.parse(text);
        assertThat(parsed).isInstanceOf(PlanText.Parsed.Plan.class);
        SimPlan plan = ((PlanText.Parsed.Plan) parsed).plan();
        return new SimRun(
                        new SimPlan(plan.seed(), plan.shape(), rules, plan.faults(), plan.clients(), plan.lengthMs()),
                        trace)
                .run();
    }
}
