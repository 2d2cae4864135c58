package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every single damage of the dense part of a log whose broker is down: no wrong batch is served and none is skipped, the replica
 * reports it or proves nothing (I11), and a cut and a fetch make it whole.
 */
@ParameterizedClass
@CsvSource({
    "CLEAN,false",
    "KILLED_IDLE,false",
    "KILLED_BUSY,false",
    "CLEAN,true",
    "KILLED_IDLE,true",
    "KILLED_BUSY,true"
})
final class SingleDamageTest {
    private static final int EPOCH = 5;
    private static final int BATCH_BYTES = batch(0).remaining();
    private static final int SEGMENT_BYTES = 3 * BATCH_BYTES;

    private final Stop stop;
    private final List<Long> batches;
    private final List<Long> denseSegments;
    private final LogRig undamaged;

    enum Stop {
        CLEAN,
        /** Everything is forced and checkpointed. */
        KILLED_IDLE,
        /** The first segment is, and with it where the epoch began; only the record of log ends knows how far the log went. */
        KILLED_BUSY
    }

    private interface Damage {
        void to(LogRig rig, Path file) throws IOException;
    }

    SingleDamageTest(Stop stop, boolean isCompacted) {
        this.stop = stop;
        LongStream head = isCompacted ? LongStream.of(0, 8, 14) : LongStream.of(0, 2, 4);
        long next = isCompacted ? 20 : 6;
        this.batches = LongStream.concat(head, LongStream.range(0, 6).map(i -> next + 2 * i))
                .boxed()
                .toList();
        this.denseSegments = isCompacted ? List.of(next, next + 6) : List.of(0L, next, next + 6);
        this.undamaged = stopped();
    }

    @Test
    void shouldHealOneFlippedBitOfEachByte() throws IOException {
        for (int position = 0; position < SEGMENT_BYTES; position++) {
            int at = position;
            int bit = at % Byte.SIZE;
            inEachSegment("bit " + bit + " of byte " + at, (rig, file) -> rig.disk.corrupt(file, at, 1 << bit));
        }
    }

    // Fails if: LogRecovery.faultOf believes a gap above the bound
    @Test
    @Tag("slow")
    void shouldHealAFlippedBitOfAnyHeader() throws IOException {
        for (int position = 0; position < SEGMENT_BYTES; position++) {
            int at = position;
            // Under the CRC one bit stands for its byte.
            int bits = at % BATCH_BYTES < RecordBatch.ATTRIBUTES_AT ? Byte.SIZE : 1;
            for (int bit = 0; bit < bits; bit++) {
                int mask = 1 << bit;
                inEachSegment("bit " + bit + " of byte " + at, (rig, file) -> rig.disk.corrupt(file, at, mask));
            }
        }
    }

    // Fails if: LogLoader.accountForEnd leaves the stamp
    @Test
    void shouldHealATruncationAtAnyByte() throws IOException {
        for (int size = 0; size < SEGMENT_BYTES; size++) {
            int left = size;
            inEachSegment("a cut to " + left, (rig, file) -> truncate(rig, file, left));
        }
    }

    // Fails if: LogSegments.open believes a gap between two segments
    @Test
    void shouldHealADeletedSegment() throws IOException {
        inEachSegment("the deletion", (rig, file) -> rig.disk.delete(file));
    }

    // Fails if: LogTruncator.find does not examine the place
    @Test
    void shouldNotTruncateIntoTheFalseGapOfAWrongBaseOffset() throws IOException {
        LogRig rig = undamaged.copyOfStopped();
        rig.start();
        long base = denseSegments.get(0);
        rig.disk.corrupt(new SegmentFiles(rig.partitionDirectory(), base).log(), BATCH_BYTES + Long.BYTES - 2, 1);

        LogEnd end = rig.log().truncateTo(base + 3);

        assertThat(end.offset()).isEqualTo(base + 2);
        fetch(rig.log());
        assertThat(served(rig.log(), "the cut")).isEqualTo(batches.size());
    }

    // Fails if: PartitionMetadataFile takes a missing bound for 0
    @Test
    void shouldTakeALogWithoutABoundAsItIs() throws IOException {
        LogRig rig = undamaged.copyOfStopped();
        int twoLines = ("version: 0\ntopic_id: " + LogRig.TOPIC_ID + "\n").length();
        truncate(rig, rig.partitionDirectory().resolve(PartitionMetadataFile.FILE_NAME), twoLines);

        rig.start();

        assertThat(served(rig.log(), "no damage")).isEqualTo(batches.size());
        assertThat(stamp(rig).read().value()).isPresent();
        assertThat(new PartitionMetadataFile(rig.io, rig.partitionDirectory()).read())
                .contains(new PartitionMetadataFile.Content(
                        LogRig.TOPIC_ID, rig.log().end().offset()));
    }

    // Fails if: StartCheck passes over a segment
    @Test
    void shouldNoticeAFlippedBitOfAnyByteBeforeAnybodyReads() throws IOException {
        for (long base : denseSegments) {
            for (int at = 0; at < SEGMENT_BYTES; at++) {
                LogRig rig = undamaged.copyOfStopped();
                rig.disk.corrupt(new SegmentFiles(rig.partitionDirectory(), base).log(), at, 2);

                rig.start();

                assertThat(StartCheck.findsDamage(rig.directories.logs(), Long.MAX_VALUE)
                                || stamp(rig).read().value().isEmpty())
                        .as("byte %d of segment %d", at, base)
                        .isTrue();
            }
        }
    }

    // Fails if: StartCheck ignores its budget, or takes a sound log for damaged
    @Test
    void shouldCheckNoMoreThanItsBudgetAtAStart() throws IOException {
        LogRig rig = undamaged.copyOfStopped();
        rig.start();
        assertThat(StartCheck.findsDamage(rig.directories.logs(), Long.MAX_VALUE))
                .isFalse();
        rig.disk.corrupt(new SegmentFiles(rig.partitionDirectory(), batches.get(3)).log(), SEGMENT_BYTES - 1, 1);

        assertThat(StartCheck.findsDamage(rig.directories.logs(), SEGMENT_BYTES))
                .isFalse();
        assertThat(StartCheck.findsDamage(rig.directories.logs(), 2L * SEGMENT_BYTES))
                .isTrue();
    }

    private void inEachSegment(String name, Damage damage) throws IOException {
        for (long base : denseSegments) {
            String what = name + " of segment " + base;
            LogRig rig = undamaged.copyOfStopped();
            damage.to(rig, new SegmentFiles(rig.partitionDirectory(), base).log());

            rig.start();

            Log log = rig.log();
            served(log, what);
            assertThat(log.damage().isPresent() || stamp(rig).read().value().isEmpty())
                    .as("%s is noticed", what)
                    .isTrue();
            assertThat(log.end().offset()).as(what).isLessThanOrEqualTo(batches.get(batches.size() - 1) + 2);
            assertThat(log.end().lastEpoch()).as(what).isLessThanOrEqualTo(EPOCH);
            log.damage().ifPresent(found -> log.truncateTo(found.firstBadOffset()));
            fetch(log);
            assertThat(served(log, what)).as("batches after %s", what).isEqualTo(batches.size());
            assertThat(log.damage()).as(what).isEmpty();
        }
    }

    /** How many batches can be read; each is the one that was written. */
    private int served(Log log, String what) {
        int count = 0;
        for (long offset : batches) {
            if (offset < log.end().offset() && LogRig.ask(log, offset, 1) instanceof ReadResult.Data data) {
                assertThat(data.batches())
                        .as("offset %d after %s", offset, what)
                        .isEqualTo(batch(offset));
                count++;
            }
        }
        return count;
    }

    private LogRig stopped() {
        LogRig rig = new LogRig(LogRig.CONFIG.withSegmentBytes(SEGMENT_BYTES).withIndex(BATCH_BYTES + 1, 1_024));
        if (stop == Stop.KILLED_BUSY) {
            rig.bootId = Optional.of("boot");
            rig.crash();
            rig.log().becomeFollower(EPOCH);
            batches.subList(0, 4).forEach(offset -> LogRig.copy(rig.log(), EPOCH, batch(offset)));
            rig.scheduler.advance(LogRig.RECORDING_PERIOD);
        }
        fetch(rig.log());
        stamp(rig).write(new BrokerEpochStamp(7, "directory", Optional.of("boot"), FlushMode.ASYNC));
        if (stop == Stop.CLEAN) {
            rig.directories.closeCleanly();
        } else if (stop == Stop.KILLED_BUSY) {
            rig.disk.processCrash();
        } else {
            rig.log().force();
            rig.scheduler.advance(LogRig.RECORDING_PERIOD);
            rig.disk.processCrash();
        }
        return rig;
    }

    private void fetch(Log log) {
        log.becomeFollower(EPOCH);
        long end = log.end().offset();
        batches.stream().filter(offset -> offset >= end).forEach(offset -> LogRig.copy(log, EPOCH, batch(offset)));
    }

    private static ByteBuffer batch(long offset) {
        return Batches.at(offset, EPOCH, Batches.of("a", String.valueOf((char) ('A' + offset))));
    }

    private static BrokerEpochFile stamp(LogRig rig) {
        return new BrokerEpochFile(rig.io, LogRig.DIRECTORY);
    }

    private static void truncate(LogRig rig, Path file, int sizeBytes) throws IOException {
        try (FileHandle handle = rig.disk.openForAppend(file)) {
            handle.truncate(sizeBytes);
        }
    }
}
