package io.tidemark.client.reassign;

import static io.tidemark.client.reassign.Layouts.GB;
import static io.tidemark.client.reassign.Layouts.lines;
import static io.tidemark.client.reassign.Layouts.state;
import static io.tidemark.client.reassign.Layouts.t;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Status and verify, for a partition that moves from broker 1 to broker 2. */
final class CopyProgressTest {
    private static final PartitionMove MOVE = new PartitionMove(new TopicId(1, 1), t(0), 0, List.of(1), List.of(2));

    private static ReassignmentStatus status(ReassignmentStatus.Step step) {
        return new ReassignmentStatus(
                "r",
                "me",
                ReassignmentStatus.State.RUNNING,
                0,
                1,
                0,
                DailyWindow.ALWAYS,
                0,
                0,
                List.of(new ReassignmentStatus.Move(MOVE, step, "")));
    }

    private static CopyProgress copying(long sizeBytes, long lagBytes) {
        return CopyProgress.of(
                status(ReassignmentStatus.Step.COPYING),
                new Layouts("--")
                        .put(
                                state(0, 1, List.of(2, 1), List.of(1), 1),
                                sizeBytes,
                                "r",
                                new BrokerReplicas.FollowerLag(2, 0, lagBytes, 0))
                        .layout());
    }

    @Test
    void shouldCallTheLastTenthCatchingUp() {
        assertThat(copying(1_000, 100).moves().get(0).status().step()).isEqualTo(ReassignmentStatus.Step.COPYING);
        assertThat(copying(1_000, 99).moves().get(0).status().step()).isEqualTo(ReassignmentStatus.Step.CATCHING_UP);
    }

    @Test
    void shouldCountOnlyTheTailOfATieredPartition() {
        var unfetched = new BrokerReplicas.FollowerLag(2, 0, 10 * GB, 0);
        ClusterLayout moving = new Layouts("--")
                .tiered(state(0, 1, List.of(2, 1), List.of(1), 1), 700, "r", unfetched)
                .layout();

        CopyProgress progress = CopyProgress.of(status(ReassignmentStatus.Step.COPYING), moving);

        assertThat(progress.totalBytes()).isEqualTo(700);
        assertThat(progress.bytesLeft()).isEqualTo(700);
    }

    @Test
    void shouldNeverSayThatNothingIsLeftBeforeItIsCopied() {
        ClusterLayout offline = new Layouts("--")
                .put(state(0, 0, List.of(1), List.of(), 1), GB, "r")
                .layout();

        assertThat(CopyProgress.of(
                                status(ReassignmentStatus.Step.QUEUED),
                                new Layouts("--").add(GB, 1).layout())
                        .bytesLeft())
                .isEqualTo(GB);
        assertThat(CopyProgress.of(status(ReassignmentStatus.Step.BLOCKED), offline)
                        .isKnown())
                .isFalse();
    }

    @Test
    void shouldDivideWhatIsLeftByWhatTheRateGainsOnTheInflow() {
        CopyProgress now = copying(1_200, 600);

        CopyRate rate = CopyRate.UNKNOWN.next(copying(1_000, 900), now, 10);

        assertThat(rate.bytesPerSecond()).isEqualTo(50);
        assertThat(rate.inflowBytesPerSecond()).isEqualTo(20);
        assertThat(rate.etaSeconds(now)).contains(20L);
        assertThat(CopyRate.UNKNOWN.next(copying(1_000, 500), now, 10).etaSeconds(now))
                .isEmpty();
    }

    @Test
    void shouldNeedTheInflowOfTheBusiestBatchForEachNewCopy() {
        Layouts before = new Layouts("---").add(0, 1).add(0, 1).add(0, 1);
        ClusterLayout now = new Layouts("---").add(1, 1).add(100, 1).add(10, 1).layout();
        List<PartitionMove> moves = before.planner().setReplicationFactors(Map.of("t", 3)).moves().stream()
                .map(Plan.Move::move)
                .toList();

        assertThat(CopyRate.bytesToKeepUp(moves, 2, before.layout(), now)).isEqualTo(220);
    }

    @Test
    void shouldVerifyByWhatBrokersHoldWhateverTheControllerSays() {
        ReassignmentStatus done = status(ReassignmentStatus.Step.DONE);

        assertThat(Verification.problems(done, new Layouts("--").add(GB, 2).layout()))
                .isEmpty();
        assertThat(lines(Verification.problems(done, copying(GB, 1).layout())))
                .containsExactly(
                        "t-0: its replicas are [2, 1], not the target [2]",
                        "t-0: only [1] of [2, 1] are in sync",
                        "t-0: its leader is broker 1, not the preferred 2",
                        "t-0: broker 1 still throttles it");
    }
}
