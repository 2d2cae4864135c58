package io.tidemark.client.reassign;

import static io.tidemark.client.reassign.Layouts.GB;
import static io.tidemark.client.reassign.Layouts.lines;
import static io.tidemark.client.reassign.Layouts.state;
import static io.tidemark.client.reassign.Layouts.t;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Plan and check: each goal and each hard rule by an example. */
final class PlannerTest {
    @Test
    void shouldGiveANewBrokerTheSmallestByCountAndItsShareByBytes() {
        Planner planner = new Layouts("--")
                .add(GB, 1)
                .add(2 * GB, 1)
                .add(8 * GB, 1)
                .add(10 * GB, 1)
                .planner();

        assertThat(planner.addBrokers(Set.of(2), Planner.Objective.COUNT).copyBytes())
                .isEqualTo(3 * GB);
        assertThat(planner.addBrokers(Set.of(2), Planner.Objective.BYTES).copyBytes())
                .isEqualTo(10 * GB);
    }

    @Test
    void shouldPlanToCopyOnlyTheTailOfATieredPartition() {
        // Its local log of 10 GB would take the target above the disk limit.
        Layouts cluster = new Layouts("--").used(2, 85).tiered(Layouts.state(0, 0, List.of(1), List.of(1), 1), GB, "");

        Plan plan = cluster.planner().decommission(Set.of(1));

        assertThat(lines(plan)).containsExactly("t-0 [2]");
        assertThat(plan.copyBytes()).isEqualTo(GB);
        assertThat(PlanEffect.of(plan, cluster.layout()).secondsAt(GB)).isEqualTo(1);
    }

    @Test
    void shouldBalanceLeadersByTheReplicasThatMoveAnyway() {
        Layouts cluster =
                new Layouts("----").add(GB, 3, 2).add(GB, 1, 3).add(GB, 2, 1).add(GB, 3, 1);

        assertThat(lines(cluster.planner().addBrokers(Set.of(4), Planner.Objective.BYTES)))
                .containsExactly("t-0 [4, 2]", "t-2 [2, 4]");
    }

    @Test
    void shouldExchangeReplicasWhenOnlyBytesAreUneven() {
        Layouts cluster =
                new Layouts("--").add(9 * GB, 1).add(9 * GB, 1).add(GB, 2).add(GB, 2);

        assertThat(cluster.planner().rebalance(Planner.Objective.COUNT).moves()).isEmpty();
        assertThat(lines(cluster.planner().rebalance(Planner.Objective.BYTES))).containsExactly("t-0 [2]", "t-2 [1]");
    }

    @Test
    void shouldPutASuccessorOfTheSameRackInTheLeavingBrokersPosition() {
        Layouts cluster = new Layouts("abcab").add(GB, 1, 2, 3).add(GB, 5, 3, 1);

        assertThat(lines(cluster.planner().decommission(Set.of(2)))).containsExactly("t-0 [1, 5, 3]");
        assertThat(lines(cluster.down(2).planner().replace(Map.of(2, 5)))).containsExactly("t-0 [1, 5, 3]");
    }

    @Test
    void shouldGiveUpAReplicaOrARackOnlyWhenAllowed() {
        Layouts three = new Layouts("----").drained(4).add(GB, 1, 2, 3);
        Layouts racks = new Layouts("aba").add(GB, 1, 2);

        assertThat(lines(three.planner().decommission(Set.of(2))))
                .containsExactly("t-0: replication factor 3 needs more brokers than the 2 that can hold it");
        assertThat(lines(three.planner(PlacementRules.Waiver.FEWER_REPLICAS).decommission(Set.of(2))))
                .containsExactly("t-0 [1, 3]");
        assertThat(lines(racks.planner().decommission(Set.of(2))))
                .containsExactly("t-0: its racks would go from 2 to 1");
        assertThat(lines(racks.planner(PlacementRules.Waiver.FEWER_RACKS).decommission(Set.of(2))))
                .containsExactly("t-0 [1, 3]");
    }

    @Test
    void shouldCountOldAndNewCopiesTogetherForADisksPeak() {
        Layouts cluster =
                new Layouts("--").used(2, 70).add(30 * GB, 2).add(15 * GB, 1).add(10 * GB, 1);

        Plan plan = cluster.planner().move(Map.of(t(0), List.of(1), t(1), List.of(2), t(2), List.of(2)));

        assertThat(lines(plan))
                .containsExactly(
                        "t-0 [1]", "t-1 [2]", "t-2: the disk of broker 2 would be 95 % full, above the limit of 90 %");
        assertThat(PlanEffect.of(plan, cluster.layout()).brokers().get(1).peakDiskPercent())
                .isEqualTo(85);
        assertThat(PlanEffect.of(plan, cluster.layout()).secondsAt(GB)).isEqualTo(30);
    }

    @Test
    void shouldDropTheReplicaThatIsOutOfSyncAndListWhatCannotChange() {
        List<Integer> all = List.of(1, 2, 3);
        Layouts cluster = new Layouts("---")
                .put(state(0, 0, all, List.of(1, 2), 2), GB, "")
                .put(state(1, 0, all, all, 3), GB, "")
                .put(state(2, 0, all, List.of(), 1), GB, "")
                .put(state(3, 0, all), GB, "r-1");

        assertThat(lines(cluster.planner().setReplicationFactors(Map.of("t", 2))))
                .containsExactly(
                        "t-0 [1, 2]",
                        "t-1: replication factor 2 is below min.insync.replicas=3",
                        "t-2: it has no leader to copy from",
                        "t-3: reassignment r-1 is moving it");
    }

    @Test
    void shouldRepairRacksWithoutTouchingTheLeader() {
        assertThat(lines(new Layouts("aabc")
                        .add(GB, 1, 2, 3)
                        .add(GB, 1, 3)
                        .planner()
                        .repairRacks()))
                .containsExactly("t-0 [1, 4, 3]");
    }

    @Test
    void shouldPassLeadershipAlongAChainOfBrokers() {
        assertThat(lines(new Layouts("---")
                        .add(GB, 1)
                        .add(GB, 1, 2)
                        .add(GB, 2, 3)
                        .planner()
                        .leaders()))
                .containsExactly("t-1 [2, 1]", "t-2 [3, 2]");
    }

    @Test
    void shouldAccountForEveryMoveBeyondTheLimits() {
        Plan whole = new Layouts("--")
                .add(9 * GB, 1)
                .add(3 * GB, 1)
                .add(3 * GB, 1)
                .add(GB, 1)
                .add(GB, 1)
                .planner()
                .decommission(Set.of(1));

        Plan plan = whole.limitedTo(2, 5 * GB);

        assertThat(lines(plan))
                .containsExactly("t-1 [2]", "t-3 [2]", "t-0: this move alone exceeds the plan's byte limit");
        assertThat(plan.deferred()).isEqualTo(2);
    }

    @Test
    void shouldRefuseGoalsThatNameWhatIsNotThere() {
        Planner planner = new Layouts("--").drained(2).add(GB, 1).planner();

        assertThatThrownBy(() -> planner.addBrokers(Set.of(2), Planner.Objective.COUNT))
                .hasMessage("broker 2 is drained");
        assertThatThrownBy(() -> planner.decommission(Set.of(9)))
                .hasMessage("broker 9 is not live and holds no replicas");
        assertThatThrownBy(() -> planner.setReplicationFactors(Map.of("u", 1))).hasMessageContaining("no topic u");
        assertThatThrownBy(() -> planner.move(Map.of(t(1), List.of(1)))).hasMessageContaining("no partition t-1");
    }

    @Test
    void shouldKeepAPlanValidWhileReplicasAreAtItsOriginOrItsTarget() {
        // given
        Plan plan = new Layouts("---")
                .add(GB, 1)
                .add(GB, 1)
                .add(GB, 1)
                .add(GB, 1)
                .add(GB, 1)
                .planner()
                .replace(Map.of(1, 2));
        Layouts later = new Layouts("---")
                .put(state(0, 7, List.of(1)), GB, "")
                .add(GB, 2)
                .add(GB, 3)
                .put(state(3, 0, List.of(1)), GB, "r-1");

        // when
        PlanCheck check = PlanCheck.of(plan, later.layout(), Layouts.RULES);

        // then
        assertThat(check.remaining().moves())
                .extracting(each -> each.move().partitionEpoch())
                .containsExactly(7);
        assertThat(check.staleEpochs()).isOne();
        assertThat(check.alreadyDone()).isOne();
        assertThat(lines(check.conflicts()))
                .containsExactly(
                        "t-2: its replicas are [3], not [1] as planned",
                        "t-3: reassignment r-1 is moving it",
                        "t-4: there is no such partition");
    }

    @Test
    void shouldExchangeABusyReplicaForTheSmallestIdleOneByLoad() {
        ClusterLayout earlier = new Layouts("--")
                .add(GB, 1)
                .add(GB, 1)
                .add(3 * GB, 2)
                .add(GB, 2)
                .layout();
        Layouts cluster =
                new Layouts("--").add(2 * GB, 1).add(2 * GB, 1).add(3 * GB, 2).add(GB, 2);
        Planner planner = cluster.planner().withInflowSince(earlier, 1_000);

        Plan plan = planner.rebalance(Planner.Objective.LOAD);

        assertThat(planner.rebalance(Planner.Objective.BYTES).moves()).isEmpty();
        assertThat(lines(plan)).containsExactly("t-0 [2]", "t-3 [1]");
        assertThat(plan.copyBytes()).isEqualTo(3 * GB);
        assertThat(cluster.apply(plan)
                        .planner()
                        .withInflowSince(earlier, 1_000)
                        .rebalance(Planner.Objective.LOAD)
                        .moves())
                .isEmpty();
    }
}
