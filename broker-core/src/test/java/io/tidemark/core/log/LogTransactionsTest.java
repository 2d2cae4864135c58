package io.tidemark.core.log;

import static io.tidemark.core.log.TxnBatches.TIME_MS;
import static io.tidemark.core.log.TxnBatches.data;
import static io.tidemark.core.log.TxnBatches.marker;
import static io.tidemark.model.TxnMarker.NO_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.AppendResult.Appended;
import io.tidemark.core.log.AppendResult.Duplicate;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.ProducerStamp;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log accepts of transactions, and where they hold back its last stable offset. */
final class LogTransactionsTest {
    private static final long A = 7;
    private static final long B = 8;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private LogRig rig = new LogRig();
    private SegmentedLog log = rig.leader();

    private AppendResult append(ByteBuffer batches, long number) {
        return log.transactions().append(batches, 0, UnknownProducers.NEW_ONLY, number);
    }

    private void write(long producerId, int epoch, int sequence, long number) {
        assertThat(append(data(producerId, epoch, sequence, "k=v"), number)).isInstanceOf(Appended.class);
    }

    private AppendResult end(long producerId, int epoch, boolean commit, long number) {
        return log.transactions().appendMarker(marker(producerId, epoch, commit, number), TIME_MS, 0);
    }

    private long stable(long highWatermark) {
        return TxnBatches.lastStableOffset(log, highWatermark);
    }

    private void restart(String how) throws Exception {
        if (how.equals("killed")) {
            rig.crash();
        } else {
            rig.directories.closeCleanly();
            if (how.equals("without snapshots")) {
                rig.deleteSnapshots();
            }
            rig.start();
        }
        log = rig.leader();
    }

    private void use(LogRig other) {
        rig = other;
        log = rig.leader();
    }

    private static void assertRefused(AppendResult result, ErrorCode error) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        AppendResult.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }

    @Test
    void shouldOpenATransactionOnlyWithANumberAboveTheLastMarker() {
        assertRefused(append(data(A, 0, 0, "k=v"), NO_NUMBER), ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(end(A, 0, false, 1)).isInstanceOf(Appended.class);
        assertRefused(append(data(A, 0, 0, "k=v"), 1), ErrorCode.INVALID_TXN_STATE);
        assertThat(log.transactions().isOpen(new ProducerIdAndEpoch(A, (short) 0)))
                .isFalse();

        write(A, 0, 0, 2);
        write(A, 0, 1, NO_NUMBER);

        assertThat(log.transactions().isOpen(new ProducerIdAndEpoch(A, (short) 0)))
                .isTrue();
        assertThat(log.transactions().isOpen(new ProducerIdAndEpoch(A, (short) 1)))
                .isFalse();
        assertThat(append(data(A, 0, 0, "k=v"), NO_NUMBER)).isEqualTo(new Duplicate(1, 1, log.end()));
        assertThat(log.transactions().aborted(0, 1)).isEmpty();
    }

    @Test
    void shouldIgnoreTheMarkerOfAnEarlierTransactionEvenIfItNeverSawIt() {
        write(A, 3, 0, 5);

        assertThat(end(A, 3, false, 4)).isEqualTo(new Duplicate(0, 0, log.end()));
        assertThat(end(A, 2, false, 9)).isInstanceOf(Duplicate.class);
        assertThat(end(A, 3, true, 5)).isInstanceOf(Appended.class);
        assertThat(end(A, 3, true, 5)).isEqualTo(new Duplicate(1, 1, log.end()));
    }

    @Test
    void shouldRefuseWhatDoesNotBelongToTheOpenTransaction() {
        write(A, 0, 0, 1);

        assertRefused(
                log.appendAsLeader(Batches.of(new ProducerStamp(A, (short) 0, 1), "v"), 0),
                ErrorCode.INVALID_TXN_STATE);
        assertRefused(append(data(A, 1, 0, "k=v"), 2), ErrorCode.INVALID_TXN_STATE);
        assertRefused(append(Batches.join(data(A, 0, 1, "k=v"), data(B, 0, 0, "k=v")), 1), ErrorCode.INVALID_RECORD);
        assertRefused(append(Batches.of(new ProducerStamp(B, (short) 0, 0), "v"), 1), ErrorCode.INVALID_RECORD);
        assertRefused(log.appendAsLeader(data(B, 0, 0, "k=v"), 0), ErrorCode.INVALID_RECORD);
        assertRefused(append(MarkerBatch.of(marker(A, 0, true, 1), TIME_MS), 1), ErrorCode.INVALID_RECORD);
        assertRefused(end(-1, 0, true, 1), ErrorCode.INVALID_RECORD);
        log.becomeFollower(1);
        assertRefused(end(A, 0, true, 1), ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(log.end().offset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleanly", "killed", "without snapshots"})
    void shouldKeepSequencesInAnEpochAndBeginThemAgainInAHigherOne(String how) throws Exception {
        write(A, 0, 0, 1);
        end(A, 0, true, 1);
        write(B, 0, 0, 1);
        end(B, 1, true, 1);

        restart(how);

        assertThat(log.transactions().producers())
                .containsExactly(
                        new ActiveProducer(new ProducerIdAndEpoch(A, (short) 0), 0, TIME_MS, 9, -1),
                        new ActiveProducer(new ProducerIdAndEpoch(B, (short) 1), -1, TIME_MS, 9, -1));
        assertRefused(append(data(A, 0, 1, "k=v"), 1), ErrorCode.INVALID_TXN_STATE);
        assertRefused(append(data(A, 0, 2, "k=v"), 2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertRefused(append(data(B, 0, 1, "k=v"), 2), ErrorCode.INVALID_PRODUCER_EPOCH);
        assertRefused(append(data(B, 1, 1, "k=v"), 2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        write(A, 0, 1, 2);
        write(B, 1, 0, 2);
    }

    @Test
    void shouldTreatAProducerThatIsKnownOnlyByAMarkerAsUnknown() {
        end(A, 4, true, 10);

        assertRefused(append(data(A, 4, 57, "k=v"), 11), ErrorCode.UNKNOWN_PRODUCER_ID);
        assertThat(log.transactions().append(data(A, 4, 57, "k=v"), 0, UnknownProducers.ANY_SEQUENCE, 11))
                .isInstanceOf(Appended.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleanly", "killed", "without snapshots"})
    void shouldHoldTheStableOffsetUntilTheMarkerIsBelowTheHighWatermark(String how) throws Exception {
        CleanerRig.write(log, "k=v");
        write(A, 0, 0, 1);
        write(B, 0, 0, 1);
        end(A, 0, false, 1);
        write(A, 0, 1, 2);
        end(B, 0, true, 1);

        restart(how);

        assertThat(List.of(stable(1), stable(3), stable(4), stable(5), stable(6)))
                .containsExactly(1L, 1L, 2L, 2L, 4L);
        assertThat(log.transactions().firstUnstable(4)).contains(new LogTransactions.Start(2, log.positionOf(2)));
        assertThat(log.transactions().firstUnstable(6)).contains(new LogTransactions.Start(4, log.positionOf(4)));
        assertThat(log.transactions().aborted(0, 4)).containsExactly(new AbortedTxn(A, 1, 3));
    }

    @Test
    void shouldNeverPassAnUncommittedMarkerHoweverManyThereAre() {
        int count = 3 * UnstableTransactions.MAX_ENDED;
        for (int i = 0; i < count; i++) {
            write(A, 0, i, i + 1);
            end(A, 0, true, i + 1);
        }

        for (int i = 0; i < count; i++) {
            boolean isRecent = count - i < UnstableTransactions.MAX_ENDED / 2;
            assertThat(stable(2 * i + 1)).isBetween(isRecent ? 2L * i : 0, 2L * i);
        }
        assertThat(stable(2L * count)).isEqualTo(2L * count);
    }

    @Test
    void shouldReopenATransactionWhoseMarkerIsTruncated() {
        write(A, 0, 0, 1);
        end(A, 1, false, 1);

        log.truncateTo(1);

        assertThat(stable(1)).isZero();
        assertThat(end(A, 1, true, 1)).isInstanceOf(Appended.class);
        assertThat(TxnBatches.readCommitted(log, 0, 2, 1_000)).containsOnlyKeys(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleanly", "killed"})
    void shouldKeepATransactionOpenWhoseFirstRecordsWereDeleted(String how) throws Exception {
        use(new LogRig(LogRig.CONFIG.withSegmentBytes(100)));
        write(A, 0, 0, 1);
        CleanerRig.write(log, "k=v");
        log.advanceStartOffset(1);
        assertThat(log.applyRetention(TIME_MS).isNothing()).isFalse();

        restart(how);

        assertThat(log.transactions().firstUnstable(2).orElseThrow().offset()).isZero();
        write(A, 0, 1, NO_NUMBER);
        end(A, 0, false, 1);
        assertThat(TxnBatches.readCommitted(log, 1, 4, 1_000)).containsOnlyKeys(1L);
    }

    @Test
    void shouldLetAnOperatorAbortTheTransactionAtAnOffset() {
        write(A, 2, 0, 1);
        write(A, 2, 1, 1);

        assertRefused(log.transactions().abortOpenAt(1, TIME_MS, 0), ErrorCode.INVALID_TXN_STATE);
        assertThat(log.transactions().abortOpenAt(0, TIME_MS, 0)).isInstanceOf(Appended.class);
        assertRefused(log.transactions().abortOpenAt(0, TIME_MS, 0), ErrorCode.INVALID_TXN_STATE);

        assertThat(stable(3)).isEqualTo(3);
        assertThat(log.transactions().aborted(0, 3)).containsExactly(new AbortedTxn(A, 0, 2));
    }

    @Test
    void shouldExpireAProducerOnlyWhenItsMarkerIsCommitted() {
        write(A, 0, 0, 1);
        write(B, 0, 0, 1);
        end(B, 0, true, 1);

        assertThat(log.expireProducers(0) + log.expireProducers(2 * DAY_MS)).isZero();
        log.committedBound(3);

        assertThat(log.expireProducers(2 * DAY_MS)).isEqualTo(1);
        assertThat(log.transactions().producers())
                .extracting(ActiveProducer::openTxnFirstOffset)
                .containsExactly(0L);
    }

    @Test
    void shouldEvictIdempotentProducersBeforeTransactionalOnes() {
        write(A, 0, 0, 1);
        end(B, 0, false, 1);
        log.committedBound(2);

        for (int i = 0; i < ProducerStates.MAX_PRODUCERS; i++) {
            LogRig.append(log, 0, Batches.of(new ProducerStamp(100 + i, (short) 0, 0), "v"));
        }

        assertThat(rig.directories.limits().producers().hits()).isEqualTo(2);
        write(A, 0, 1, NO_NUMBER);
        assertRefused(append(data(B, 0, 0, "k=v"), 1), ErrorCode.INVALID_TXN_STATE);
    }

    // Fails if: ProducerStates.evictOne does not add to unguarded.
    @Test
    void shouldNotOpenATransactionBehindTheMarkerOfAnEvictedProducer() {
        for (int i = 0; i <= ProducerStates.MAX_PRODUCERS; i++) {
            end(A + i, 0, true, 1);
            log.committedBound(log.end().offset());
        }

        assertRefused(append(data(A, 0, 0, "k=v"), 1), ErrorCode.THROTTLED);
        log.expireProducers(0);
        assertRefused(append(data(A, 0, 0, "k=v"), 1), ErrorCode.THROTTLED);
        log.expireProducers(ProducerStates.MARKER_GUARD.toMillis());
        write(A, 0, 0, 2);
    }

    @Test
    void shouldLetAnEvictedProducerOpenATransactionThatWasVerifiedAfterTheEviction() {
        LogTransactions transactions = log.transactions();
        long before = transactions.lostMarkers();
        for (int i = 0; i <= ProducerStates.MAX_PRODUCERS; i++) {
            end(A + i, 0, true, 1);
            log.committedBound(log.end().offset());
        }
        UnknownProducers unknown = UnknownProducers.FROM_SEQUENCE_ZERO;

        assertRefused(transactions.append(data(A, 0, 0, "k=v"), 0, unknown, 1, before), ErrorCode.THROTTLED);
        assertThat(transactions.append(data(A, 0, 0, "k=v"), 0, unknown, 2, transactions.lostMarkers()))
                .isInstanceOf(AppendResult.Appended.class);
    }

    @Test
    void shouldLimitOpenTransactionsOnTheLeaderOnly() {
        int limit = ProducerStates.MAX_PRODUCERS / 2;
        for (int i = 0; i < limit; i++) {
            write(i, 0, 0, 1);
        }

        assertRefused(append(data(limit, 0, 0, "k=v"), 1), ErrorCode.THROTTLED);
        write(0, 0, 1, NO_NUMBER);
        end(0, 0, true, 1);
        write(limit, 0, 0, 1);
        log.becomeFollower(1);
        LogRig.copy(log, 1, Batches.at(log.end().offset(), 1, data(limit + 1, 0, 0, "k=v")));

        SharedLimit open = rig.directories.limits().openTransactions();
        assertThat(List.of(open.used(), open.hits())).containsExactly(limit + 1L, 1L);
        rig.directories.closeCleanly();
        assertThat(open.used()).isZero();
    }

    @Test
    void shouldTakeOffsetsWhileOtherTopicsFillTheLimitOfOpenTransactions() {
        SharedLimit open = rig.directories.limits().openTransactions();
        open.newShare().set(open.limit());
        Log offsets = rig.directories.open(new TopicPartition(TopicNames.OFFSETS, 0), new TopicId(3, 4), rig.config);
        offsets.becomeLeader(0);

        for (int i = 0; i < 17; i++) {
            assertThat(offsets.transactions().append(data(i, 0, 0, "k=v"), 0, UnknownProducers.NEW_ONLY, 1))
                    .isInstanceOf(Appended.class);
        }
        for (int i = 0; i < 16; i++) {
            write(i, 0, 0, 1);
        }
        assertRefused(append(data(16, 0, 0, "k=v"), 1), ErrorCode.THROTTLED);
    }

    @Test
    void shouldWriteTheFilesOfTheFirstFormatUntilThereIsATransaction() throws Exception {
        use(new LogRig(LogRig.CONFIG.withSegmentBytes(100)));
        for (int i = 0; i < 3; i++) {
            LogRig.append(log, 0, Batches.of(new ProducerStamp(B, (short) 0, i), "v"));
        }
        restart("cleanly");
        assertThat(snapshotVersions()).containsOnly(1);
        assertThat(rig.filesWith(SegmentFiles.ABORTS_SUFFIX)).isEmpty();

        write(A, 0, 0, 1);
        restart("cleanly");

        assertThat(snapshotVersions()).containsExactly(1, 2);
    }

    private List<Integer> snapshotVersions() throws Exception {
        List<Integer> versions = new ArrayList<>();
        for (String name : rig.filesWith(ProducerSnapshots.SUFFIX)) {
            try (FileHandle file = rig.io.openForRead(rig.partitionDirectory().resolve(name))) {
                versions.add((int) ByteBuffer.wrap(file.content(Short.BYTES)).getShort());
            }
        }
        return versions;
    }

    @Test
    void shouldShowEachPlantedFault() {
        SafetyRules waived = SafetyRules.without(
                SafetyRule.STABLE_WHEN_MARKER_COMMITTED,
                SafetyRule.MARKER_APPLIED_ONCE,
                SafetyRule.APPEND_CHECKS_NUMBER,
                SafetyRule.TXN_RETRY_IS_RECOGNIZED);
        use(LogRig.under(waived, LogRig.CONFIG));
        write(A, 0, 0, 1);
        write(A, 0, 0, 1);
        end(A, 0, true, 1);

        assertThat(stable(2)).isEqualTo(2);
        write(A, 0, 1, 1);
        assertThat(end(A, 0, true, 1)).isInstanceOf(Appended.class);
    }
}
