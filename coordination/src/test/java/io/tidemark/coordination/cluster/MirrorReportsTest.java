package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.MirrorFixture.LINK;
import static io.tidemark.coordination.cluster.MirrorFixture.SOURCE;
import static io.tidemark.coordination.cluster.MirrorFixture.change;
import static io.tidemark.coordination.cluster.MirrorFixture.modes;
import static io.tidemark.coordination.cluster.MirrorFixture.offsets;
import static io.tidemark.coordination.cluster.MirrorFixture.promote;
import static io.tidemark.coordination.cluster.MirrorFixture.report;
import static io.tidemark.coordination.cluster.MirrorFixture.resume;
import static io.tidemark.coordination.cluster.TierFixture.FLOOR;
import static io.tidemark.coordination.cluster.TierFixture.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.TopicId;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MirrorReportsTest {
    private final ClusterFixture cluster = MirrorFixture.withMirror();

    @Test
    void shouldIgnoreAReportOfAnotherEpochOrTopicOrAfterTheSwitch() {
        MirrorReport.Stop stop = new MirrorReport.Stop("late");
        assertThat(report(cluster, new MirrorReport(TOPIC_ID, ClusterFixture.PARTITION, FLOOR - 1, stop))
                        .writes())
                .isEmpty();
        assertThat(report(cluster, new MirrorReport(new TopicId(1, 1), ClusterFixture.PARTITION, FLOOR, stop))
                        .writes())
                .isEmpty();
        change(cluster, promote());
        assertThat(report(cluster, stop).writes()).isEmpty();
        assertThat(report(cluster, new MirrorReport.StartAt(9, 9)).writes()).isEmpty();
    }

    @Test
    void shouldStopWithABoundedPrintableReason() {
        report(cluster, new MirrorReport.Stop("a\n\033" + "b".repeat(1_000)));

        assertThat(modes(cluster)).containsExactly(Mode.STOPPED, Mode.COPYING, Mode.COPYING);
        assertThat(cluster.partition().mirror().reason())
                .hasSize(300)
                .startsWith("a??b")
                .endsWith("...");
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR + 1);
    }

    @Test
    void shouldRaiseTheEpochUnlessTheSourceWouldUseThemUp() {
        report(cluster, new MirrorReport.RaiseEpoch(FLOOR + 40));
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR + 40);

        for (int hostile : List.of(Integer.MAX_VALUE, Integer.MIN_VALUE)) {
            report(cluster, new MirrorReport.RaiseEpoch(hostile));
            assertThat(cluster.partition().mirror().reason()).contains("leader epoch");
            change(cluster, resume());
        }
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR + 44);
    }

    @Test
    void shouldRaiseTheEpochByAWholePeriodForASourceThatIsAheadOfTheClock() {
        report(cluster, new MirrorReport.RaiseEpoch(FLOOR + 41));

        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR + ClockFloors.PERIOD);
    }

    @Test
    void shouldOnlyRaiseTheStartAndCountSkippedOffsetsUntilAResume() {
        report(cluster, new MirrorReport.StartAt(100, 30));
        assertThat(report(cluster, new MirrorReport.StartAt(90, 5)).writes()).isEmpty();
        report(cluster, new MirrorReport.StartAt(200, 12));
        assertThat(cluster.partition().mirror())
                .isEqualTo(new MirrorState(Mode.COPYING, LINK, SOURCE, 200, -1, -1, 42, NOW_MS, ""));

        change(cluster, resume());

        assertThat(cluster.partition().mirror().skippedOffsets()).isZero();
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR + 2);
    }

    @Test
    void shouldKeepTheTimeOfCatchingUpRisingAndNotInTheFuture() {
        cluster.timeIs(NOW_MS + 10);
        assertThat(report(cluster, new MirrorReport.CaughtUp(NOW_MS - 1)).writes())
                .isEmpty();
        report(cluster, new MirrorReport.CaughtUp(NOW_MS + 500));
        assertThat(cluster.partition().mirror().caughtUpMs()).isEqualTo(NOW_MS + 10);

        change(cluster, new MirrorChange.Resume(LINK, List.of("t"), true));
        assertThat(cluster.partition().mirror().caughtUpMs()).isEqualTo(-1);
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR);
    }

    @Test
    void shouldEndAResetOnlyForTheReplicasThatTheLeaderSaw() {
        change(cluster, new MirrorChange.Truncate(LINK, "t", offsets(7), Optional.empty()));
        int epoch = cluster.partition().partitionEpoch();
        assertThat(report(cluster, new MirrorReport.ResetDone(epoch - 1)).writes())
                .isEmpty();
        assertThat(report(cluster, new MirrorReport.Stop("no")).writes()).isEmpty();

        report(cluster, new MirrorReport.ResetDone(epoch));

        assertThat(cluster.partition().mirror()).isEqualTo(MirrorState.copying(LINK, SOURCE, NOW_MS));
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(FLOOR + 2);
    }
}
