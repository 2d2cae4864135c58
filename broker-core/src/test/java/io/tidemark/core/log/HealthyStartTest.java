package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.checkpoint.OffsetCheckpointFile;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.testkit.SeededRandomness;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Records about a log that lag behind it, or are gone, are no damage of the log and do not cost the incarnation. */
final class HealthyStartTest {
    private static final int END = 6;

    private final LogRig rig =
            new LogRig(LogRig.CONFIG.withSegmentBytes(2 * Batches.of("v").remaining()));
    private final BrokerEpochFile stamp = new BrokerEpochFile(rig.io, LogRig.DIRECTORY);

    @BeforeEach
    void threeRecordedSegments() {
        Log log = rig.leader();
        for (int i = 0; i < END; i++) {
            LogRig.append(log, 0, Batches.of("v"));
        }
        log.force();
        log.committedBound(END);
        log.becomeFollower(1);
        rig.scheduler.advance(LogRig.RECORDING_PERIOD);
        register();
    }

    // Fails if: LogHead.applyRetention removes segments before the start is recorded
    @Test
    void shouldNotMissWhatRetentionTookJustBeforeAPowerLoss() throws IOException {
        deleteBelow(4);
        rig.disk.forceDirectory(rig.partitionDirectory());

        rig.disk.powerLoss(new SeededRandomness(1));
        rig.start();

        assertHealthy(4, END);
    }

    // Fails if: the start is not recorded before LogRoller.restartBelow
    @Test
    void shouldNotMissWhatMadeWayForABatchThatBeginsBelowTheStart() {
        rig.log().advanceStartOffset(END);
        LogRig.copy(rig.log(), 1, Batches.at(END - 1, 1, Batches.of("a", "b")));

        rig.crash();

        assertHealthy(END, END + 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"RECOVERY_POINT", "LOG_START"})
    void shouldDoWithoutACheckpointAfterACleanStop(OffsetCheckpointFile.Kind kind) throws IOException {
        deleteBelow(4);
        rig.directories.closeCleanly();
        rig.disk.delete(LogRig.DIRECTORY.resolve(kind.fileName()));

        rig.start();

        assertHealthy(4, END);
    }

    // Fails if: LogTruncator.apply leaves the recorded recovery point
    @Test
    void shouldKeepWhatReplacedATruncatedEndThoughTheEpochFileLags() {
        rig.log().truncateTo(END - 1);
        LogRig.copy(rig.log(), 1, Batches.at(END - 1, 1, Batches.of("w")));

        rig.crash();

        assertHealthy(0, END);
    }

    @Test
    void shouldPayForAnEndInAGapOnlyAtTheFirstStart() {
        LogRig.copy(rig.log(), 1, Batches.at(END, 1, Batches.of("v")));
        LogRig.copy(rig.log(), 1, Batches.at(20, 1, Batches.of("v")));
        rig.log().truncateTo(15);
        rig.restartCleanly();
        assertThat(stamp.read().value()).as("the end fell").isEmpty();
        register();

        rig.restartCleanly();

        assertHealthy(0, END + 1);
    }

    private void register() {
        stamp.write(new BrokerEpochStamp(7, "directory", Optional.of("boot"), FlushMode.ASYNC));
    }

    private void deleteBelow(long offset) {
        rig.log().advanceStartOffset(offset);
        assertThat(rig.log().applyRetention(0).isNothing()).isFalse();
    }

    private void assertHealthy(long start, long end) {
        assertThat(rig.log().damage()).isEmpty();
        assertThat(rig.log().startOffset()).isEqualTo(start);
        assertThat(rig.log().end().offset()).isEqualTo(end);
        assertThat(stamp.read().value()).isPresent();
    }
}
