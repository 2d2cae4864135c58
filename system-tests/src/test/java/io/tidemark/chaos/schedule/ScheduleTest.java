package io.tidemark.chaos.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.tidemark.chaos.cluster.ClusterPlan;
import io.tidemark.chaos.model.AutopilotPlan;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ScheduleTest {
    private static final ClusterPlan CLUSTER =
            new ClusterPlan(3, 3, ClusterPlan.NetworkKind.PROXY, ClusterPlan.DiskKind.INJECTED, Map.of(), List.of());
    private static final int SEEDS = 100;

    @Test
    void shouldBeAFunctionOfTheSeedAndSurviveItsFile() {
        for (Scenario scenario : Scenario.values()) {
            String json = RunFolder.JSON.toJson(tenMinutes(scenario, 1));

            assertThat(RunFolder.JSON.fromJson(json, Schedule.class)).isEqualTo(tenMinutes(scenario, 1));
            assertThat(tenMinutes(scenario, 2).rounds())
                    .isNotEqualTo(tenMinutes(scenario, 1).rounds());
        }
    }

    @Test
    void shouldAimAtTheCoordinatorOfAQueueAndKeepItInItsFile() {
        Schedule planned = tenMinutes(Scenario.RANDOM, 1).withQueues().withTransactions();
        Schedule read = RunFolder.JSON.fromJson(RunFolder.JSON.toJson(planned), Schedule.class);

        assertThat(read.info().workload().allGroups()).containsExactly(QueuePlan.GROUP);
        assertThat(read.rounds()).flatMap(Round::faults).anyMatch(fault -> fault.target() == Target.COORDINATOR);
    }

    @Test
    void shouldAimAtCoordinatorsWithGroupsAndKeepThemInItsFile() {
        Schedule plain = tenMinutes(Scenario.RANDOM, 1);
        Schedule read = RunFolder.JSON.fromJson(RunFolder.JSON.toJson(plain.withGroups()), Schedule.class);

        assertThat(read.info().workload().groupPlans()).hasSize(2);
        assertThat(read.rounds()).flatMap(Round::faults).anyMatch(fault -> fault.target() == Target.COORDINATOR);
        assertThat(plain.rounds()).flatMap(Round::faults).noneMatch(fault -> fault.target() == Target.COORDINATOR);
    }

    @Test
    void shouldKeepTransactionsInItsFileAndHaveNoneByDefault() {
        Schedule plain = tenMinutes(Scenario.RANDOM, 1);
        Schedule read = RunFolder.JSON.fromJson(
                RunFolder.JSON.toJson(plain.withTransactions().withGroups()), Schedule.class);

        assertThat(read.info().workload().transactions()).isTrue();
        assertThat(plain.info().workload().transactions()).isFalse();
    }

    @Test
    void shouldKeepOtherClientsInItsFileAndShortenTheExpirationForThem() {
        Schedule plain = tenMinutes(Scenario.RANDOM, 1);
        Schedule read = RunFolder.JSON.fromJson(
                RunFolder.JSON.toJson(
                        plain.withOtherClients().withTransactions().withGroups()),
                Schedule.class);

        assertThat(read.info().workload().otherClients()).isTrue();
        assertThat(read.cluster().brokerConfigs()).containsEntry("producer.id.expiration.ms", "30000");
        assertThat(plain.info().workload().otherClients()).isFalse();
        assertThat(plain.needsFakeTime()).isFalse();
    }

    @Test
    void shouldMixMovesLowDisksAndOneWrongClockAtATime() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Schedule schedule =
                    Scenario.RANDOM.schedule(seed, Duration.ofMinutes(10), Nemesis.withOneWrongClock(), 400, CLUSTER);

            assertThat(schedule.needsFakeTime()).isTrue();
            assertThat(schedule.rounds().stream()
                            .flatMap(round -> round.faults().stream())
                            .map(Fault::nemesis))
                    .as("seed %d", seed)
                    .contains(Nemesis.REASSIGNMENT, Nemesis.DISK_LOW, Nemesis.CLOCK_AT_START, Nemesis.CLOCK_STEP)
                    .doesNotContain(Nemesis.CLOCK_JUMP);
            assertThat(schedule.rounds())
                    .as("seed %d", seed)
                    .allSatisfy(round -> assertThat(round.faults())
                            .filteredOn(fault -> fault.nemesis().needsFakeTime())
                            .hasSizeLessThanOrEqualTo(1)
                            .extracting(Fault::target)
                            .isSubsetOf(Target.LEADER, Target.FOLLOWER, Target.CONTROLLER));
        }
    }

    @Test
    void shouldKeepItsClientInItsFileAndTakeAFileWithoutOneForNative() {
        Schedule plain = tenMinutes(Scenario.RANDOM, 1);
        JsonObject json =
                RunFolder.JSON.toJsonTree(plain.withClient(ClientKind.KAFKA)).getAsJsonObject();

        WorkloadPlan kafka =
                RunFolder.JSON.fromJson(json, Schedule.class).info().workload();
        assertThat(kafka.client()).isEqualTo(ClientKind.KAFKA);
        assertThat(kafka.producers()).contains(ProducerKind.NO_RETRIES);

        json.remove("client");
        assertThat(RunFolder.JSON.fromJson(json, Schedule.class)).isEqualTo(plain);
        assertThat(plain.info().workload().producers()).doesNotContain(ProducerKind.NO_RETRIES);
    }

    @Test
    void shouldPlanEveryNemesisAndEnoughFaultsWithAQuarterOfTheRoundsQuiet() {
        for (int seed = 0; seed < SEEDS; seed++) {
            List<Round> rounds = tenMinutes(Scenario.RANDOM, seed).rounds();

            assertThat(rounds.stream().flatMap(round -> round.faults().stream()).map(Fault::nemesis))
                    .as("seed %d", seed)
                    .containsAll(Nemesis.general())
                    .hasSizeGreaterThan(600 / 15);
            assertThat(rounds)
                    .as("seed %d", seed)
                    .filteredOn(round -> round.faults().isEmpty())
                    .hasSizeBetween(rounds.size() / 4, rounds.size() / 4 + 1);
        }
    }

    @Test
    void shouldDestroyOneCopyAtATimeAndOnlyOfAHealthyCluster() {
        assertThat(mixedRounds())
                .allSatisfy(round -> assertThat(round.faults())
                        .filteredOn(fault -> fault.nemesis().family() == Nemesis.Family.DATA_LOSS
                                || fault.nemesis() == Nemesis.DISK_READ_ONLY)
                        .hasSizeLessThanOrEqualTo(round.fromHealth() ? 1 : 0)
                        .extracting(Fault::target)
                        .isSubsetOf(Target.LEADER, Target.FOLLOWER, Target.CONTROLLER));
    }

    @Test
    void shouldPauseForLongerThanTheSession() {
        assertThat(mixedRounds().flatMap(round -> round.faults().stream()))
                .filteredOn(fault -> fault.nemesis() == Nemesis.PAUSE || fault.nemesis() == Nemesis.SESSION_LOSS)
                .allMatch(fault -> fault.untilMs() - fault.fromMs() > 6_000);
    }

    @Test
    void shouldKeepLinksThinForLongerThanAKeepaliveWaits() {
        assertThat(mixedRounds().flatMap(round -> round.faults().stream()))
                .filteredOn(fault -> fault.nemesis() == Nemesis.THIN_LINKS)
                .isNotEmpty()
                .allMatch(fault -> fault.untilMs() - fault.fromMs() > 15_000);
    }

    @Test
    void shouldRefuseAFaultThatWouldCountAndStrikeNobody() {
        assertThatThrownBy(() -> new Fault(Nemesis.KILL, Target.NOBODY, 0, 1)).hasMessage("kill needs a target");
    }

    @Test
    void shouldAskForRootOnlyWhereItIsNeeded() {
        ClusterPlan mounted =
                new ClusterPlan(3, 3, CLUSTER.network(), ClusterPlan.DiskKind.MOUNTED, Map.of(), List.of());
        CLUSTER.requireRights("nobody");
        mounted.requireRights("root");

        assertThatThrownBy(() -> mounted.requireRights("nobody")).hasMessageContaining("need root");
    }

    @Test
    void shouldRefuseToExpectThatACutFailsOnAFullMount() {
        ClusterPlan mounted =
                new ClusterPlan(3, 3, CLUSTER.network(), ClusterPlan.DiskKind.MOUNTED, Map.of(), List.of());

        assertThatThrownBy(() -> Scenario.BAD_DISK_NEW_FOLLOWER.schedule(1, Duration.ZERO, List.of(), 400, mounted))
                .hasMessageContaining("needs --disks injected");
    }

    // Fails if: only the first target of a kill is measured.
    @Test
    void shouldMeasureKillsOfTheControllerAndOfMajorities() {
        assertThat(tenMinutes(Scenario.EACH_NEMESIS, 1).rounds())
                .flatMap(Round::faults)
                .map(fault -> fault.nemesis() + " " + fault.target())
                .contains("kill LEADER", "kill CONTROLLER", "kill MAJORITY", "kill ALL", "zookeeper-kill MAJORITY");
    }

    @Test
    void shouldAddEveryFaultOfTheStoreBesideTheOthersAndHealItFirst() {
        ClusterPlan tiered = CLUSTER.withDefaults(TierPlan.BROKER_CONFIGS);
        for (int seed = 0; seed < SEEDS; seed++) {
            Schedule plain = Scenario.RANDOM.schedule(seed, Duration.ofMinutes(10), Nemesis.general(), 400, tiered);
            List<Round> rounds = plain.withStoreFaults().rounds();

            List<Nemesis> added = new ArrayList<>();
            for (int i = 0; i < rounds.size(); i++) {
                List<Fault> before = plain.rounds().get(i).faults();
                List<Fault> now = rounds.get(i).faults();
                assertThat(now.subList(0, before.size())).isEqualTo(before);
                for (Fault fault : now.subList(before.size(), now.size())) {
                    added.add(fault.nemesis());
                    assertThat(before)
                            .as("seed %d", seed)
                            .allMatch(other -> other.fromMs() <= fault.fromMs() && other.untilMs() == fault.untilMs())
                            .noneMatch(other -> other.nemesis() == Nemesis.ROLLING_RESTART);
                }
            }
            assertThat(added).as("seed %d", seed).hasSizeGreaterThan(10).allMatch(Nemesis::needsStore);
            assertThat(Set.copyOf(added)).hasSize(5);
        }
    }

    @Test
    void shouldGiveEachClusterOfALinkItsOwnMixAndKeepBothInItsFile() {
        Schedule plain = tenMinutes(Scenario.RANDOM, 1);
        Schedule linked = plain.withMirror(Nemesis.withMirror());

        assertThat(RunFolder.JSON.fromJson(RunFolder.JSON.toJson(linked), Schedule.class))
                .isEqualTo(plain.withMirror(Nemesis.withMirror()));
        assertThat(linked.rounds())
                .flatMap(Round::faults)
                .map(Fault::nemesis)
                .contains(Nemesis.KILL, Nemesis.MIRROR_PARTITION, Nemesis.MIRROR_SLOW)
                .doesNotContain(Nemesis.MIRROR_PAUSE, Nemesis.ZOOKEEPER_RESTORE);
        assertThat(linked.mirrorRounds())
                .flatMap(Round::faults)
                .map(Fault::nemesis)
                .contains(Nemesis.KILL, Nemesis.MIRROR_PAUSE)
                .doesNotContain(Nemesis.MIRROR_PARTITION, Nemesis.MIRROR_SLOW, Nemesis.ZOOKEEPER_RESTORE);
        assertThat(MirrorPlan.isSource(linked.info())).isTrue();
        assertThat(MirrorPlan.isSource(plain.info())).isFalse();
        assertThat(Nemesis.values())
                .allMatch(each -> each.needsMirror() == each.toString().startsWith(MirrorPlan.NEMESIS_PREFIX));
    }

    @Test
    void shouldReplaceOneBrokerAtATimeWithoutAnOperator() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Schedule schedule = Scenario.RANDOM
                    .schedule(seed, Duration.ofMinutes(10), Nemesis.withAutopilot(), 400, CLUSTER)
                    .withAutopilot();

            assertThat(schedule.cluster().spares()).isEqualTo(4);
            assertThat(schedule.rounds())
                    .as("seed %d", seed)
                    .allMatch(round -> round.fromHealth()
                            || round.faults().stream().noneMatch(fault -> fault.nemesis() == Nemesis.BROKER_LOSS))
                    .flatMap(Round::faults)
                    .map(Fault::nemesis)
                    .noneMatch(each -> each.family() == Nemesis.Family.OPERATION)
                    .filteredOn(Nemesis::needsAutopilot)
                    .map(Nemesis::toString)
                    .isEqualTo(IntStream.range(0, 8)
                            .mapToObj(i -> i % 2 == 0 ? AutopilotPlan.LOSS : AutopilotPlan.JOIN)
                            .toList());
        }
    }

    private static Stream<Round> mixedRounds() {
        return IntStream.range(0, SEEDS).boxed().flatMap(seed -> tenMinutes(Scenario.RANDOM, seed).rounds().stream());
    }

    private static Schedule tenMinutes(Scenario scenario, long seed) {
        return scenario.schedule(seed, Duration.ofMinutes(10), scenario.nemeses(), 400, CLUSTER);
    }
}
