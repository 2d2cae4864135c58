package io.tidemark.core.log;

import static io.tidemark.core.log.LogRig.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.TieringConfig;
import io.tidemark.core.log.internal.ProducerHistory;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log knows of producers after it was loaded or cut. */
final class ProducersAfterLoadTest {
    private final LogRig rig = new LogRig(LogRig.CONFIG.withSegmentBytes(400).withIndex(1, 1 << 20));

    @Test
    void shouldKnowProducersAgainAfterEveryKindOfStop() throws Exception {
        // given: KAFKA-7692, also after a restart; three segments
        SegmentedLog log = rig.leader();
        for (int i = 0; i < 12; i++) {
            append(log, 0, Batches.of(new ProducerStamp(7, (short) 2, 2 * i), "a".repeat(30), "b"));
        }
        Runnable check = () -> {
            rig.log().becomeLeader(1);
            assertThat(rig.log().appendAsLeader(Batches.of(new ProducerStamp(7, (short) 2, 18), "c", "d"), 1))
                    .isEqualTo(new AppendResult.Duplicate(18, 19, rig.log().end()));
        };

        // when / then
        check.run();
        rig.restartCleanly();
        check.run();
        rig.crash();
        check.run();
        rig.directories.closeCleanly();
        rig.deleteSnapshots();
        rig.start();
        check.run();
    }

    /** KAFKA-7692 (bug 31), through a log. Fails if: a state is rebuilt with the first sequence plus the count, unwrapped. */
    @Test
    void shouldKnowAWrappedSequenceAgainAfterEveryKindOfStop() {
        // given: the batch ends at 2020 and wraps to sequence 9
        SegmentedLog log = rig.log();
        log.becomeFollower(0);
        LogRig.copy(log, 0, Batches.at(1_999, 0, wrapping(Integer.MAX_VALUE - 11, 1)));
        LogRig.copy(log, 0, Batches.at(2_000, 0, wrapping(Integer.MAX_VALUE - 10, 21)));
        Runnable check = () -> {
            rig.log().becomeLeader(1);
            assertThat(rig.log().appendAsLeader(wrapping(Integer.MAX_VALUE - 10, 21), 1))
                    .isEqualTo(
                            new AppendResult.Duplicate(2_000, 2_020, rig.log().end()));
            assertThat(rig.log().appendAsLeader(wrapping(11, 1), 1))
                    .isInstanceOfSatisfying(
                            AppendResult.Refused.class,
                            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
        };

        // when / then
        check.run();
        rig.restartCleanly();
        check.run();
        rig.crash();
        check.run();
        assertThat(append(rig.log(), 1, wrapping(10, 1)).firstOffset()).isEqualTo(2_021);
    }

    /** Fails if: the old log's epochs outlive a restart, so that the snapshot seems to be of another history. */
    @Test
    void shouldKnowTheProducersOfARestartPointAfterACrash() {
        append(rig.leader(), 0, Batches.of(new ProducerStamp(7, (short) 0, 0), "old"));
        rig.restartCleanly();
        ProducerStamp producer = new ProducerStamp(7, (short) 0, 1);
        ProducerHistory tiered = rig.log().tiering().producersFrom(ByteBuffer.allocate(0));
        tiered.apply(RecordBatch.at(Batches.at(9, 4, Batches.of(producer, "a")), 0));
        rig.log().tiering().restartAt(new RestartPoint(10, 4, tiered.encode(10, 4), List.of()));

        rig.crash();

        rig.log().becomeLeader(5);
        assertThat(rig.log().appendAsLeader(Batches.of(producer, "a"), 5))
                .isEqualTo(new AppendResult.Duplicate(9, 9, rig.log().end()));
    }

    private static ByteBuffer wrapping(int sequence, int count) {
        String[] values = new String[count];
        Arrays.fill(values, "v");
        return Batches.of(new ProducerStamp(7, (short) 0, sequence), values);
    }

    @Test
    void shouldKeepAsManySnapshotsAsAStartMayNeed() throws Exception {
        // given
        SegmentedLog log = rig.leader();
        for (int i = 0; i < 30; i++) {
            append(log, 0, Batches.ofSize(100));
        }
        assertThat(rig.filesWith(".snapshot")).hasSize(7);

        // when
        log.force();
        rig.scheduler.advance(LogRig.RECORDING_PERIOD);

        // then
        assertThat(rig.filesWith(".snapshot"))
                .containsExactly("00000000000000000024.snapshot", "00000000000000000028.snapshot");
    }

    /** A roll creates the segment before the snapshot, and a power loss can keep later batches without it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldKnowTheProducersOfDeletedSegmentsAlthoughACrashTookTheSnapshotOfTheRoll(int laterBatches)
            throws Exception {
        // given
        ProducerStamp producer = new ProducerStamp(7, (short) 0, 0);
        append(rig.leader(), 0, Batches.of(producer, "a"));
        append(rig.log(), 0, Batches.ofSize(390));
        rig.log().truncateTo(1);
        for (int i = 0; i < laterBatches; i++) {
            append(rig.log(), 0, Batches.ofSize(100));
        }
        assertThat(rig.filesWith(".log")).hasSize(2);
        rig.deleteSnapshots();
        rig.crash();

        // when
        append(rig.leader(), 0, Batches.ofSize(100));
        rig.log().committedBound(1);
        rig.log().advanceStartOffset(1);
        rig.log().applyRetention(0);
        assertThat(rig.filesWith(".log")).containsExactly("00000000000000000001.log");
        rig.losePower(new SeededRandomness(1));

        // then
        assertThat(rig.leader().appendAsLeader(Batches.of(producer, "a"), 0))
                .isEqualTo(new AppendResult.Duplicate(0, 0, rig.log().end()));
    }

    /** Fails if: the snapshot at the local start is pruned while a truncation can still remove all later ones. */
    @Test
    void shouldKnowTheProducersOfEvictedBatchesAfterATruncationAndACrash() throws Exception {
        // given: the producer's only batch is evicted, and several uncommitted segments follow
        LogRig tiered = new LogRig(
                LogRig.CONFIG.withSegmentBytes(400).with(new TieringConfig(true, -1, 0, false, Duration.ofMinutes(1))));
        SegmentedLog log = tiered.leader();
        append(log, 0, Batches.of(new ProducerStamp(7, (short) 0, 0), "a"));
        log.committedBound(1);
        log.tiering().evictBelow(1);
        log.applyRetention(0);
        assertThat(log.startOffset()).isEqualTo(1);
        for (int i = 0; i < 20; i++) {
            append(log, 0, Batches.ofSize(100));
        }
        tiered.restartCleanly();

        // when
        tiered.log().truncateTo(1);
        tiered.crash();

        // then
        tiered.log().becomeLeader(1);
        assertThat(tiered.log().appendAsLeader(Batches.of(new ProducerStamp(7, (short) 0, 0), "a"), 1))
                .isEqualTo(new AppendResult.Duplicate(0, 0, tiered.log().end()));
    }

    /** Fails if: snapshots of committed segments are pruned, also by a process that never learns the topic's settings. */
    @Test
    void shouldKnowTheProducersOfEvictedBatchesAfterACutOfCommittedSegments() throws Exception {
        // given: snapshots are pruned before and after the producer's only batch is evicted
        LogRig tiered = new LogRig(rig.config.with(new TieringConfig(true, -1, 0, false, Duration.ofMinutes(1))));
        SegmentedLog log = tiered.leader();
        append(log, 0, Batches.of(new ProducerStamp(7, (short) 0, 0), "a"));
        for (int i = 0; i < 30; i++) {
            append(log, 0, Batches.ofSize(100));
        }
        log.committedBound(31);
        log.force();
        tiered.scheduler.advance(LogRig.RECORDING_PERIOD);
        log.tiering().evictBelow(8);
        log.applyRetention(0);
        assertThat(log.startOffset()).isEqualTo(8);
        tiered.config = rig.config;
        tiered.restartCleanly();
        tiered.restartCleanly();

        // when
        tiered.log().truncateTo(9);
        tiered.crash();

        // then
        assertThat(tiered.filesWith(".snapshot")).containsExactly("00000000000000000008.snapshot");
        tiered.log().becomeLeader(1);
        assertThat(tiered.log().appendAsLeader(Batches.of(new ProducerStamp(7, (short) 0, 0), "a"), 1))
                .isEqualTo(new AppendResult.Duplicate(0, 0, tiered.log().end()));
    }

    /** Fails if: the sequence from before a lost batch is kept, so that the next batch is out of order. */
    @Test
    void shouldLetAProducerGoOnWhoseLastBatchWasLostBelowTheLogStart() {
        // given
        SegmentedLog log = rig.leader();
        append(log, 0, Batches.of(new ProducerStamp(7, (short) 0, 0), "a"));
        log.force();
        append(log, 0, Batches.of(new ProducerStamp(7, (short) 0, 1), "b"));
        log.committedBound(2);
        log.advanceStartOffset(2);
        log.recordStartOffset();

        // when
        rig.losePower(new SeededRandomness(1));

        // then
        SegmentedLog loaded = rig.log();
        loaded.becomeLeader(1);
        assertThat(loaded.appendAsLeader(Batches.of(new ProducerStamp(7, (short) 0, 0), "a"), 1))
                .isInstanceOfSatisfying(
                        AppendResult.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(ErrorCode.UNKNOWN_PRODUCER_ID));
        ByteBuffer next = Batches.of(new ProducerStamp(7, (short) 0, 2), "c");
        assertThat(loaded.appendAsLeader(next, 1, UnknownProducers.ANY_SEQUENCE))
                .isInstanceOf(AppendResult.Appended.class);
    }

    @Test
    void shouldRebuildProducersFromTheLogWhenATruncationGoesBehindTheirWindow() {
        // given
        SegmentedLog log = rig.leader();
        for (int i = 0; i < 12; i++) {
            append(log, 0, Batches.of(new ProducerStamp(7, (short) 0, i), "a".repeat(30)));
        }

        // when
        log.truncateTo(3);

        // then
        assertThat(log.appendAsLeader(Batches.of(new ProducerStamp(7, (short) 0, 2), "x"), 0))
                .isEqualTo(new AppendResult.Duplicate(2, 2, log.end()));
        assertThat(log.appendAsLeader(Batches.of(new ProducerStamp(7, (short) 0, 3), "x"), 0))
                .isInstanceOf(AppendResult.Appended.class);
    }

    // I18. Fails if: ProducerSnapshots.deleteAbove does not force the directory.
    @Test
    void shouldNotBelieveASnapshotOfBatchesThatWereCutOff() {
        for (long seed = 1; seed <= 20; seed++) {
            // given: the durable snapshot of a roll at offset 2, and then another batch in front of that offset
            LogRig cut = new LogRig(LogRig.CONFIG.withSegmentBytes(150));
            append(cut.leader(), 0, Batches.of("a"));
            append(cut.leader(), 0, Batches.of(new ProducerStamp(6, (short) 0, 0), "b"));
            append(cut.leader(), 0, Batches.of("rolled"));
            cut.log().force();
            cut.log().truncateTo(1);
            append(cut.leader(), 0, Batches.of(new ProducerStamp(7, (short) 0, 0), "c"));
            cut.log().force();

            // when
            cut.losePower(new SeededRandomness(seed));

            // then
            assertThat(cut.leader().appendAsLeader(Batches.of(new ProducerStamp(7, (short) 0, 0), "c"), 0))
                    .as("seed %d", seed)
                    .isEqualTo(new AppendResult.Duplicate(1, 1, cut.log().end()));
        }
    }
}
