package io.tidemark.core.log;

import static io.tidemark.core.log.TxnBatches.TIME_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.AppendResult.Appended;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.model.ErrorCode;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A power loss takes a transactional producer's last batches, and the log start has passed them, so nobody fetches them again. */
final class TransactionsAfterGapTest {
    private static final long PRODUCER = 7;

    private final LogRig rig = new LogRig();
    private SegmentedLog log = rig.leader();

    // Fails if: ProducerStates.onGap keeps open transactions.
    @Test
    void shouldNotWaitForALostMarker() throws Exception {
        write(0, 0, 1);
        lose(() -> commit(0, 1));

        CleanerRig.write(log, "k=v");
        assertThat(TxnBatches.lastStableOffset(log, 3)).isEqualTo(3);
        restart();
        assertThat(TxnBatches.lastStableOffset(log, 3)).isEqualTo(3);
    }

    @Test
    void shouldLetTheProducerGoOnBehindALostBatch() throws Exception {
        write(0, 0, 1);
        commit(0, 1);
        lose(() -> write(0, 1, 2));

        write(0, 2, 2);

        assertRefused(append(0, 4, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetTheProducerGoOnInAnEpochThatBeganInTheGap(boolean markerComesFirst) throws Exception {
        write(0, 0, 1);
        lose(() -> {
            commit(1, 1);
            write(1, 0, 2);
        });
        rig.directories.closeCleanly();
        rig.start();
        log = rig.leader();

        if (markerComesFirst) {
            commit(1, 2);
        }
        write(1, 1, 3);
    }

    @Test
    void shouldExpectSequenceZeroAgainOnceAMarkerHasShownTheEpoch() throws Exception {
        write(0, 0, 1);
        lose(() -> write(0, 1, 1));

        commit(1, 1);

        assertRefused(append(2, 1, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void shouldKeepAnEarlierEpochAndAnEndedTransactionFenced() throws Exception {
        write(0, 0, 1);
        commit(1, 1);
        lose(() -> write(1, 0, 2));

        assertRefused(append(0, 1, 2), ErrorCode.INVALID_PRODUCER_EPOCH);
        assertRefused(append(1, 1, 1), ErrorCode.INVALID_TXN_STATE);
    }

    private void lose(Runnable appends) throws IOException {
        long forcedBytes = log.force().position();
        appends.run();
        log.committedBound(log.end().offset());
        log.advanceStartOffset(log.end().offset());
        log.recordStartOffset();
        try (FileHandle file = rig.io.openForAppend(new SegmentFiles(rig.partitionDirectory(), 0).log())) {
            file.truncate(forcedBytes);
        }
        restart();
    }

    private void restart() {
        rig.crash();
        log = rig.leader();
    }

    private AppendResult append(int epoch, int sequence, long number) {
        return log.transactions()
                .append(TxnBatches.data(PRODUCER, epoch, sequence, "k=v"), 0, UnknownProducers.ANY_SEQUENCE, number);
    }

    private void write(int epoch, int sequence, long number) {
        assertThat(append(epoch, sequence, number)).isInstanceOf(Appended.class);
    }

    private void commit(int epoch, long number) {
        assertThat(log.transactions().appendMarker(TxnBatches.marker(PRODUCER, epoch, true, number), TIME_MS, 0))
                .isInstanceOf(Appended.class);
    }

    private static void assertRefused(AppendResult result, ErrorCode error) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        AppendResult.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }
}
