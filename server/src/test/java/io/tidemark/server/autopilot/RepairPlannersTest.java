package io.tidemark.server.autopilot;

import static io.tidemark.server.autopilot.ModelCluster.GB;
import static io.tidemark.server.autopilot.ModelCluster.MB;
import static io.tidemark.server.autopilot.ModelCluster.lines;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.server.autopilot.ModelCluster.Part;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RepairPlannersTest {
    // Cruise Control #642: healing waited for load figures.
    @Test
    void shouldRebuildAtTheFirstReadingAndTheWeakestFirst() {
        var cluster = new ModelCluster("----");
        cluster.add("large", 1, 9 * GB, 1, 2, 3);
        cluster.add("weak", 1, GB, 1, 2, 3).get(0).lagging.add(2);
        cluster.add("whole", 1, GB, 1, 2, 4);
        cluster.pinned.add("large");
        cluster.lose(3);

        DutyPlanner.Advice advice = cluster.advise(Duty.REBUILD);

        assertThat(lines(advice.plan())).containsExactly("weak-0 [1, 2, 4]", "large-0 [1, 2, 4]");
        assertThat(advice.reason()).isEqualTo("broker 3 has been down for over 15 min and holds 2 replicas");
    }

    @Test
    void shouldOnlyWatchABrokerThatIsDown() {
        var cluster = new ModelCluster("---");
        cluster.add("t", 1, GB, 1, 3);
        cluster.stop(3);

        assertThat(cluster.run(1)).isEmpty();
        assertThat(cluster.advise(Duty.REBUILD).reason())
                .isEqualTo("broker 3 has been down for 5 min and is rebuilt after 15 min");
    }

    // Cruise Control #1423: one topic that could not be fixed blocked all.
    @Test
    void shouldRebuildWhatHasAPlaceAndListTheRest() {
        var cluster = new ModelCluster("---");
        cluster.add("three", 1, GB, 1, 2, 3);
        cluster.add("two", 1, GB, 3, 1);
        cluster.add("one", 1, GB, 3);
        cluster.lose(3);

        assertThat(lines(cluster.advise(Duty.REBUILD).plan()))
                .containsExactly(
                        "two-0 [2, 1]",
                        "one-0: it has no leader to copy from",
                        "three-0: all usable brokers have it already, so none can replace broker 3");
    }

    // Cruise Control #664: a dead target stalled a move forever.
    @Test
    void shouldChooseAnotherReceiverOnceTheFirstIsGone() {
        var cluster = new ModelCluster("-----");
        cluster.add("t", 1, GB, 1, 2, 3);
        cluster.lose(3);
        assertThat(lines(cluster.start(Duty.REBUILD, State.RUNNING))).containsExactly("t-0 [1, 2, 4]");
        assertThat(lines(cluster.advise(Duty.REBUILD).plan())).isEmpty();

        cluster.stop(4);
        assertThat(cluster.obsolete()).isEmpty();
        cluster.lose(4);
        assertThat(cluster.obsolete()).containsExactly("t-0");
        cluster.planners = new Planners(SafetyRules.without(SafetyRule.DEAD_TARGET_IS_REPLANNED));
        assertThat(cluster.obsolete()).isEmpty();

        cluster.runs.clear();
        assertThat(lines(cluster.advise(Duty.REBUILD).plan())).containsExactly("t-0 [1, 2, 5]");
    }

    @Test
    void shouldCopyALastReplicaAlthoughOnlyOneOfTwoCanBeReplaced() {
        var cluster = new ModelCluster("----");
        cluster.add("t", 1, GB, 1, 2, 3);
        cluster.lose(2);
        cluster.lose(3);

        assertThat(lines(cluster.start(Duty.REBUILD, State.RUNNING)))
                .containsExactly(
                        "t-0 [1, 4, 3]", "t-0: all usable brokers have it already, so none can replace broker 3");
        assertThat(cluster.obsolete()).isEmpty();
    }

    @Test
    void shouldKeepARebuildUnderANewControllerUntilItsBrokerIsInSync() {
        var cluster = new ModelCluster("---");
        cluster.add("t", 2, GB, 1, 2).get(0).lagging.add(2);
        cluster.lose(2);
        cluster.start(Duty.REBUILD, State.RUNNING);

        cluster.gone.clear();
        assertThat(cluster.obsolete()).isEmpty();
        cluster.down.clear();
        cluster.racks.put(2, "");
        assertThat(cluster.obsolete()).containsExactly("t-1");
    }

    @Test
    void shouldRebuildInAUsedRackWhenTheFreeOneIsFull() {
        var cluster = new ModelCluster("abba");
        cluster.add("t", 2, 10 * GB, 1, 2);
        cluster.disk(3, "/a").otherBytes = 80 * GB;
        cluster.lose(2);

        assertThat(lines(cluster.advise(Duty.REBUILD).plan())).containsExactly("t-1 [1, 3]", "t-0 [1, 4]");
    }

    @Test
    void shouldCountATieredReplicaWithItsLocalSize() {
        var cluster = new ModelCluster("---");
        cluster.add("t", 2, 30 * GB, 1, 2).forEach(part -> part.tailBytes = MB);
        cluster.disk(3, "/a").otherBytes = 40 * GB;
        cluster.lose(2);
        String refusal = "t-0: the disk of broker 3 would be 100 % full, above the limit of 90 %";

        Plan plan = cluster.start(Duty.REBUILD, State.RUNNING);

        assertThat(lines(plan)).containsExactly("t-1 [1, 3]", refusal);
        assertThat(plan.copyBytes()).isEqualTo(MB);
        assertThat(lines(cluster.advise(Duty.REBUILD).plan())).containsExactly(refusal);
        cluster.planners = new Planners(SafetyRules.without(SafetyRule.PLAN_COUNTS_LOCAL_SIZE));
        assertThat(lines(cluster.advise(Duty.REBUILD).plan())).containsExactly("t-0 [1, 3]");
    }

    @Test
    void shouldCancelOnlyWhatAReceiverHasNoRoomFor() {
        var cluster = new ModelCluster("---");
        Part first = cluster.add("t", 3, 10 * GB, 1, 2).get(2);
        cluster.lose(2);
        cluster.start(Duty.REBUILD, State.RUNNING);
        first.replicas = List.of(1, 2, 3);
        first.adding = List.of(3);

        cluster.disk(3, "/a").otherBytes = 60 * GB;
        assertThat(cluster.obsolete()).isEmpty();
        cluster.disk(3, "/a").otherBytes = 61 * GB;
        assertThat(cluster.obsolete()).containsExactly("t-0");
        cluster.disk(3, "/a").otherBytes = 85 * GB;
        assertThat(cluster.obsolete()).containsExactly("t-1", "t-0");
    }

    @Test
    void shouldNotRepeatAMoveThatOverfilledItsReceiverUntilThatHasMoreRoomOrADayHasPassed() {
        var cluster = new ModelCluster("---");
        cluster.add("t", 1, 10 * GB, 1, 2);
        cluster.disk(3, "/a").otherBytes = 80 * GB;
        cluster.lose(2);
        cluster.start(Duty.REBUILD, State.RUNNING);

        // The copy's indexes take the disk past the limit, and go with the cancel.
        cluster.disk(3, "/a").otherBytes = 80 * GB + 50 * MB;
        assertThat(cluster.obsolete()).containsExactly("t-0");
        cluster.runs.clear();
        cluster.disk(3, "/a").otherBytes = 80 * GB;
        assertThat(lines(cluster.advise(Duty.REBUILD).plan()))
                .containsExactly("t-0: the disk of broker 3 would be 91 % full, above the limit of 90 %");

        cluster.disk(3, "/a").otherBytes = 79 * GB;
        assertThat(lines(cluster.start(Duty.REBUILD, State.RUNNING))).containsExactly("t-0 [1, 3]");
        cluster.disk(3, "/a").otherBytes = 80 * GB;
        assertThat(cluster.obsolete()).isEmpty();

        cluster.runs.clear();
        cluster.pass(Duration.ofDays(1));
        assertThat(lines(cluster.advise(Duty.REBUILD).plan())).containsExactly("t-0 [1, 3]");
    }

    @Test
    void shouldPlanNoMoreThanOneReassignmentTakes() {
        var cluster = new ModelCluster("---");
        cluster.add("t", ReassignmentSpec.MAX_MOVES + 7, MB, 1, 2);
        cluster.lose(2);

        Plan plan = cluster.advise(Duty.REBUILD).plan();

        assertThat(plan.moves()).hasSize(ReassignmentSpec.MAX_MOVES);
        assertThat(plan.deferred()).isEqualTo(7);
    }

    // Redpanda #5839: a full node was nearly emptied, because its deleted files were still there.
    @Test
    void shouldEndAReliefAtItsGoalAlthoughNoFileIsFreed() {
        ModelCluster cluster = withFullDisk();
        assertThat(cluster.advise(Duty.DISK).reason())
                .isEqualTo("/a of broker 1 is 85 % full and is relieved if that lasts for 10 min");

        assertThat(cluster.run(2)).hasSize(10).allMatch(moved -> moved.duty() == Duty.DISK);
        cluster.planners = new Planners(SafetyRules.ALL);

        assertThat(cluster.run(50)).isEmpty();
        assertThat(cluster.on(1)).hasSize(10);
    }

    @Test
    void shouldCountWhatIsLeavingAndCancelItWhenTheDiskHasRoom() {
        ModelCluster cluster = withFullDisk();
        cluster.advise(Duty.DISK);
        cluster.start(Duty.DISK, State.RUNNING);
        assertThat(lines(cluster.advise(Duty.DISK).plan())).isEmpty();

        cluster.disk(1, "/a").otherBytes = 56 * GB;
        assertThat(cluster.obsolete()).isEmpty();
        cluster.disk(1, "/a").otherBytes = 55 * GB;
        assertThat(cluster.obsolete()).isEmpty();
        assertThat(cluster.obsolete()).hasSize(10);
    }

    @Test
    void shouldTakeNoReceiverPastTheGoal() {
        ModelCluster cluster = withFullDisk();
        cluster.disk(2, "/a").otherBytes = 52 * GB;

        assertThat(cluster.run(1)).hasSize(3);
        assertThat(lines(cluster.advise(Duty.DISK).plan()))
                .contains("t-0: the disk of broker 2 would be 76 % full, above the limit of 75 %");

        cluster.disk(2, "/a").otherBytes = 48 * GB;
        assertThat(cluster.run(1)).hasSize(4);
        assertThat(lines(cluster.advise(Duty.DISK).plan())).isEmpty();
        cluster.disk(2, "/a").otherBytes = 0;
        assertThat(cluster.run(1)).hasSize(3);
    }

    @Test
    void shouldListAPinnedTopicOnAFullDisk() {
        ModelCluster cluster = withFullDisk();
        cluster.pinned.add("t");

        assertThat(cluster.run(1)).isEmpty();
        assertThat(lines(cluster.advise(Duty.DISK).plan())).contains("t-0: its topic is pinned");
    }

    @Test
    void shouldMoveTheSmallestReplicaOfTheFullDirectoryThatSuffices() {
        var cluster = new ModelCluster("--");
        cluster.disk(1, "/b");
        cluster.add("giant", 1, 60 * GB, 1);
        cluster.add("large", 1, 20 * GB, 1);
        cluster.add("small", 5, GB, 1);
        cluster.add("elsewhere", 1, 10 * GB, 1).get(0).directory = "/b";
        cluster.advise(Duty.DISK);

        assertThat(lines(cluster.advise(Duty.DISK).plan())).containsExactly("large-0 [2]");
    }

    @Test
    void shouldRelieveTwoDirectoriesOfOneFileSystemOnce() {
        ModelCluster cluster = withFullDisk();
        cluster.add("b", 20, GB, 1).forEach(part -> part.directory = "/b");
        cluster.disk(1, "/b").otherBytes = 65 * GB;
        cluster.advise(Duty.DISK);

        assertThat(cluster.advise(Duty.DISK).plan().copyBytes()).isEqualTo(10 * GB);
    }

    @Test
    void shouldGiveABrokerWithOneLowDirectoryNothingButARebuild() {
        var cluster = new ModelCluster("aab");
        cluster.add("t", 4, GB, 1, 2);
        cluster.disk(3, "/b").otherBytes = 99 * GB;
        assertThat(cluster.run(1)).isEmpty();
        cluster.disk(3, "/b").low = true;
        assertThat(cluster.run(1)).isEmpty();

        cluster.lose(2);
        assertThat(cluster.run(1)).hasSize(4);
    }

    @Test
    void shouldSpreadOverRacksWhatIsNotPinnedAndFits() {
        var cluster = new ModelCluster("aab");
        cluster.add("t", 2, 10 * GB, 1, 2);
        cluster.add("pinned", 1, MB, 1, 2);
        cluster.pinned.add("pinned");
        cluster.disk(3, "/a").otherBytes = 60 * GB;

        assertThat(lines(cluster.start(Duty.RACKS, State.RUNNING)))
                .containsExactly("t-1 [1, 3]", "t-0: the disk of broker 3 would be 80 % full, above the limit of 75 %");
        assertThat(cluster.obsolete()).isEmpty();
        cluster.racks.put(2, "b");
        assertThat(cluster.obsolete()).containsExactly("t-1");
    }

    @Test
    void shouldSayThatARebuildHasLeftAPinnedPartitionInTooFewRacks() {
        var cluster = new ModelCluster("aab");
        cluster.add("pinned", 1, MB, 1, 3);
        cluster.pinned.add("pinned");
        assertThat(cluster.advise(Duty.RACKS).reason()).isEmpty();
        cluster.lose(3);
        cluster.run(1);
        cluster.join("b");

        DutyPlanner.Advice advice = cluster.advise(Duty.RACKS);

        assertThat(lines(advice.plan())).isEmpty();
        assertThat(advice.reason()).isEqualTo("autopilot.pinned keeps 1 partition in too few racks");
    }

    @Test
    void shouldNameALiveBrokerWhoseDisksAreUnknown() {
        var cluster = new ModelCluster("---");
        cluster.stop(3);
        Reading all = cluster.next();
        var reports = new TreeMap<>(all.reports());
        reports.remove(2);
        var partial = new Reading(all.nanos(), all.wallMs(), all.view(), all.layout(), reports, all.pinned());

        assertThat(cluster.planner(Duty.DISK).advise(partial).reason())
                .isEqualTo("broker 2 has not reported its disks");
    }

    private static ModelCluster withFullDisk() {
        var cluster = new ModelCluster("--");
        cluster.spread("t", 40, GB, 1);
        cluster.disk(1, "/a").otherBytes = 65 * GB;
        return cluster;
    }
}
