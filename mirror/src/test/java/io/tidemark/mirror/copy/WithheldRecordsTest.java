package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.mirror.MirrorStatus.State;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.OffsetLookup;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A mirror that is behind: what it says of that, how it gets on, and what its consumers are told. */
final class WithheldRecordsTest {
    private static final Duration LONG = CopyRig.PATIENCE.plusSeconds(1);

    private final CopyRig rig = new CopyRig();
    private final ScriptedSource source = rig.source;

    @Test
    void shouldShowTheTrueLagAndTheQuotaOfASourceThatThrottles() {
        source.append(1, 1);
        rig.copy();
        source.throttles = true;
        rig.pass(LONG);
        assertThat(rig.status().state()).isEqualTo(State.COPYING);
        assertThat(rig.status().age()).isLessThan(Duration.ofSeconds(1));

        source.append(1, 3);
        rig.pass(LONG);
        assertThat(rig.status().lagOffsets()).isEqualTo(3);
        assertThat(rig.status().age()).isGreaterThan(CopyRig.PATIENCE);
        assertThat(rig.status().reason()).contains("the source throttles");

        source.throttles = false;
        rig.settle();
        assertThat(rig.status().lagOffsets()).isZero();
        assertThat(rig.status().state()).isEqualTo(State.COPYING);
    }

    @Test
    void shouldAskASlowRemoteStorageForLessAndSaySoIfThatDoesNotHelp() {
        source.append(20, 1);
        source.mostBytesInTime = FetchSize.LEAST_BYTES - 1;
        rig.copy().pass(LONG);
        assertThat(rig.status().state()).isEqualTo(State.WAITING);
        assertThat(rig.status().reason()).contains("remote.fetch.max.wait.ms");

        source.mostBytesInTime = FetchSize.LEAST_BYTES;
        rig.settle();
        assertThat(rig.status().highWatermark()).isEqualTo(20);
        assertThat(rig.status().state()).isEqualTo(State.COPYING);
    }

    @Test
    void shouldSayThatItWaitsForTheConfirmationOfItsFirstRecords() {
        source.append(2, 1);
        source.fetchTime = Duration.ofMillis(700);

        assertThat(rig.copy().status().reason()).contains("yet to confirm");

        rig.settle();
        assertThat(rig.status().state()).isEqualTo(State.COPYING);
    }

    @Test
    void shouldAskForItsWholeShareAgainOnceRecordsCome() {
        FetchSize size = new FetchSize();
        size.onNothing(1 << 20);
        assertThat(size.within(1 << 20)).isEqualTo(1 << 19);

        for (int responses = 0; responses < 7; responses++) {
            size.onRecords(1 << 20);
        }

        assertThat(size.within(1 << 23)).isEqualTo(1 << 23);
    }

    @Test
    void shouldNoticeANewTopicAfterAPauseIfOnlyTheMetadataHaveIds() {
        source.newestFetchVersion = ScriptedSource.FIRST_FETCH_BY_ID - 1;
        source.append(2, 1);
        rig.copy();
        MirrorLink running = rig.link;
        rig.link = new MirrorLink(running.name(), running.sourceClusterId(), running.scope(), 0, true);
        rig.settle();

        source.topicId = new UUID(8, 8);
        source.append(2, 1);
        rig.link = running;
        rig.pass(LONG.plusSeconds(1));

        assertThat(rig.batches()).hasSize(2);
        assertThat(rig.stop()).contains("created anew");
    }

    @Test
    void shouldNoticeANewTopicAfterAPauseBetweenTheMetadataAndTheChecks() {
        source.newestFetchVersion = ScriptedSource.FIRST_FETCH_BY_ID - 1;
        source.append(2, 1);
        rig.copy();
        MirrorLink running = rig.link;
        source.damage = new ScriptedSource.Damage() {
            @Override
            public <R> R of(Api<?, R> api, int version, R response) {
                if (api.equals(OffsetForLeaderEpochMessages.API)) {
                    rig.link = new MirrorLink(running.name(), running.sourceClusterId(), running.scope(), 0, true);
                }
                return response;
            }
        };
        rig.copy().pass(LONG);

        source.damage = new ScriptedSource.Damage() {};
        source.topicId = new UUID(8, 8);
        source.append(2, 1);
        rig.link = running;
        rig.pass(LONG.plusSeconds(1));

        assertThat(rig.batches()).hasSize(2);
        assertThat(rig.stop()).contains("created anew");
    }

    // M7. Fails if: MirrorReach.awaits is false
    @Test
    void shouldLetAPositionBeyondItsEndWaitUntilItIsResetOrSwitched() {
        behindBy(8);

        assertThat(read(7, -1))
                .isInstanceOfSatisfying(
                        ConsumerRead.Data.class,
                        data -> assertThat(data.readBytes()).isZero());
        assertThat(read(7, 3)).isInstanceOf(ConsumerRead.Data.class);
        assertThat(read(7, 4)).isInstanceOf(ConsumerRead.Data.class);
        assertThat(read(7, 0)).isInstanceOf(ConsumerRead.Diverging.class);
        assertOutOfRange(Long.MAX_VALUE);

        rig.lead(rig.mirror(Mode.STOPPED, 0, -1), 1);
        assertThat(read(7, -1)).isInstanceOf(ConsumerRead.Data.class);
        rig.lead(rig.mirror(Mode.RESETTING, 0, 1), 1);
        assertOutOfRange(7);
        rig.lead(rig.mirror(Mode.FAILED_OVER, 0, -1), 1);
        assertOutOfRange(7);
    }

    @Test
    void shouldLeaveItsLastEpochOpenUntilTheSourceHasEndedIt() {
        behindBy(8);

        assertThat(reach(0)).isOne();
        assertThat(List.of(reach(3), reach(4), reach(rig.epoch), reach(rig.epoch + 1)))
                .containsOnly(Long.MAX_VALUE);
        assertThat(((OffsetLookup.Found) rig.leader.consumerReads().endOfEpoch(rig.epoch, -1)).offset())
                .isEqualTo(2);

        source.elect(4);
        rig.settle();
        assertThat(reach(3)).isEqualTo(10);

        // As a leader that is cut off, and does not know what its successor has copied.
        source.isDown = true;
        rig.copy();
        assertThat(reach(3)).isEqualTo(Long.MAX_VALUE);
    }

    // M7. Fails if: PartitionCopy.sourceEpochEnd trusts one response
    @Test
    void shouldLeaveAnEpochOpenWhoseEndTwoResponsesDisagreeOn() {
        behindBy(8);

        source.epochEndError = 4;
        source.elect(4);
        rig.settle();

        assertThat(source.epochEndError).as("the wrong end was told").isZero();
        assertThat(reach(3)).isEqualTo(Long.MAX_VALUE);
    }

    // M7. Fails if: MirrorReach ignores removedBelow
    @Test
    void shouldNotLetARemovedPositionWaitAfterAReset() {
        source.append(6, 1);
        rig.copy();
        source.truncate(3);
        rig.lead(rig.mirror(Mode.RESETTING, 0, 2).truncatedFrom(6), 1);
        rig.lead(rig.mirror(Mode.COPYING, 0, -1).truncatedFrom(6), 1);

        assertOutOfRange(4);
        assertOutOfRange(6);
        assertThat(read(6, 0)).isInstanceOf(ConsumerRead.Diverging.class);
        assertThat(reach(0)).isEqualTo(3);
        assertThat(read(7, -1)).isInstanceOf(ConsumerRead.Data.class);

        source.append(3, 1);
        rig.settle();
        assertThat(reach(0)).isEqualTo(Long.MAX_VALUE);
    }

    // Fails if: MirroredReplica.awaitsConsumers is false
    @Test
    void shouldGiveConsumersTimeToNoticeAResetBeforeItCopiesAgain() {
        source.append(6, 1);
        rig.copy();

        rig.beginToLead(rig.mirror(Mode.RESETTING, 0, 2).truncatedFrom(6), 1);
        rig.pass(Duration.ofMillis(350));
        assertThat(rig.reports).isEmpty();
        assertThat(rig.status().reason()).contains("notice the truncation");

        rig.settle();
        assertThat(rig.reports).containsExactly(new MirrorReport.ResetDone(rig.epoch));
    }

    /** The mirror has offset 0 in epoch 0, and offset 1 in epoch 3. */
    private void behindBy(int offsets) {
        source.append(1, 1);
        source.elect(3);
        source.append(1, 1);
        rig.copy();
        source.throttles = true;
        source.append(1, offsets);
        rig.settle();
    }

    private long reach(int epoch) {
        return ((OffsetLookup.Found) rig.leader.consumerReads().reachOfEpoch(epoch, -1)).offset();
    }

    private void assertOutOfRange(long offset) {
        assertThat(((ConsumerRead.Refused) read(offset, -1)).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    private ConsumerRead read(long offset, int lastEpoch) {
        return rig.leader
                .consumerReads()
                .read(
                        ConsumerReads.Request.of(ReaderKind.KAFKA),
                        new ConsumerFetch.Entry(CopyRig.NAME, -1, offset, lastEpoch, 1_000),
                        1_000,
                        ReadRequest.Minimum.ONE_BATCH);
    }
}
