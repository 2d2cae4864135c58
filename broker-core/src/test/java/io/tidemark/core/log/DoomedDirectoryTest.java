package io.tidemark.core.log;

import static io.tidemark.core.log.LogRig.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.FileOperation;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.core.io.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the space of a deleted log is freed. */
final class DoomedDirectoryTest {
    private static final long MEBIBYTE = 1 << 20;
    private static final Duration DELAY = Duration.ofSeconds(60);
    private static final Duration STEP = Duration.ofMillis(6);
    private static final LogConfig CONFIG =
            LogRig.CONFIG.withSegmentBytes(6 << 20).withDeleteDelay(DELAY);
    private static final String FIRST = "00000000000000000000.log";

    private final SimDisk disk = new SimDisk();
    private final FaultPlan plan = new FaultPlan();
    private Runnable inSlowCall = () -> {};
    private LogRig rig = new LogRig(CONFIG, disk, new FaultFiles(disk, plan, delay -> inSlowCall.run()));

    /** Two full segments. */
    private SegmentedLog filled() {
        SegmentedLog log = rig.leader();
        for (int i = 0; i < 24; i++) {
            append(log, 0, Batches.ofSize(1 << 19));
        }
        log.committedBound(log.force().offset());
        rig.scheduler.runDue();
        return log;
    }

    private List<Path> doomed() throws IOException {
        return disk.list(LogRig.DIRECTORY).stream()
                .filter(PartitionDirectoryName::isBeingDeleted)
                .map(LogRig.DIRECTORY::resolve)
                .toList();
    }

    private long leftMebibytes() {
        try {
            long bytes = 0;
            for (Path directory : doomed()) {
                for (String name : disk.list(directory)) {
                    bytes += name.endsWith(".log") ? disk.size(directory.resolve(name)) : 0;
                }
            }
            return bytes / MEBIBYTE;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertFreedInSteps() throws IOException {
        List<Long> left = new ArrayList<>();
        for (int step = 0; step < 6; step++) {
            left.add(leftMebibytes());
            rig.scheduler.advance(STEP);
        }
        assertThat(left).containsExactly(10L, 8L, 6L, 4L, 2L, 0L);
        assertThat(doomed()).isEmpty();
        assertThat(rig.failures).isEmpty();
    }

    @Test
    void shouldFreeADeletedLogInSteps() throws IOException {
        filled();

        rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
        rig.scheduler.advance(DELAY);

        assertThat(rig.directories.deletingBytes(LogRig.DIRECTORY) / (double) MEBIBYTE)
                .isBetween(9.9, 10.0);
        assertFreedInSteps();
        assertThat(rig.directories.deletingBytes(LogRig.DIRECTORY)).isZero();
    }

    @Test
    void shouldFreeARemovedStrayInSteps() throws IOException {
        filled();
        rig.directories.supersede(LogRig.PARTITION);

        rig.directories.deleteSetAside((id, path) -> true);
        rig.scheduler.advance(DELAY);

        assertFreedInSteps();
    }

    @Test
    void shouldFreeInStepsWhatAnEarlierProcessHasLeft() throws IOException {
        filled();
        rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);

        rig.crash();
        rig.scheduler.runDue();

        assertFreedInSteps();
    }

    @Test
    void shouldFreeOtherSegmentsWhileOneIsBeingRead() throws IOException {
        // given: the log goes between the look-up and the bytes
        SegmentedLog log = filled();
        List<Long> leftDuringRead = new ArrayList<>();
        plan.add(FaultRule.failing(FileOperation.READ, "*00.log").times(1).slowing(STEP));
        inSlowCall = () -> {
            rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
            rig.scheduler.advance(DELAY.plusSeconds(10));
            leftDuringRead.add(leftMebibytes());
        };

        // when
        ReadResult.Data data = LogRig.read(log, 11, 1 << 19);
        rig.scheduler.advance(Duration.ofSeconds(2));

        // then
        assertThat(Batches.outline(data.batches())).containsExactly("11-11@0");
        assertThat(leftDuringRead).containsExactly(6L);
        assertThat(doomed()).isEmpty();
    }

    @Test
    void shouldNotTruncateASegmentThatABackupLinksTo() throws IOException {
        // given
        rig.directories.closeCleanly();
        rig = new LogRig(CONFIG, disk, new ForwardingFiles(disk) {
            @Override
            public boolean hasOtherName(Path file) {
                return true;
            }
        });
        filled();

        try (FileHandle backup = disk.openForRead(rig.partitionDirectory().resolve(FIRST))) {
            // when
            rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
            rig.scheduler.advance(DELAY.plusSeconds(1));

            // then
            assertThat(doomed()).isEmpty();
            assertThat(backup.size()).isEqualTo(6 * MEBIBYTE);
        }
    }

    @Test
    void shouldUnlinkWhatCannotBeTruncated() throws IOException {
        filled();
        plan.add(FaultRule.failing(FileOperation.TRUNCATE, "*.log"));

        rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
        rig.scheduler.advance(DELAY.plusSeconds(1));

        assertThat(doomed()).isEmpty();
        assertThat(rig.failures).isEmpty();
    }

    @Test
    void shouldFreeAllAtOnceWhileSpaceIsShort() throws IOException {
        filled();
        rig.directories.placeBy(directory -> 1);

        rig.directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
        rig.scheduler.advance(DELAY);

        assertThat(doomed()).isEmpty();
    }
}
