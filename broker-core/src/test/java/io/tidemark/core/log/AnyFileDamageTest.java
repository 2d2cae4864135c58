package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every flipped bit and every cut of the files beside the segments, and of the epochs in batch headers, while the broker is down:
 * either the log answers exactly as before, or its broker proves nothing (I11).
 */
@ParameterizedClass
@EnumSource(AnyFileDamageTest.Stop.class)
final class AnyFileDamageTest {
    private static final int BATCHES = 15;
    private static final int SEGMENT_BATCHES = 5;
    private static final int BATCH_BYTES = batch(0).remaining();
    private static final int EPOCH_AT = RecordBatch.ENTRY_OVERHEAD_BYTES;
    private static final int LAST_EPOCH = epochAt(BATCHES - 1);

    private final Stop stop;
    private final LogRig undamaged;
    private final List<String> rightAnswers;

    enum Stop {
        /** And the machine boots again, so that the record of log ends is no witness. */
        CLEAN,
        KILLED
    }

    private interface Damage {
        void to(LogRig rig, Path file) throws IOException;
    }

    AnyFileDamageTest(Stop stop) {
        this.stop = stop;
        this.undamaged = stopped();
        LogRig rig = stopped();
        rig.start();
        this.rightAnswers = answers(rig.log());
    }

    // Fails if: LogRig.copyOfStopped loses a file, so that every damage would pass as noticed
    @Test
    void shouldProveItsLogWithoutDamage() throws IOException {
        LogRig rig = undamaged.copyOfStopped();

        rig.start();

        assertThat(StartCheck.findsDamage(rig.directories.logs(), Long.MAX_VALUE))
                .isFalse();
        assertThat(stamp(rig).read().value()).isPresent();
        assertThat(answers(rig.log())).isEqualTo(rightAnswers);
    }

    /** The short form of the next four. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                SegmentFiles.INDEX_SUFFIX,
                SegmentFiles.TIME_INDEX_SUFFIX,
                LeaderEpochCheckpoint.FILE_NAME,
                PartitionMetadataFile.FILE_NAME
            })
    void shouldNotBeMisledByEverySeventhBitOrAnyCut(String suffix) throws Exception {
        damageEachFile(suffix, 7);
    }

    // Fails if: SegmentReader.read takes an entry that points behind the file for the end of the segment
    @Test
    @Tag("slow")
    void shouldNotBeMisledByAnOffsetIndex() throws Exception {
        damageEachFile(SegmentFiles.INDEX_SUFFIX);
    }

    // Fails if: StoredIndexCheck.isRight does not look at the last batches
    @Test
    @Tag("slow")
    void shouldNotBeMisledByATimeIndex() throws Exception {
        damageEachFile(SegmentFiles.TIME_INDEX_SUFFIX);
    }

    // Fails if: LeaderEpochCheckpoint.parse does not compare the checksum
    @Test
    @Tag("slow")
    void shouldNotBeMisledByTheEpochFile() throws Exception {
        damageEachFile(LeaderEpochCheckpoint.FILE_NAME);
    }

    // Fails if: PartitionDirectories.sortPartition leaves the stamp
    @Test
    @Tag("slow")
    void shouldNotBeMisledByThePartitionsMetadata() throws Exception {
        damageEachFile(PartitionMetadataFile.FILE_NAME);
    }

    // Fails if: SegmentExaminer.fault believes an epoch that a neighbour shares
    @Test
    void shouldNotBeMisledByTheEpochOfABatch() throws Exception {
        for (String name : undamaged.filesWith(SegmentFiles.LOG_SUFFIX)) {
            flipBits(name, 1, at -> at % BATCH_BYTES >= EPOCH_AT && at % BATCH_BYTES < EPOCH_AT + Integer.BYTES);
        }
    }

    private void damageEachFile(String suffix) throws Exception {
        damageEachFile(suffix, 1);
    }

    private void damageEachFile(String suffix, int bitStride) throws Exception {
        List<String> names = undamaged.filesWith(suffix);
        assertThat(names).isNotEmpty();
        for (String name : names) {
            flipBits(name, bitStride, at -> true);
            for (long size = sizeOf(name) - 1; size >= 0; size--) {
                long left = size;
                check("a cut to " + left, name, (rig, file) -> {
                    try (FileHandle handle = rig.disk.openForAppend(file)) {
                        handle.truncate(left);
                    }
                });
            }
        }
    }

    private void flipBits(String name, int stride, IntPredicate bytes) throws IOException {
        for (int bit = (int) sizeOf(name) * Byte.SIZE - 1; bit >= 0; bit -= stride) {
            int at = bit / Byte.SIZE;
            int mask = 1 << (bit % Byte.SIZE);
            if (bytes.test(at)) {
                check("mask " + mask + " of byte " + at, name, (rig, file) -> rig.disk.corrupt(file, at, mask));
            }
        }
    }

    private long sizeOf(String name) throws IOException {
        return undamaged.disk.size(undamaged.partitionDirectory().resolve(name));
    }

    private void check(String how, String name, Damage damage) throws IOException {
        String what = how + " of " + name;
        LogRig rig = undamaged.copyOfStopped();
        damage.to(rig, rig.partitionDirectory().resolve(name));

        rig.start();

        boolean provesNothing = StartCheck.findsDamage(rig.directories.logs(), Long.MAX_VALUE)
                || stamp(rig).read().value().isEmpty();
        SegmentedLog log = rig.log();
        if (!provesNothing) {
            assertThat(answers(log)).as("after %s", what).isEqualTo(rightAnswers);
        }
        log.damage().ifPresent(found -> log.truncateTo(found.firstBadOffset()));
        // A cut inside a segment makes that one's indexes active again, and other entries their last.
        for (long offset : List.of(14L, 8L, 4L)) {
            log.truncateTo(offset);
            fetch(log);
            assertThat(answers(log))
                    .as("after %s and a fetch from %d", what, offset)
                    .isEqualTo(rightAnswers);
        }
    }

    private static List<String> answers(SegmentedLog log) {
        List<String> answers = new ArrayList<>();
        answers.add(log.end() + " " + log.epochs().entries());
        for (Segment segment : log.cleaning().snapshot().orElseThrow().segments()) {
            answers.add("largest timestamp " + segment.largestTimestampMs());
        }
        for (int offset = 0; offset < BATCHES; offset++) {
            boolean isRead = LogRig.ask(log, offset, 1) instanceof ReadResult.Data data
                    && data.batches().equals(batch(offset));
            answers.add(offset + (isRead ? " is read at " : " is NOT read at ") + log.positionOf(offset));
            answers.add("by time " + log.search(new TimeSearch(timestampMs(offset), BATCHES, () -> true)));
        }
        return answers;
    }

    private LogRig stopped() {
        LogRig rig = new LogRig(
                LogRig.CONFIG.withSegmentBytes(SEGMENT_BATCHES * BATCH_BYTES).withIndex(1, 1_024));
        rig.bootId = Optional.of("boot");
        rig.crash();
        fetch(rig.log());
        stamp(rig).write(new BrokerEpochStamp(7, "directory", rig.bootId, FlushMode.ASYNC));
        if (stop == Stop.CLEAN) {
            rig.directories.closeCleanly();
            rig.bootId = Optional.of("next boot");
        } else {
            rig.log().force();
            rig.scheduler.advance(LogRig.RECORDING_PERIOD);
            rig.disk.processCrash();
        }
        return rig;
    }

    private static void fetch(Log log) {
        log.becomeFollower(LAST_EPOCH);
        for (long offset = log.end().offset(); offset < BATCHES; offset++) {
            LogRig.copy(log, LAST_EPOCH, batch(offset));
        }
    }

    private static ByteBuffer batch(long offset) {
        ByteBuffer batch = CleanerRig.batch(Codec.NONE, ProducerStamp.NONE, timestampMs(offset), "k=v");
        return Batches.at(offset, epochAt(offset), batch);
    }

    /** Neighbours differ in one bit, and change inside every segment. */
    private static int epochAt(long offset) {
        return offset < 3 ? 4 : offset < 7 ? 5 : offset < 12 ? 7 : 15;
    }

    private static long timestampMs(long offset) {
        return 1_000 + 16 * offset;
    }

    private static BrokerEpochFile stamp(LogRig rig) {
        return new BrokerEpochFile(rig.io, LogRig.DIRECTORY);
    }
}
