package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileOperation;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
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
    private static final LogConfig SHORT_LIVED =
            LogRig.CONFIG.with(LogRig.CONFIG.retention().withLimits(1, -1));
    private static final LogEnd EMPTIED = new LogEnd(1, 0, 4);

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
            LogRig logs = new LogRig(SHORT_LIVED);
            SegmentedLog log = withOneOldRecord(logs);
            log.applyRetention(2_000);
            assertThat(log.startOffset()).isOne();

            // when
            if (stopsCleanly) {
                logs.directories.closeCleanly();
            }
            logs.losePower(new SeededRandomness(seed));

            // then
            assertThat(logs.log().end()).as("seed %d", seed).isEqualTo(EMPTIED);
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

    // S72. Fails if: CleanerManager.reset (cleaned before), or CleaningPass.begin, does not record the start.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotCallCleanWhatAKillBringsBackBelowTheStart(boolean wasCleanedBefore) {
        // given: a value and its tombstone lie below a start that nobody has recorded
        LogRig logs = new LogRig(CleanerRig.compacted(SEGMENT_PER_BATCH));
        CleanerRig rig = new CleanerRig(logs);
        SegmentedLog log = logs.leader();
        CleanerRig.write(log, "first=1");
        CleanerRig.write(log, "gone=1");
        if (wasCleanedBefore) {
            rig.tick();
        }
        CleanerRig.write(log, "gone");
        CleanerRig.write(log, "a=1");
        log.advanceStartOffset(3);
        if (!wasCleanedBefore) {
            CleanerRig.write(log, "b=1");
        }
        rig.tick();
        assertThat(rig.checkpoint().orElseThrow()).isGreaterThanOrEqualTo(3);

        // when
        logs.crash();

        // then
        assertThat(logs.log().startOffset()).isEqualTo(3);
    }

    // I2, I3. Fails if: LogLoader.withTrueEpochs takes a history that begins above the start.
    @Test
    void shouldKnowTheEpochsOfRecordsThatAKillBringsBack() {
        // given: the epoch file has followed the start, which is not recorded yet
        LogRig logs = new LogRig(LogRig.CONFIG.withSegmentBytes(SEGMENT_PER_BATCH));
        for (int epoch : new int[] {1, 2, 3, 3}) {
            logs.log().becomeLeader(epoch);
            LogRig.append(logs.log(), epoch, Batches.of("a"));
        }
        logs.restartCleanly();
        logs.log().committedBound(4);
        logs.log().advanceStartOffset(3);
        logs.scheduler.advance(Duration.ofSeconds(1));

        // when
        logs.crash();

        // then
        assertThat(logs.log().startOffset()).isZero();
        assertThat(logs.log().epochs().entries())
                .containsExactly(new EpochStart(1, 0), new EpochStart(2, 1), new EpochStart(3, 2));
    }

    // I11. Fails if: LogTruncator.epochBefore does not ask the snapshot.
    @Test
    void shouldKnowTheLastEpochOfAnEmptiedLogAfterACutBackToIt() {
        // given
        SegmentedLog log = withOneOldRecord(new LogRig(SHORT_LIVED));
        log.applyRetention(2_000);
        log.becomeLeader(5);
        LogRig.append(log, 5, Batches.of("never committed"));

        // when / then
        assertThat(log.truncateTo(1).lastEpoch()).isEqualTo(4);
    }

    // I11. Fails if: LogRoller.roll leaves an empty segment without a snapshot.
    @Test
    void shouldKnowTheLastEpochOfALogThatIsEmptiedWithoutARoll() throws Exception {
        // given: an empty active segment that has lost its snapshot
        LogRig logs = new LogRig(SHORT_LIVED.withSegmentBytes(SEGMENT_PER_BATCH));
        LogRig.append(withOneOldRecord(logs), 4, Batches.of("rolled"));
        logs.log().truncateTo(1);
        logs.deleteSnapshots();
        logs.crash();
        logs.log().committedBound(1);

        // when
        logs.log().applyRetention(2_000);
        logs.crash();

        // then
        assertThat(logs.log().end()).isEqualTo(EMPTIED);
    }

    // I11. Fails if: LogLoader.isBelowStart does not spare the only segment that knows the epoch.
    @Test
    void shouldKnowTheLastEpochOfATrimmedLogThatLosesPowerInItsRoll() {
        for (long seed = 1; seed <= POWER_LOSSES; seed++) {
            // given
            FaultPlan plan = new FaultPlan();
            SimDisk disk = new SimDisk();
            LogRig logs = new LogRig(SHORT_LIVED, disk, new FaultFiles(disk, plan, delay -> {}));
            SegmentedLog log = withOneOldRecord(logs);
            log.advanceStartOffset(1);
            log.recordStartOffset();
            plan.add(FaultRule.failing(FileOperation.FORCE, "*.snapshot").times(1));
            assertThatThrownBy(() -> log.applyRetention(2_000)).isInstanceOf(KafkaStorageException.class);

            // when
            logs.losePower(new SeededRandomness(seed));

            // then
            assertThat(logs.log().end().offset()).as("seed %d", seed).isOne();
            assertThat(logs.log().end().lastEpoch()).as("seed %d", seed).isEqualTo(4);
        }
    }

    /** Forced and committed, of epoch 4. */
    private static SegmentedLog withOneOldRecord(LogRig logs) {
        SegmentedLog log = logs.log();
        log.becomeLeader(4);
        LogRig.append(log, 4, Batches.timed(1_000));
        log.committedBound(log.force().offset());
        return log;
    }
}
