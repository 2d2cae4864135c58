package io.tidemark.groups.share;

import static io.tidemark.groups.share.Acknowledgement.Type.ACCEPT;
import static io.tidemark.groups.share.Acknowledgement.Type.REJECT;
import static io.tidemark.groups.share.Acknowledgement.Type.RELEASE;
import static io.tidemark.groups.share.Acknowledgement.Type.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.share.SharePartition.Acquisition;
import io.tidemark.groups.share.SharePartition.Batch;
import io.tidemark.groups.share.SharePartition.Holder;
import io.tidemark.groups.share.SharePartition.Read;
import io.tidemark.groups.share.SharePartition.Verdict;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState.Cause;
import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.SafetyRules;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SharePartitionTest {
    private static final Holder A = new Holder("a", false);
    private static final Holder B = new Holder("b", false);
    private static final DeadLetters TARGET = new DeadLetters("dlq.jobs", "", "", true);

    private List<Batch> log = List.of(new Batch(0, 99, 0, true));
    private SharePartition partition = claim(ShareState.startingAt(0));

    // KAFKA-18084, KAFKA-19476
    @Test
    void shouldNotReturnAnAcceptedRecordWhoseLockEndsBeforeItsSave() {
        fetch(A, 1);
        acknowledge(A, 0, 0, ACCEPT);

        partition.advance(60_000);

        assertThat(partition.state(60_000).runs()).isEmpty();
        assertThat(acknowledge(A, 0, 0, ACCEPT)).isEqualTo(Verdict.APPLIED);
        assertThat(fetch(B, 1)).containsExactly(new Acquired(1, 1, 1));
    }

    // KAFKA-19632, KAFKA-19954
    @Test
    void shouldNotOverlapRangesAfterALeaderChangeWithinABatch() {
        fetch(A, 5);
        acknowledge(A, 0, 4, ACCEPT);

        partition = claim(partition.state(0));

        for (long first = 5; first < 100; first += 5) {
            assertThat(fetch(A, 5)).containsExactly(new Acquired(first, first + 4, 1));
        }
        assertThat(fetch(A, 5)).isEmpty();
    }

    @Test
    void shouldNotApplyTheAcceptOfATruncatedRecordToItsSuccessor() {
        fetch(A, 4);
        log = List.of(new Batch(0, 1, 0, true), new Batch(2, 9, 1, true));
        partition = claim(ShareEpochs.reconcile(
                partition.state(0), epoch -> Optional.of(new ShareEpochs.End(0, 2)), 10, SafetyRules.ALL));
        fetch(A, 4);

        assertThat(acceptInEpoch(0, 3, 0)).isEqualTo(Verdict.NOT_HELD);
        assertThat(acceptInEpoch(0, 1, 0)).isEqualTo(Verdict.APPLIED);
        assertThat(partition.counts().held()).isEqualTo(2);
        assertThat(acceptInEpoch(2, 3, 1)).isEqualTo(Verdict.APPLIED);
    }

    private Verdict acceptInEpoch(long first, long last, int epoch) {
        return partition.acknowledge(
                A.id(), List.of(new Acknowledgement(first, last, ACCEPT, Acknowledgement.QUEUE_DELAY, epoch)), 0);
    }

    // KAFKA-19859
    @Test
    void shouldSkipNothingWhenTheLogStartMovesIntoAHeldRange() {
        fetch(A, 10);
        fetch(B, 10);

        partition.onLogStart(5, -1);

        assertThat(acknowledge(A, 0, 9, ACCEPT)).isEqualTo(Verdict.APPLIED);
        partition.releaseAll("b", 0);
        assertThat(fetch(A, 500)).containsExactly(new Acquired(10, 19, 2), new Acquired(20, 99, 1));
        assertThat(partition.counts().removed()).isZero();
    }

    // KAFKA-19555
    @Test
    void shouldKeepTheLimitWhileFiftyMembersRelease() {
        log = List.of(new Batch(0, 99_999, 0, true));

        for (int turn = 0; turn < 1_000; turn++) {
            Holder member = new Holder("m" + turn % 50, false);
            partition.releaseAll(member.id(), 0);
            fetch(member, 70);
        }

        assertThat(partition.next()).isEqualTo(2_000);
        assertThat(partition.counts().unfinished()).isEqualTo(2_000);
    }

    // KAFKA-19227
    @Test
    void shouldHaveRoomAsSoonAsRecordsAreAcceptedAlsoBehindASlowOne() {
        log = List.of(new Batch(0, 99_999, 0, true));
        fetch(A, 5_000);
        assertThat(partition.nextRead()).isNull();

        acknowledge(A, 1, 1_999, ACCEPT);

        assertThat(fetch(A, 5_000)).containsExactly(new Acquired(2_000, 3_998, 1));
    }

    // KAFKA-17541, KAFKA-19972
    @Test
    void shouldGiveUpOnlyTheRecordThatKillsItsConsumers() {
        log = List.of(new Batch(0, 499, 0, true));

        for (int poll = 0; poll < 504; poll++) {
            Acquired range = fetch(A, 500).get(0);
            if (range.first() <= 250 && range.last() >= 250) {
                partition.releaseAll("a", 0);
            } else {
                acknowledge(A, range.first(), range.last(), ACCEPT);
            }
        }

        assertThat(partition.state(0).runs())
                .containsExactly(new Run(250, 250, 5, Status.DEAD, 0, "", new Dead(Cause.DELIVERY_LIMIT, TARGET)));
        assertThat(partition.counts().givenUp()).isEqualTo(1);
    }

    @Test
    void shouldChangeNothingForBadAcknowledgements() {
        fetch(A, 10);
        partition.configure(new ShareSettings(30_000, 5, 2_000, 0, 0, false, false), TARGET);
        ShareState before = partition.state(0);

        assertThat(afterAGoodOne(new Acknowledgement(2, Long.MAX_VALUE, ACCEPT)))
                .isEqualTo(Verdict.NOT_HELD);
        assertThat(afterAGoodOne(new Acknowledgement(2, 2, RENEW))).isEqualTo(Verdict.RENEWAL_DISABLED);

        assertThat(partition.state(0)).isEqualTo(before);
    }

    @Test
    void shouldDeliverADeadRecordAfterASeekOnlyWhenItIsCopied() {
        fetch(A, 10);
        acknowledge(A, 5, 5, REJECT);
        partition = claim(new ShareState(0, partition.dead(10), List.of(), 1));

        assertThat(fetch(A, 10)).containsExactly(new Acquired(0, 4, 1));
        assertThat(partition.nextRead()).isNull();
        partition.copied(5, 5);
        assertThat(fetch(A, 10)).containsExactly(new Acquired(5, 14, 1));
    }

    @Test
    void shouldMoveDeadRunsToANewTargetButNeverDropThem() {
        DeadLetters other = new DeadLetters("dlq.other", "ops", "", false);
        fetch(A, 1);
        acknowledge(A, 0, 0, REJECT);

        partition.configure(ShareSettings.DEFAULTS, other);
        partition.configure(ShareSettings.DEFAULTS, null);

        assertThat(partition.dead(9)).extracting(Run::dead).containsExactly(new Dead(Cause.REJECTED, other));
        assertThat(claim(partition.state(0)).dead(9))
                .extracting(Run::dead)
                .containsExactly(new Dead(Cause.REJECTED, TARGET));
    }

    @Test
    void shouldReadNearRecordsTogetherAndFarOnesApart() {
        log = List.of(new Batch(0, 1_499, 0, true));
        fetch(A, 1_500);
        List.of(10, 40, 1_400).forEach(offset -> acknowledge(A, offset, offset, RELEASE));

        assertThat(partition.nextRead()).isEqualTo(new Read(10, 31));
        fetch(A, 2);
        assertThat(partition.nextRead()).isEqualTo(new Read(1_400, 600));
    }

    private static SharePartition claim(ShareState state) {
        return new SharePartition(state, ShareSettings.DEFAULTS, TARGET, SafetyRules.ALL, 0);
    }

    private List<Acquired> fetch(Holder holder, int maxRecords) {
        Acquisition acquisition = partition.acquire(holder, 0, log, maxRecords, true);
        partition.delivered(acquisition, 0);
        return acquisition.ranges();
    }

    private Verdict acknowledge(Holder holder, long first, long last, Acknowledgement.Type type) {
        return partition.acknowledge(holder.id(), List.of(new Acknowledgement(first, last, type)), 0);
    }

    private Verdict afterAGoodOne(Acknowledgement bad) {
        return partition.acknowledge("a", List.of(new Acknowledgement(0, 1, ACCEPT), bad), 0);
    }
}
