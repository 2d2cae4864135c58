package io.tidemark.core.log;

import static io.tidemark.core.log.LogRig.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.FaultRule;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.FileOperation;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How the space of large segments is freed. */
final class PacedDeleterTest {
    private static final int MEBIBYTE = 1 << 20;
    private static final int BATCH_BYTES = MEBIBYTE / 2;
    private static final Duration DELAY = Duration.ofSeconds(60);
    private static final Duration REST = Duration.ofMillis(3);
    private static final LogConfig CONFIG =
            LogRig.CONFIG.withSegmentBytes(3 * MEBIBYTE).withDeleteDelay(DELAY);
    private static final String FIRST = "00000000000000000000.log.deleted";

    private final SimDisk disk = new SimDisk();
    private final FaultPlan plan = new FaultPlan();
    private Runnable inSlowCall = () -> {};
    private LogRig rig = new LogRig(CONFIG, disk, new FaultFiles(disk, plan, delay -> inSlowCall.run()));

    /** So many batches in segments that are full, and one in the active segment; all durable and committed. */
    private SegmentedLog filled(int batches) {
        SegmentedLog log = rig.leader();
        fill(log, batches);
        return log;
    }

    private void fill(Log log, int batches) {
        for (int i = 0; i <= batches; i++) {
            append(log, 0, Batches.ofSize(BATCH_BYTES));
        }
        log.committedBound(log.force().offset());
        rig.scheduler.runDue();
    }

    private void deleteSealed(Log log) {
        log.reconfigure(rig.config.with(rig.config.retention().withLimits(RetentionConfig.UNLIMITED, 1)));
        log.applyRetention(rig.scheduler.clock().wallMs());
    }

    private long deletedBytes() throws Exception {
        long bytes = 0;
        for (String name : rig.filesWith(".deleted")) {
            bytes += name.contains(".log.") ? disk.size(rig.partitionDirectory().resolve(name)) : 0;
        }
        return bytes;
    }

    // S49
    // Fails if: PacedDeleter.step unlinks a large file as it is, or does not rest
    @Test
    void shouldFreeAMebibyteAtATime() throws Exception {
        // given
        deleteSealed(filled(12));
        rig.scheduler.advance(DELAY.minus(REST));

        for (long left = 6; left >= 0; left--) {
            // when / then
            assertThat(deletedBytes()).isEqualTo(left * MEBIBYTE);
            rig.scheduler.advance(REST);
        }
        assertThat(rig.filesWith(".deleted")).isEmpty();
    }

    // S49
    // Fails if: PacedDeleter.step counts each small segment for nothing, or for a whole step
    @Test
    void shouldUnlinkAsManySmallSegmentsAtATimeAsMakeAStep() throws Exception {
        rig.config = CONFIG.withSegmentBytes(BATCH_BYTES);
        deleteSealed(filled(5));

        rig.scheduler.advance(DELAY);

        assertThat(rig.filesWith(".log.deleted")).hasSize(3);
    }

    // Fails if: each log has a PacedDeleter of its own, or PacedDeleter.take makes a step while another is due
    @Test
    void shouldFreeOneSegmentOfADirectoryAtATime() throws Exception {
        // given
        Log other = rig.directories.open(new TopicPartition("other", 0), new TopicId(3, 4), CONFIG);
        other.becomeLeader(0);
        fill(other, 6);
        SegmentedLog log = filled(6);
        deleteSealed(other);
        deleteSealed(log);

        // when / then
        rig.scheduler.advance(DELAY.plus(REST.multipliedBy(2)));
        assertThat(deletedBytes()).isEqualTo(3 * MEBIBYTE);
        rig.scheduler.advance(REST);
        assertThat(deletedBytes()).isEqualTo(2 * MEBIBYTE);
    }

    // Fails if: DoomedSegment takes whichever file comes first for the batches; an index may still be mapped
    @Test
    void shouldCutNoIndexOfASegmentWhoseBatchesAreMissing() throws Exception {
        // given
        SegmentedLog log = filled(6);
        disk.delete(rig.partitionDirectory().resolve("00000000000000000000.log"));
        deleteSealed(log);

        // when
        rig.scheduler.advance(DELAY);

        // then: at once, not in three steps
        assertThat(rig.filesWith(".deleted")).isEmpty();
    }

    // Fails if: the steps of PacedDeleter have one size, however much is to be freed
    @Test
    void shouldTakeLargerStepsWhenMuchGoes() {
        assertThat(PacedDeleter.stepBytes(8L << 30)).isEqualTo(MEBIBYTE);
        assertThat(PacedDeleter.stepBytes(800L << 30)).isEqualTo(100 * MEBIBYTE);
    }

    // S44
    // Fails if: PacedDeleter.take does not wait for readers, or OnDemand.letGo does not count them
    @Test
    void shouldFreeASegmentInStepsOnceItsReaderHasLeft() throws Exception {
        // given: the segment goes between the look-up and the bytes
        SegmentedLog log = filled(6);
        plan.add(FaultRule.failing(FileOperation.READ, "*0.log").times(1).slowing(REST));
        inSlowCall = () -> {
            deleteSealed(log);
            rig.scheduler.advance(DELAY.plusSeconds(1));
        };

        // when
        ReadResult.Data data = LogRig.read(log, 5);

        // then
        assertThat(Batches.outline(data.batches())).containsExactly("5-5@0");
        assertThat(log.startOffset()).isEqualTo(6);
        assertThat(deletedBytes()).isEqualTo(3 * MEBIBYTE);
        rig.scheduler.advance(Duration.ofSeconds(1));
        assertThat(deletedBytes()).isEqualTo(2 * MEBIBYTE);
        rig.scheduler.advance(REST.multipliedBy(2));
        assertThat(rig.filesWith(".deleted")).isEmpty();
    }

    // Fails if: DoomedSegment asks for the readers of all segments
    @Test
    void shouldFreeASegmentInStepsWhileAnotherIsBeingRead() throws Exception {
        // given
        SegmentedLog log = filled(12);
        plan.add(FaultRule.failing(FileOperation.READ, "*0.log").times(1).slowing(REST));
        inSlowCall = () -> {
            deleteSealed(log);
            rig.scheduler.advance(DELAY);
        };

        // when
        LogRig.read(log, 5);

        // then
        assertThat(deletedBytes()).isEqualTo(5 * MEBIBYTE);
    }

    // Fails if: SegmentRecopier.abandon unlinks a large copy whole
    @Test
    void shouldFreeTheCopyOfAnAbortedCleaningInSteps() throws Exception {
        // given
        CleanerRig cleaning = copyingALargeSegment();
        long copiedBytes = copiedBytes();

        // when
        cleaning.stop();
        rig.scheduler.runDue();

        // then
        assertThat(rig.filesWith(".cleaned")).isEmpty();
        assertThat(deletedBytes()).isEqualTo(copiedBytes - MEBIBYTE);
        rig.scheduler.advance(Duration.ofSeconds(1));
        assertThat(rig.filesWith(".deleted")).isEmpty();
        cleaning.requireHealthy();
    }

    // Fails if: LogCleaning.discardIfLarge ignores a failure, or throws it into the cleaner's stop
    @Test
    void shouldFenceTheLogIfACopyCannotBeRenamedForItsDeletion() throws Exception {
        // given
        CleanerRig cleaning = copyingALargeSegment();
        plan.add(FaultRule.failing(FileOperation.RENAME, "*.cleaned"));

        // when
        cleaning.stop();
        rig.scheduler.runDue();

        // then
        assertThat(rig.filesWith(".cleaned")).isEmpty();
        assertThat(rig.failures).singleElement().isInstanceOf(KafkaStorageException.class);
        assertThatThrownBy(() -> CleanerRig.write(rig.log(), "k=v")).isInstanceOf(KafkaStorageException.class);
    }

    // Fails if: OpenSwap.settle unlinks a large copy whole
    @Test
    void shouldFreeTheCopyOfARevokedSwapInSteps() throws Exception {
        // given: a truncation comes while the swap's new names are being fsynced
        CleanerRig cleaning = cleaningALargeSegment();
        plan.add(FaultRule.failing(FileOperation.FORCE_DIRECTORY, LogRig.PARTITION.toString())
                .slowing(REST));
        AtomicInteger truncations = new AtomicInteger();
        Path swap = rig.partitionDirectory().resolve("00000000000000000000.log.00000000000000000006.swap");
        inSlowCall = () -> {
            if (disk.exists(swap) && truncations.getAndIncrement() == 0) {
                rig.log().truncateTo(6);
            }
        };

        // when
        while (truncations.get() == 0) {
            assertThat(cleaning.step()).isTrue();
        }
        rig.scheduler.runDue();

        // then: the copy had five of the six batches
        assertThat(rig.filesWith(".swap")).isEmpty();
        assertThat(disk.size(Path.of(swap + ".deleted"))).isBetween((long) MEBIBYTE, 2L * MEBIBYTE);
        rig.scheduler.advance(Duration.ofSeconds(1));
        assertThat(rig.filesWith(".swap.deleted")).isEmpty();
        assertThat(CleanerRig.batches(rig.log())).hasSize(6);
        cleaning.requireHealthy();
    }

    /** A sealed segment of six batches, whose first is superseded. */
    private CleanerRig cleaningALargeSegment() {
        rig.config = CleanerRig.compacted(3 * MEBIBYTE);
        Log log = rig.leader();
        for (int i = 0; i <= 6; i++) {
            CleanerRig.write(log, "k" + Math.max(1, i) + "=" + "v".repeat(BATCH_BYTES - 1_000));
        }
        return new CleanerRig(rig);
    }

    private CleanerRig copyingALargeSegment() throws Exception {
        CleanerRig cleaning = cleaningALargeSegment();
        while (copiedBytes() < 2 * MEBIBYTE) {
            assertThat(cleaning.step()).isTrue();
        }
        return cleaning;
    }

    private long copiedBytes() throws Exception {
        long bytes = 0;
        for (String name : rig.filesWith(".cleaned")) {
            bytes += name.contains(".log.") ? disk.size(rig.partitionDirectory().resolve(name)) : 0;
        }
        return bytes;
    }

    // Fails if: DoomedSegment does not ask whether the file has another name
    @Test
    void shouldNotCutASegmentThatABackupLinksTo() throws Exception {
        // given
        rig.directories.closeCleanly();
        rig = new LogRig(CONFIG, disk, new ForwardingFiles(disk) {
            @Override
            public boolean hasOtherName(Path file) {
                return true;
            }
        });
        deleteSealed(filled(6));

        try (FileHandle backup = disk.openForRead(rig.partitionDirectory().resolve(FIRST))) {
            // when
            rig.scheduler.advance(DELAY.plusSeconds(1));

            // then
            assertThat(rig.filesWith(".deleted")).isEmpty();
            assertThat(backup.size()).isEqualTo(3 * MEBIBYTE);
        }
    }

    // Fails if: DoomedSegment opens the file by its name for each step
    @Test
    void shouldNotCutALaterSegmentOfTheSameName() throws IOException {
        // given
        deleteSealed(filled(6));
        rig.scheduler.advance(DELAY);
        Path later = rig.partitionDirectory().resolve("later.tmp");

        try (FileHandle reader = disk.openForAppend(later)) {
            reader.append(ByteBuffer.allocate(3 * MEBIBYTE));

            // when
            disk.rename(later, later.resolveSibling(FIRST));
            rig.scheduler.advance(Duration.ofSeconds(1));

            // then
            assertThat(reader.size()).isEqualTo(3 * MEBIBYTE);
        }
    }

    // S43, S45
    // Fails if: SegmentFiles renames a file onto one that waits for its unlink, which frees that under the log's lock
    @Test
    void shouldKeepEachOfSeveralSegmentsOfOneBaseForItsOwnDelay() throws Exception {
        // given
        SegmentedLog log = rig.leader();
        Duration apart = Duration.ofSeconds(10);

        // when: segments of 1, 2 and 3 batches go
        for (int batches = 1; batches <= 3; batches++) {
            log.becomeLeader(0);
            fill(log, batches - 1);
            log.truncateFullyAndStartAt(0);
            rig.scheduler.advance(apart);
        }

        // then
        assertThat(deletedBytes()).isEqualTo(6 * BATCH_BYTES);
        rig.scheduler.advance(DELAY.minus(apart.multipliedBy(3)).plusSeconds(1));
        assertThat(deletedBytes()).isEqualTo(5 * BATCH_BYTES);
        rig.scheduler.advance(apart);
        assertThat(deletedBytes()).isEqualTo(3 * BATCH_BYTES);
        rig.scheduler.advance(apart);
        assertThat(rig.filesWith(".deleted")).isEmpty();
    }

    // Fails if: DoomedSegment cuts a file before its new name is durable
    @Test
    void shouldNotBringASegmentBackCutShortAfterAPowerLoss() throws Exception {
        for (int seed = 0; seed < 20; seed++) {
            // given
            rig = new LogRig(CONFIG.withDeleteDelay(Duration.ZERO));
            deleteSealed(filled(6));
            rig.scheduler.runDue();

            // when
            rig.disk.powerLoss(new SeededRandomness(seed));

            // then
            assertThat(rig.filesWith(".log")).as("seed " + seed).containsExactly("00000000000000000006.log");
        }
    }

    // Fails if: DoomedSegment takes a failed force for a failed cut; the next force would not hear of it
    @Test
    void shouldFenceTheLogAndCutNothingIfTheDirectoryCannotBeForced() throws Exception {
        // given
        SegmentedLog log = filled(6);
        deleteSealed(log);
        rig.scheduler.advance(DELAY.minus(REST));
        plan.add(FaultRule.failing(FileOperation.FORCE_DIRECTORY, LogRig.PARTITION.toString()));

        try (FileHandle file = disk.openForRead(rig.partitionDirectory().resolve(FIRST))) {
            // when
            rig.scheduler.advance(Duration.ofSeconds(1));

            // then
            assertThat(file.size()).isEqualTo(3 * MEBIBYTE);
        }
        assertThat(rig.failures).hasAtLeastOneElementOfType(KafkaStorageException.class);
        assertThatThrownBy(() -> append(log, 0, Batches.ofSize(100))).isInstanceOf(KafkaStorageException.class);
    }

    // Fails if: DoomedSegment.cutTo lets a failure through, or PacedDeleter.step rests behind a whole file as behind
    // one
    // step
    @Test
    void shouldUnlinkAsItIsWhatCannotBeCutAndRestForAllOfIt() throws Exception {
        // given
        SegmentedLog log = filled(12);
        deleteSealed(log);
        plan.add(FaultRule.failing(FileOperation.TRUNCATE, "*.deleted"));

        // when / then
        rig.scheduler.advance(DELAY.plus(REST.multipliedBy(2)));
        assertThat(deletedBytes()).isEqualTo(3 * MEBIBYTE);
        rig.scheduler.advance(REST);
        assertThat(rig.filesWith(".deleted")).isEmpty();
        assertThat(rig.failures).isEmpty();
        assertThat(append(log, 0, Batches.ofSize(100)).end().offset()).isEqualTo(14);
    }

    // Fails if: PacedDeleter.step does not ask whether space is short
    @Test
    void shouldFreeWholeSegmentsOnceSpaceIsShort() throws Exception {
        // given
        AtomicInteger fullness = new AtomicInteger();
        rig.directories.placeBy(directory -> fullness.get());
        deleteSealed(filled(12));
        rig.scheduler.advance(DELAY);
        assertThat(deletedBytes()).isEqualTo(5 * MEBIBYTE);

        // when
        fullness.set(1);
        rig.scheduler.advance(REST);

        // then
        assertThat(rig.filesWith(".deleted")).isEmpty();
    }
}
