package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.mirror.MirrorStatus.State;
import io.tidemark.replication.space.DiskLevel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a mirror's leader makes of each thing that a source can do. */
final class CopyTest {
    private static final Duration LONG = CopyRig.PATIENCE.multipliedBy(2);

    private final CopyRig rig = new CopyRig();
    private final ScriptedSource source = rig.source;

    @Test
    void shouldKeepBytesOffsetsAndEpochsThroughElectionsOnBothSides() {
        source.append(6, 2);
        source.elect(3);
        source.append(3, 1);
        rig.copy();
        source.elect(4);
        source.append(2, 5);
        rig.copy();

        assertThat(rig.stored()).isEqualTo(Batches.join(source.batches));
        assertThat(rig.reports).isEmpty();
        assertThat(rig.status().state()).isEqualTo(State.COPYING);
        assertThat(rig.status().lagOffsets()).isZero();
        assertThat(rig.status().age()).isLessThan(Duration.ofMillis(200));
    }

    @Test
    void shouldFillAGapWithOnePlaceholderForEachEpochAndTwoBillionOffsets() {
        source.append(3, 1);
        source.elect(1);
        source.elect(2);
        source.append(2, 1);
        source.elect(5);
        source.endOffset += 3L << 30;
        source.append(3, 1);
        source.remove(1, 5);
        source.remove(source.endOffset - 2, source.endOffset - 1);
        rig.copy();

        assertThat(rig.batches())
                .containsExactly(
                        "0..0@0",
                        "-1..2@0",
                        "-3..4@2",
                        "-5..1073741828@5",
                        "-1073741829..3221225476@5",
                        "3221225477..3221225477@5",
                        "-3221225478..3221225478@5",
                        "3221225479..3221225479@5");
    }

    @Test
    void shouldReplaceAControlBatchThatIsNoMarkerAndGiveABatchWithoutAnEpochTheLastOne() {
        source.elect(2);
        source.add(Batches.inTransaction(0, 2, 9));
        source.add(Batches.control(1, 2));
        source.add(Batches.batch(2, 1, -1));
        source.add(Batches.marker(3, 2, 9));
        rig.copy();

        assertThat(rig.batches()).containsExactly("0..0@2", "-1..1@2", "2..2@2", "3..3@2");
        assertThat(rig.leader.view().lastStableOffset()).isEqualTo(4);
    }

    /** The position is that of a byte in the third batch. */
    @ParameterizedTest
    @CsvSource({
        "16, 1, message format 1",
        "8, 4, 'bytes, and the limit'",
        "15, 0, 'leader epoch 0, below the 1 before it: the topic was created anew, or'",
        "15, 2, later epoch",
        "64, 99, is corrupt",
        "7, 1, overlaps"
    })
    void shouldCopyUpToABatchThatCannotBeCopiedAndStopThere(int position, int value, String reason) {
        source.elect(1);
        source.append(4, 1);
        ByteBuffer good = source.batches.get(2);
        source.damage = inRecords(records -> {
            for (int at = 0; at < records.limit(); at += good.limit()) {
                if (records.getLong(at) == 2) {
                    records.put(at + position, (byte) value);
                }
            }
        });
        rig.copy().pass(LONG);

        assertThat(rig.batches()).containsExactly("0..0@1", "1..1@1");
        assertThat(rig.stop()).contains("offset 2", reason);
    }

    @Test
    void shouldDropATornLastBatch() {
        source.append(9, 1);
        int size = source.batches.get(0).limit();
        source.damage = inRecords(records -> records.limit(Math.min(records.limit(), size + size / 2)));
        rig.copy();

        assertThat(rig.stored()).isEqualTo(Batches.join(source.batches));
    }

    @Test
    void shouldStopAndKeepAllAfterAnUncleanElection() {
        source.append(5, 1);
        rig.copy();
        source.truncate(3);
        source.elect(1);
        source.append(9, 1);
        rig.settle();

        assertThat(rig.stop()).contains("truncated", "up to offset 3");
        assertThat(rig.batches()).hasSize(5).allMatch(batch -> batch.endsWith("@0"));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 5, 1_000})
    void shouldStopAfterAnUncleanElectionThatOneResponseHides(long wrongEnd) {
        source.append(5, 1);
        rig.copy();
        source.truncate(3);
        source.elect(1);
        source.append(9, 1);
        // No batch is left that both sides have.
        source.startOffset = 5;
        source.damage = new ScriptedSource.Damage() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> R of(Api<?, R> api, int version, R response) {
                if (!api.equals(OffsetForLeaderEpochMessages.API)) {
                    return response;
                }
                source.damage = new ScriptedSource.Damage() {};
                return (R) new OffsetForLeaderEpochMessages.Response(
                        List.of(new OffsetForLeaderEpochMessages.TopicResult(
                                CopyRig.NAME.topic(),
                                List.of(new OffsetForLeaderEpochMessages.PartitionResult(
                                        KafkaError.NONE, 0, 0, wrongEnd)))));
            }
        };
        rig.settle();

        assertThat(rig.stop()).contains("truncated", "up to offset 3");
        assertThat(rig.batches()).hasSize(5).allMatch(batch -> batch.endsWith("@0"));
    }

    @ParameterizedTest
    @CsvSource({"false, deleted", "true, created anew"})
    void shouldStopForATopicThatIsGoneOnlyOnceThatCannotBeStale(boolean isBack, String reason) {
        source.append(2, 1);
        rig.copy();
        source.hasTopic = false;
        rig.settle();
        source.hasTopic = true;
        source.append(1, 1);
        rig.pass(LONG);
        assertThat(rig.reports).isEmpty();

        source.hasTopic = isBack;
        source.topicId = new UUID(8, 8);
        source.append(1, 1);
        rig.pass(LONG);
        assertThat(rig.stop()).contains(reason);
        assertThat(rig.batches()).hasSize(3);
    }

    @Test
    void shouldTellATopicThatWasCreatedAnewByItsLastBatchIfItHasNoId() {
        source.topicId = Absent.TOPIC_ID;
        source.append(2, 1);
        rig.copy();
        rig.link = new MirrorLink("old", "source", rig.link.scope(), 0, true);
        rig.settle();
        source.truncate(0);
        IntStream.range(0, 5).forEach(offset -> source.add(Batches.batch(offset, 1, 0, "new")));
        assertThat(rig.status().state()).isEqualTo(State.PAUSED);

        rig.link = new MirrorLink("old", "source", rig.link.scope(), 0, false);
        rig.pass(LONG);
        assertThat(rig.stop()).contains("another batch at offset 1");
        assertThat(rig.batches()).hasSize(2);
    }

    @Test
    void shouldWaitWithAReasonForASourceThatIsDownOrAnotherCluster() {
        source.append(2, 1);
        rig.copy();
        source.isDown = true;
        source.append(2, 1);
        rig.pass(LONG);
        assertThat(rig.status().state()).isEqualTo(State.WAITING);
        assertThat(rig.status().reason()).isEqualTo("the source is down");
        assertThat(rig.status().age()).isBetween(LONG.minusMillis(100), LONG.plusMillis(200));

        source.isDown = false;
        source.clusterId = "other";
        rig.pass(LONG);
        assertThat(rig.status().reason()).contains("cluster id other, not source");
        assertThat(rig.batches()).hasSize(2);

        source.clusterId = "source";
        rig.settle();
        assertThat(rig.batches()).hasSize(4);
        assertThat(rig.reports).isEmpty();
    }

    @Test
    void shouldFollowTheLogStartOfAnIdlePartitionAndAskToRestartAboveItsEnd() {
        source.append(3, 4);
        source.startOffset = 2;
        rig.copy();
        assertThat(rig.reports).containsExactly(new MirrorReport.StartAt(2, 0));

        rig.lead(rig.mirror(Mode.COPYING, 2, -1), 1);
        assertThat(rig.leader.log().startOffset()).isEqualTo(2);
        assertThat(rig.batches()).containsExactly("0..3@0", "4..7@0", "8..11@0");

        source.startOffset = 9;
        rig.settle();
        assertThat(rig.leader.log().startOffset()).isEqualTo(9);

        source.append(3, 4);
        source.startOffset = 20;
        rig.settle();
        assertThat(rig.reports).containsExactly(new MirrorReport.StartAt(20, 8));
        assertThat(rig.leader.log().end().offset()).isEqualTo(12);
    }

    @Test
    void shouldCountWhatItSkipsFromALogThatRestartedEmpty() {
        source.append(3, 4);
        source.startOffset = 8;
        rig.copy();

        source.startOffset = 12;
        rig.lead(rig.mirror(Mode.COPYING, 8, -1), 1);

        assertThat(rig.reports).containsExactly(new MirrorReport.StartAt(12, 4));
    }

    // A source without topic ids can do this by creating the topic anew.
    @Test
    void shouldStopWhenABatchStraddlesTheEndOfItsEmptiedLog() {
        source.append(5, 1);
        rig.copy();
        source.startOffset = 5;
        rig.settle();
        source.truncate(4);
        source.append(1, 3);
        rig.settle();

        assertThat(rig.stop()).contains("offset 5 overlaps");
        assertThat(rig.leader.log().end().offset()).isEqualTo(5);
    }

    @Test
    void shouldCopyAgainTheBatchThatItHasLostAcrossItsStart() {
        source.append(3, 4);
        rig.copy();
        source.startOffset = 6;
        rig.settle();

        rig.leader.log().truncateTo(6);
        rig.copy();

        assertThat(rig.reports).isEmpty();
        assertThat(rig.batches()).containsExactly("4..7@0", "8..11@0");
        assertThat(rig.leader.log().startOffset()).isEqualTo(6);
    }

    @Test
    void shouldNotTakeTheSourceForTruncatedWhenItsOwnLastEpochEndedBelowItsStart() {
        source.append(1, 4);
        source.elect(3);
        source.append(2, 4);
        rig.copy();
        source.startOffset = 6;
        rig.settle();

        rig.leader.log().truncateTo(6);
        assertThat(rig.leader.log().end().lastEpoch()).isZero();
        rig.copy();

        assertThat(rig.reports).isEmpty();
        assertThat(rig.batches()).containsExactly("4..7@3", "8..11@3");
    }

    @Test
    void shouldStopWhenTheSourceEndsBelowItsEmptyLog() {
        source.append(3, 4);
        rig.copy();
        source.startOffset = 6;
        rig.settle();

        rig.leader.log().truncateTo(6);
        source.startOffset = 0;
        source.truncate(4);
        rig.copy();
        rig.pass(LONG);

        assertThat(rig.stop()).contains("has no offset 6");
    }

    @Test
    void shouldStopBeforeOpenTransactionsFillTheHeap() {
        source.batchesPerFetch = 4_000;
        IntStream.range(0, 20_000).forEach(offset -> source.add(Batches.inTransaction(offset, 0, offset)));
        rig.copy();

        assertThat(rig.stop()).contains("open transactions");
        // Three responses, two of which leave their last batch to the next.
        assertThat(rig.leader.log().end().offset()).isEqualTo(11_998);
    }

    @Test
    void shouldAskForAnEpochAboveTheSources() {
        source.elect(rig.epoch + 1);
        source.append(1, 1);
        rig.copy();

        assertThat(rig.reports).containsExactly(new MirrorReport.RaiseEpoch(rig.epoch + 32));
        assertThat(rig.batches()).isEmpty();
        rig.epoch += PartitionCopy.EPOCH_MARGIN - 1;
        assertThat(rig.copy().batches()).isEmpty();
        assertThat(rig.copy().batches()).containsExactly("0..0@101");
    }

    @Test
    void shouldWaitForItsFollowersAndForDiskSpace() {
        source.append(100, 1);
        rig.disks.set(rig.leader.log().logDirectory(), DiskLevel.LOW);
        rig.lead(rig.mirror(Mode.COPYING, 0, -1), 2);
        assertThat(rig.status().reason()).contains("disk");
        assertThat(rig.batches()).isEmpty();

        rig.disks.set(rig.leader.log().logDirectory(), DiskLevel.OK);
        rig.settle();
        // Four batches of about 70 bytes in each response, until 1,000 bytes are uncommitted.
        assertThat(rig.batches()).hasSize(16);
        assertThat(rig.status().lagOffsets()).isEqualTo(100);
    }

    @Test
    void shouldKeepToTheLinksRate() {
        source.batchesPerFetch = 1_000;
        source.append(1_000, 1);
        rig.link = new MirrorLink("old", "source", rig.link.scope(), 2_000, false);
        rig.copy().pass(Duration.ofSeconds(9));

        assertThat(source.sentBytes).isBetween(19_000L, 21_000L);
        // The rate alone allows responses of two batches, of which one would be fetched again.
        assertThat(rig.stored().remaining() / (double) source.sentBytes).isGreaterThan(0.85);
    }

    @Test
    void shouldConfirmAGapAlthoughOtherPartitionsFillEverySecondResponse() {
        source.append(1, 1);
        rig.copy();
        source.endOffset = 6;
        source.append(1, 1);
        source.damage = new ScriptedSource.Damage() {
            @Override
            public <R> R of(Api<?, R> api, int version, R response) {
                if (response instanceof FetchMessages.Response) {
                    source.batchesPerFetch = source.batchesPerFetch == 0 ? 4 : 0;
                }
                return response;
            }
        };
        rig.settle();

        assertThat(rig.batches()).containsExactly("0..0@0", "-1..5@0", "6..6@0");
    }

    @Test
    void shouldStopACompactedTopicThatMayHaveMissedATombstone() {
        Duration retention = Duration.ofSeconds(10);
        CopyRig compacted = new CopyRig(LogConfig.DEFAULTS.with(
                new CompactionConfig(CleanupPolicy.COMPACT, 0.5, Duration.ZERO, CompactionConfig.FOREVER, retention)));
        compacted.source.append(1, 1);
        compacted.copy().pass(retention.multipliedBy(2));
        assertThat(compacted.reports).isNotEmpty().allMatch(MirrorReport.CaughtUp.class::isInstance);
        for (Duration outage : List.of(retention.dividedBy(2), retention.plusSeconds(1))) {
            compacted.source.isDown = true;
            compacted.source.append(3, 1);
            compacted.source.remove(compacted.source.endOffset - 2, compacted.source.endOffset - 1);
            compacted.pass(outage);
            compacted.source.isDown = false;
            compacted.pass(LONG);
        }

        compacted.reports.removeIf(MirrorReport.CaughtUp.class::isInstance);
        assertThat(compacted.stop()).contains("offset 5", "delete.retention.ms");
        assertThat(compacted.batches()).containsExactly("0..0@0", "1..1@0", "-2..2@0", "3..3@0", "4..4@0");
    }

    private static ScriptedSource.Damage inRecords(Consumer<ByteBuffer> change) {
        return new ScriptedSource.Damage() {
            @Override
            public <R> R of(Api<?, R> api, int version, R response) {
                if (response instanceof FetchMessages.Response fetched) {
                    change.accept(fetched.responses().get(0).partitions().get(0).records());
                }
                return response;
            }
        };
    }
}
