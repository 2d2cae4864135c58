package io.tidemark.server.autopilot;

import static io.tidemark.server.autopilot.ModelCluster.GB;
import static io.tidemark.server.autopilot.ModelCluster.MB;
import static io.tidemark.server.autopilot.ModelCluster.lines;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.server.autopilot.ModelCluster.Part;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TuningPlannersTest {
    // Redpanda #9261: a new node got whole topics.
    @Test
    void shouldGiveANewBrokerAShareOfEachTopic() {
        var cluster = new ModelCluster("---");
        cluster.spread("small", 48, MB, 3);
        cluster.spread("large", 12, GB, 3);
        cluster.spread("single", 24, 9 * MB, 1);
        cluster.join("");

        assertThat(cluster.run(1))
                .hasSize(51)
                .allMatch(moved -> moved.move().adding().equals(List.of(4)));

        for (int broker = 1; broker <= 4; broker++) {
            assertThat(cluster.on(broker)
                            .collect(Collectors.groupingBy(part -> part.name.topic(), Collectors.counting())))
                    .isEqualTo(Map.of("small", 36L, "large", 9L, "single", 6L));
            assertThat(cluster.ledBy(broker).count()).isBetween(20L, 22L);
        }
        assertThat(cluster.run(26)).isEmpty();
    }

    @Test
    void shouldFillOnlyAsFarAsRacksAllow() {
        var cluster = new ModelCluster("abc");
        cluster.spread("t", 30, MB, 3);
        cluster.join("c");
        cluster.join("c");

        assertThat(cluster.run(26)).hasSize(20);
        assertThat(IntStream.rangeClosed(1, 5).mapToLong(id -> cluster.on(id).count()))
                .containsExactly(30L, 30L, 10L, 10L, 10L);
    }

    @Test
    void shouldFillTheReplacementOfARebuiltBrokerAtOnce() {
        var cluster = new ModelCluster("----");
        cluster.spread("t", 16, MB, 3);
        cluster.lose(4);
        assertThat(cluster.run(1)).hasSize(12);

        cluster.join("");

        assertThat(cluster.run(1)).hasSize(12);
    }

    @Test
    void shouldNotTakeHalfOfAnExchangeForAnImbalance() {
        var cluster = new ModelCluster("---");
        var large = cluster.add("t", 4, GB, 1).get(0);
        cluster.add("u", 2, GB, 2);
        cluster.add("v", 2, GB, 3);
        var secondHalf = new PartitionMove(ModelCluster.TOPIC_ID, large.name, 0, List.of(1), List.of(2));

        cluster.record(
                Optional.of(Duty.LOAD),
                List.of(secondHalf),
                ReassignmentStatus.State.RUNNING,
                ReassignmentStatus.Step.QUEUED);

        assertThat(cluster.advise(Duty.FILL).plan().moves()).isEmpty();
    }

    @Test
    void shouldFillADiskByItsHighestReadingOfTheDay() {
        var cluster = new ModelCluster("--");
        cluster.add("t", 20, GB, 1);
        cluster.disk(2, "/a").otherBytes = 70 * GB;
        assertThat(lines(cluster.advise(Duty.FILL).plan()))
                .containsExactly("t-0: the disk of broker 2 would be 71 % full, above the limit of 70 %");

        cluster.disk(2, "/a").otherBytes = 66 * GB;

        assertThat(cluster.run(24)).isEmpty();
        assertThat(cluster.run(3)).hasSize(4);
    }

    @Test
    void shouldNotFillADiskPastItsDailyPeakInSeveralPlans() {
        var cluster = new ModelCluster("--");
        cluster.add("t", 40, GB, 1);
        cluster.disk(2, "/a").otherBytes = 66 * GB;
        cluster.advise(Duty.FILL);

        cluster.disk(2, "/a").otherBytes = 0;

        assertThat(cluster.run(20)).hasSize(4);
    }

    @Test
    void shouldCancelAWaitingFillThatKeepsReplicasOnAFullDiskOrMovesAPinnedTopic() {
        var cluster = new ModelCluster("--");
        cluster.add("t", 4, GB, 1);
        cluster.start(Duty.FILL, State.WAITING);
        assertThat(cluster.obsolete()).isEmpty();
        assertThat(lines(cluster.advise(Duty.FILL).plan())).isEmpty();

        cluster.pinned.add("t");
        assertThat(cluster.obsolete()).hasSize(2);
        cluster.pinned.clear();
        cluster.disk(1, "/a").otherBytes = 80 * GB;
        assertThat(cluster.obsolete()).hasSize(2);
    }

    enum Upset {
        NONE,
        NEW_CONTROLLER,
        CLOCK_JUMP,
        RECORD_DROPPED,
        RECORD_NEVER_SEEN
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveAnOperatorsMovesAloneForADay(Upset upset) {
        var cluster = new ModelCluster("--");
        List<Part> parts = cluster.add("t", 4, MB, 2);
        cluster.advise(Duty.FILL);
        cluster.moveAsOperator(parts, 1);
        cluster.runs.removeIf(run -> upset == Upset.RECORD_NEVER_SEEN);
        assertThat(cluster.run(12)).isEmpty();

        switch (upset) {
            case NEW_CONTROLLER -> cluster.planners = new Planners(SafetyRules.ALL);
            case CLOCK_JUMP -> cluster.wallMs += Duration.ofDays(9).toMillis();
            case RECORD_DROPPED -> cluster.runs.clear();
            default -> {}
        }

        assertThat(cluster.run(11)).isEmpty();
        assertThat(cluster.run(2)).hasSize(2);
    }

    // CockroachDB #93540: stale load figures made leases thrash.
    @Test
    void shouldMoveAHotPartitionOnce() {
        ModelCluster cluster = withBusyLeader("t", 10);

        assertThat(cluster.run(24)).isEmpty();
        cluster.pass(Duration.ofMinutes(1));
        assertThat(cluster.advise(Duty.LEADERS).reason())
                .isEqualTo(
                        "broker 1 sends 150.0 MB/s against a mean of 50.0 MB/s (in the long run 150.0 MB/s against 50.0 MB/s)");
        assertThat(cluster.run(1))
                .extracting(moved -> moved.move().to())
                .containsExactly(List.of(2, 1, 3), List.of(3, 2, 1));
        assertThat(cluster.advise(Duty.LEADERS).reason()).isEmpty();
        assertThat(cluster.run(72)).isEmpty();
    }

    @Test
    void shouldMisjudgeAnEvenClusterIfAChangeOfLeaderLosesTheRate() {
        ModelCluster cluster = withBusyLeader("t", 10);
        cluster.planners = new Planners(SafetyRules.without(SafetyRule.RATE_SURVIVES_LEADER_CHANGE));
        cluster.run(24);
        cluster.advise(Duty.LEADERS);
        cluster.moveAsOperator(cluster.parts.subList(0, 1), 2, 1, 3);
        cluster.moveAsOperator(cluster.parts.subList(3, 4), 3, 2, 1);

        assertThat(cluster.advise(Duty.LEADERS).reason()).startsWith("broker 1 sends 50.0 MB/s against a mean of 16.7");
    }

    @Test
    void shouldLeaveLeadersOfLittleTrafficAndOfInternalAndPinnedTopics() {
        ModelCluster pinned = withBusyLeader("t", 10);
        pinned.pinned.add("t");

        assertThat(pinned.run(26)).isEmpty();
        assertThat(withBusyLeader("__consumer_offsets", 10).run(26)).isEmpty();
        assertThat(withBusyLeader("t", 0.49).run(26)).isEmpty();
        assertThat(withBusyLeader("t", 0.51).run(26)).hasSize(2);
    }

    @Test
    void shouldCountWhatFollowersServeWhereTheyAre() {
        var cluster = new ModelCluster("--");
        cluster.spread("t", 8, MB, 2).forEach(part -> part.written = hour -> 10);
        cluster.parts.get(0).readersOfLast = 8;

        assertThat(cluster.run(26))
                .hasSize(4)
                .allMatch(moved -> moved.move().to().equals(List.of(1, 2)));
    }

    @Test
    void shouldEvenOutANewHotSpotWithinADayAndAHalf() {
        var cluster = new ModelCluster("----");
        cluster.spread("t", 48, MB, 3).forEach(part -> part.written = hour -> 1);
        assertThat(cluster.run(72)).isEmpty();

        cluster.ledBy(1).forEach(part -> part.written = hour -> 3);

        assertThat(cluster.run(4)).isEmpty();
        assertThat(cluster.run(32)).allMatch(moved -> moved.duty() == Duty.LEADERS);
        for (int broker = 1; broker <= 4; broker++) {
            assertThat(written(cluster.ledBy(broker))).isLessThanOrEqualTo(1.25 * 18);
        }
        assertThat(cluster.run(72)).isEmpty();
    }

    @Test
    void shouldExchangeReplicasOfABrokerThatReceivesTooMuch() {
        var cluster = new ModelCluster("----");
        cluster.spread("t", 32, MB, 1);
        cluster.on(1).forEach(part -> part.written = hour -> 10);

        assertThat(cluster.run(72)).hasSize(12).allMatch(moved -> moved.duty() == Duty.LOAD);

        for (int broker = 1; broker <= 4; broker++) {
            assertThat(cluster.on(broker)).hasSize(8);
            assertThat(written(cluster.on(broker))).isEqualTo(20);
        }
    }

    @Test
    void shouldTellTheInflowOfTheBusiestBrokerThroughAChangeOfLeader() {
        var cluster = new ModelCluster("---");
        cluster.add("t", 30, MB, 2, 1).forEach(part -> part.written = hour -> 2);
        cluster.advise(Duty.REBUILD);
        cluster.advise(Duty.REBUILD);
        cluster.lose(2);
        cluster.parts.forEach(part -> part.leaderEpoch++);

        List<PartitionMove> moves =
                ModelCluster.moves(cluster.advise(Duty.REBUILD).plan());

        assertThat(cluster.planners.inflow(moves.subList(0, 3))).isEqualTo(6 * MB);
        assertThat(cluster.planners.inflow(moves)).isEqualTo(Planners.MOVES_PER_BROKER * 2 * MB);
    }

    private static double written(Stream<Part> parts) {
        return parts.mapToDouble(part -> part.written.applyAsDouble(0)).sum();
    }

    /** Broker 1 leads the three partitions that have traffic. */
    private static ModelCluster withBusyLeader(String topic, double megabytesPerSecond) {
        var cluster = new ModelCluster("---");
        cluster.spread(topic, 9, MB, 3);
        cluster.ledBy(1).forEach(part -> {
            part.written = hour -> megabytesPerSecond;
            part.readers = 3;
        });
        return cluster;
    }
}
