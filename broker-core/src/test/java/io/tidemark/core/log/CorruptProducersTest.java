package io.tidemark.core.log;

import static io.tidemark.core.log.LogRig.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FileBytes;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A log that rebuilds its producer states from a corrupt batch knows of the corruption without any read, and its repair corrects them. */
final class CorruptProducersTest {
    private static final long QUIET = 7;
    private static final long BUSY = 8;
    private static final int BATCH_BYTES = batch(QUIET, 0).remaining();
    private static final int BATCHES_PER_SEGMENT = 30;

    /** The quiet producer's only batch. */
    private static final int CORRUPT_OFFSET = 2;

    /** With so many index entries, neither a load nor a truncation comes near the corrupt batch for another reason. */
    private static final LogConfig CONFIG =
            LogRig.CONFIG.withSegmentBytes(BATCHES_PER_SEGMENT * BATCH_BYTES).withIndex(BATCH_BYTES, 1 << 20);

    private final LogRig rig = new LogRig(CONFIG);

    /** But for the leader epoch, which no producer state has. */
    static IntStream bytesOfABatch() {
        return IntStream.range(0, BATCH_BYTES)
                .filter(at -> at < RecordBatch.ENTRY_OVERHEAD_BYTES || at >= RecordBatch.MAGIC_AT);
    }

    // Fails if: LogTruncator does not scrub the suspects of the rebuild
    @ParameterizedTest
    @MethodSource("bytesOfABatch")
    void shouldFindItInATruncation(int at) throws IOException {
        SegmentedLog log = filled(BATCHES_PER_SEGMENT + 10);
        flip(at);

        log.truncateTo(BATCHES_PER_SEGMENT - 5);

        assertFoundAndRepaired(log);
    }

    // Fails if: LogLoader does not scrub the suspects of the rebuild
    @ParameterizedTest
    @MethodSource("bytesOfABatch")
    void shouldFindItInALoad(int at) throws Exception {
        filled(BATCHES_PER_SEGMENT + 10);
        rig.directories.closeCleanly();
        rig.deleteSnapshots();
        flip(at);

        rig.start();

        assertFoundAndRepaired(rig.log());
    }

    // Fails if: LogTruncator trusts all of the active segment
    @Test
    void shouldFindItInWhatTheActiveSegmentHeldAtTheStart() throws IOException {
        filled(BATCHES_PER_SEGMENT - 1);
        rig.restartCleanly();
        SegmentedLog log = rig.log();
        flip(BATCH_BYTES - 1);

        log.truncateTo(BATCHES_PER_SEGMENT - 10);

        assertFoundAndRepaired(log);
    }

    @Test
    void shouldFindNothingInASoundLog() {
        SegmentedLog log = filled(BATCHES_PER_SEGMENT + 10);

        log.truncateTo(BATCHES_PER_SEGMENT - 5);

        assertThat(log.damage()).isEmpty();
        assertThat(log.appendAsLeader(batch(QUIET, 0), 0)).isInstanceOf(AppendResult.Duplicate.class);
    }

    private SegmentedLog filled(int batches) {
        SegmentedLog log = rig.leader();
        int sequence = 0;
        for (int offset = 0; offset < batches; offset++) {
            append(log, 0, offset == CORRUPT_OFFSET ? batch(QUIET, 0) : batch(BUSY, sequence++));
        }
        return log;
    }

    private void flip(int at) throws IOException {
        FileBytes.flip(
                rig.disk,
                rig.partitionDirectory().resolve("00000000000000000000.log"),
                CORRUPT_OFFSET * BATCH_BYTES + at,
                1);
    }

    private static void assertFoundAndRepaired(SegmentedLog log) {
        assertThat(log.damage()).map(LogDamage::firstBadOffset).contains((long) CORRUPT_OFFSET);

        log.becomeFollower(1);
        log.truncateTo(CORRUPT_OFFSET);
        LogRig.copy(log, 1, Batches.at(CORRUPT_OFFSET, 0, batch(QUIET, 0)));
        log.becomeLeader(2);

        assertThat(log.damage()).isEmpty();
        assertThat(log.transactions().producers())
                .extracting(each -> each.producer().id())
                .containsExactlyInAnyOrder(QUIET, BUSY);
        assertThat(log.appendAsLeader(batch(QUIET, 0), 2))
                .isEqualTo(new AppendResult.Duplicate(CORRUPT_OFFSET, CORRUPT_OFFSET, log.end()));
        assertThat(log.appendAsLeader(batch(BUSY, CORRUPT_OFFSET), 2)).isInstanceOf(AppendResult.Appended.class);
    }

    private static ByteBuffer batch(long producerId, int sequence) {
        return Batches.of(new ProducerStamp(producerId, (short) 0, sequence), "v");
    }
}
