package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileOperation;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.cleaner.CleanableLog;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.SeededRandomness;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cleaner and retention have taken away was safe to take, also when a crash comes on top. */
final class AfterTwoMishapsTest {
    private static final int SEGMENT_PER_BATCH = 70;
    private static final int POWER_LOSSES = 50;

    // S72. Fails if: LogDirectory.afterLoad leaves the cleaner's checkpoint where it is.
    @Test
    void shouldCleanAgainWhatFollowsTheCutOfARecovery() throws IOException {
        // given: clean up to 5, then cut to 1 by a recovery
        LogRig logs = new LogRig(CleanerRig.compacted(SEGMENT_PER_BATCH));
        CleanerRig rig = new CleanerRig(logs);
        for (int i = 0; i < 6; i++) {
            CleanerRig.write(logs.leader(), "key" + i + "=" + i);
        }
        rig.tick();
        assertThat(rig.checkpoint()).hasValue(5);
        logs.disk.corrupt(new SegmentFiles(logs.partitionDirectory(), 1).log(), 65, 1);
        logs.crash();
        SegmentedLog log = logs.leader();
        assertThat(log.end().offset()).isEqualTo(1);

        // when: the log is longer than before when the cleaner first looks, and a tombstone has had its time
        for (String entry : List.of("gone=1", "gone", "a=1", "a=2", "a=3", "a=4", "a=5")) {
            CleanerRig.write(log, entry);
        }
        rig.start();
        rig.tick();
        rig.clock().advance(logs.config.compaction().deleteRetention());
        rig.tick();
        rig.tick();

        // then
        assertThat(CleanerRig.replay(log)).isEqualTo(Map.of("key0", "0", "a", "5"));
    }

    // I18. Fails if: LogCleaning.tryBegin does not bound its snapshot by the forced end.
    @Test
    void shouldNotCleanByASegmentThatWasSealedWhileTheOthersWereForced() {
        // given: k=1 is sealed, k=2 is active
        FaultPlan plan = new FaultPlan();
        SimDisk disk = new SimDisk();
        List<Runnable> whileForcing = new ArrayList<>();
        LogRig logs = new LogRig(
                CleanerRig.compacted(SEGMENT_PER_BATCH),
                disk,
                new FaultFiles(disk, plan, delay -> whileForcing.forEach(Runnable::run)));
        SegmentedLog log = logs.leader();
        CleanerRig.write(log, "k=1");
        CleanerRig.write(log, "k=2");
        whileForcing.add(() -> CleanerRig.write(log, "other=1"));
        plan.add(FaultRule.failing(FileOperation.FORCE, "*.log").times(1).slowing(Duration.ofMillis(1)));

        // when
        CleanableLog.Snapshot begun = log.cleaning().begin().orElseThrow().snapshot();

        // then: k=2 is sealed and committed, but not forced
        assertThat(begun.segments()).hasSize(3);
        assertThat(begun.committedBound()).isEqualTo(1);
    }

    // I11: a recovery election compares last epochs first
    // Fails if: LogHead.applyRetention does not force (no stop), or a clean stop writes the snapshot anew.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKnowTheLastEpochOfAnEmptiedLogAfterAPowerLoss(boolean stopsCleanly) {
        for (long seed = 1; seed <= POWER_LOSSES; seed++) {
            // given
            LogRig logs =
                    new LogRig(LogRig.CONFIG.with(LogRig.CONFIG.retention().withLimits(1, -1)));
            SegmentedLog log = logs.log();
            log.becomeLeader(4);
            LogRig.append(log, 4, Batches.timed(1_000));
            log.committedBound(log.force().offset());
            log.applyRetention(2_000);
            assertThat(log.startOffset()).isOne();

            // when
            if (stopsCleanly) {
                logs.directories.closeCleanly();
            }
            logs.losePower(new SeededRandomness(seed));

            // then
            assertThat(logs.log().end()).as("seed %d", seed).isEqualTo(new LogEnd(1, 0, 4));
        }
    }

    // Scenario 22. Fails if: SegmentSwap.finish does not begin with a force.
    @Test
    void shouldLoseNothingByFinishingASwapThatWasNotDurable() throws Exception {
        for (long seed = 1; seed <= POWER_LOSSES; seed++) {
            // given: a swap ends between its first renames and their force, the second of the directory
            FaultPlan plan = new FaultPlan();
            SimDisk disk = new SimDisk();
            LogRig logs = new LogRig(CleanerRig.compacted(150), disk, new FaultFiles(disk, plan, delay -> {}));
            CleanerRig rig = new CleanerRig(logs);
            for (String entry : List.of("a=1", "b=1", "a=2", "c=1", "d=1")) {
                CleanerRig.write(logs.leader(), entry);
            }
            logs.log().force();
            plan.add(
                    FaultRule.failing(FileOperation.FORCE_DIRECTORY, "orders-0").after(1));
            rig.tick();
            assertThat(logs.filesWith(".swap")).isNotEmpty();

            // when: so does the start that finishes it, at its first force, and then the power fails
            assertThatThrownBy(logs::crash).isInstanceOf(KafkaStorageException.class);
            plan.clear();
            disk.powerLossOutOfOrder(new SeededRandomness(seed));
            logs.start();

            // then
            assertThat(CleanerRig.replay(logs.log()))
                    .as("seed %d", seed)
                    .isEqualTo(Map.of("a", "2", "b", "1", "c", "1", "d", "1"));
        }
    }
}
