package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.all;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** On one partition with replicas 1, 2, 3 that broker 1 leads, and a broker 4 without replicas. */
final class BrokerMaintenanceTest {
    private final ClusterFixture cluster = ClusterFixture.withTopic(3, 2);

    @BeforeEach
    void addSpareBroker() {
        cluster.register(cluster.registration(4, 1, BrokerRegistration.PROVES_NOTHING));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            drain 1                                             | 2 | 1 2 3
            drain 2                                             | 1 | 1 2 3
            drain 2, drain 1                                    | 3 | 1 2 3
            drain 2, drain 3, drain 1                           | 1 | 1 2 3
            drain 2, drain 3, drain 1, undrain 3                | 3 | 1 2 3
            drain 2, lose 1                                     | 3 | 2 3
            drain 2, stop 1                                     | 3 | 2 3
            drain 2, lose 3, lose 1                             | 2 | 2
            drain 2, lose 3, stop 1                             | 2 | 2
            isr 1, drain 1                                      | 1 | 1
            isr 1, drain 1, isr 1 3                             | 3 | 1 3
            drain 1, preferred                                  | 2 | 1 2 3
            drain 1, transfer 1                                 | 2 | 1 2 3
            drain 1, restart 1, isr 1 2 3, failover, preferred  | 2 | 1 2 3
            drain 1, failover, undrain 1                        | 1 | 1 2 3
            drain 1, restart 1, undrain 1                       | 2 | 2 3
            transfer 2, drain 3, undrain 3                      | 2 | 1 2 3
            """)
    void shouldLetDrainedBrokerLeadOnlyWhereNobodyElseCan(String steps, int leader, String isr) {
        play(steps);

        assertThat(cluster.partition().leader()).isEqualTo(leader);
        assertThat(cluster.partition().isrIds()).containsExactlyInAnyOrderElementsOf(ids(isr));
        assertThat(cluster.brokersChanged().writes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            drain 9                   | INVALID_REQUEST  | broker 9 has never registered; the brokers are [1, 2, 3, 4]
            lose 3, remove 3          | POLICY_VIOLATION | broker 3 still holds 1 replica
            remove 4                  | POLICY_VIOLATION | broker 4 is still running
            vanish 4, remove 4        | POLICY_VIOLATION | broker 4 is still running
            lose 4, remove 4, drain 4 | INVALID_REQUEST  | broker 4 was removed; the brokers are [1, 2, 3]
            """)
    void shouldRefuseWithTheReason(String steps, ErrorCode error, String message) {
        Decision last = play(steps);

        assertThat(answer(last)).isEqualTo(new Answer.Refused(error, message));
        assertThat(last.writes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain 1, drain 1", "drain 1, lose 1, drain 1", "undrain 1", "lose 4, remove 4, remove 4"})
    void shouldChangeNothingWhenRepeated(String steps) {
        Decision last = play(steps);

        assertThat(answer(last)).isInstanceOf(Answer.Brokers.class);
        assertThat(last.writes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            preferred        | 1     | ''
            drain 1          | 1     | ''
            lose 3           | 3     | ''
            lose 4, remove 4 | 1     | ''
            preferred        | 1 2   | UNDER_MIN_ISR t/0
            preferred        | 1 2 3 | LAST_IN_SYNC t/0
            lose 4, failover | 1     | BROKER_DOWN 4
            stop 4           | 1     | BROKER_DOWN 4
            vanish 3         | 1     | BROKER_DOWN 3, UNDER_MIN_ISR t/0
            drain 2          | 1     | BROKER_DRAINED 2
            restart 3        | 4     | BROKER_RECOVERING 3
            isr 1            | 1     | BROKER_RECOVERING 2, BROKER_RECOVERING 3, LAST_IN_SYNC t/0
            """)
    void shouldNameWhatForbidsAStop(String steps, String stopping, String expected) {
        play(steps);

        var told = (Answer.StopObstacles) answer(cluster.on(new ClusterEvent.StopAsked(TOKEN, ids(stopping))));

        assertThat(told.obstacles().stream()
                        .map(each -> each.kind() + " " + each.subject())
                        .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }

    @Test
    void shouldNamePinnedPartitionsInADryRun() {
        play("isr 1");

        Decision said =
                cluster.on(new ClusterEvent.BrokerAltered(TOKEN, 1, BrokerAction.DRAIN, ClusterEvent.Effect.SAID));

        assertThat(said.writes()).isEmpty();
        assertThat(((Answer.Brokers) answer(said)).statuses().get(0).pinned())
                .containsExactly(ClusterFixture.PARTITION);
    }

    @Test
    void shouldTellBrokersOfADrainThatMovesNothing() {
        assertThat(all(play("drain 4"), Command.PushChanges.class)).hasSize(1);
        assertThat(ClusterUpdates.full(cluster.state(), 1).policy().drained()).containsExactly(4);
    }

    @Test
    void shouldPlaceNoNewReplicaOnADrainedBroker() {
        play("drain 2");

        assertThat(create(3).replicas()).containsExactlyInAnyOrder(1, 3, 4);
    }

    @Test
    void shouldIgnoreTheNodeOfARemovedBroker() {
        assertThat(play("lose 4, remove 4, failover, restart 4").writes()).isEmpty();
        assertThat(cluster.state().reachable()).containsOnlyKeys(1, 2, 3);
        assertThat(cluster.state().knownBrokers()).containsExactly(1, 2, 3);
    }

    @Test
    void shouldResignFromTheNamedTermOnly() {
        Command done = new Command.Reply(TOKEN, new Answer.Done());
        ClusterEvent request = new ClusterEvent.ResignationRequested(TOKEN, 1);

        assertThat(cluster.on(new ClusterEvent.ResignationRequested(TOKEN, 1, ClusterEvent.Effect.SAID))
                        .commands())
                .containsExactly(done);
        assertThat(cluster.on(request).commands()).containsExactly(done, new Command.Resign());
        play("failover");
        assertThat(cluster.on(request).commands()).containsExactly(done);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -1 | num.replica.fetchers  | 2    | change it in the broker's file and restart it
            -1 | message.max.bytes     | 2000 | change it in the broker's file and restart it
             1 | min.insync.replicas   | 2    | set it for the cluster
             1 | log.retension.ms      | 2    | did you mean "log.retention.ms"
             1 | log.segment.bytes     | 2    | at least 1024
             1 | log.flush.interval.ms | ''   | at least 1
             9 | log.retention.ms      | 2    | broker 9 has never registered
             1 | log.retention.ms      | 000000000000000000000000000000001 | more than 32 characters
            """)
    void shouldRefuseOverridesThatWouldNotTakeEffect(int brokerId, String key, String value, String reason) {
        Decision decision = configure(brokerId, key, value);

        assertThat(((Answer.Refused) answer(decision)).message()).contains(reason);
        assertThat(decision.writes()).isEmpty();
    }

    @Test
    void shouldStoreAnOverrideWithAUnitAsAPlainNumber() {
        configure(BrokerPolicy.CLUSTER, "log.retention.ms", "2h");

        assertThat(ClusterUpdates.full(cluster.state(), 1).policy().configsOf(BrokerPolicy.CLUSTER))
                .containsEntry("log.retention.ms", "7200000");
    }

    @Test
    void shouldStoreABooleanOverrideInLowerCase() {
        configure(BrokerPolicy.CLUSTER, "unclean.leader.election.enable", "TRUE");

        assertThat(ClusterUpdates.full(cluster.state(), 1).policy().configsOf(BrokerPolicy.CLUSTER))
                .containsEntry("unclean.leader.election.enable", "true");
    }

    @Test
    void shouldApplyClusterDefaultsToTopicsWithoutTheirOwn() {
        configure(BrokerPolicy.CLUSTER, "default.replication.factor", "4");
        PartitionState created = create(0);

        Decision raised = configure(BrokerPolicy.CLUSTER, "min.insync.replicas", "3");

        assertThat(created.replicas()).hasSize(4);
        assertThat(ClusterFixture.writes(raised, StateWrite.PutPartitionState.class))
                .singleElement()
                .satisfies(put -> assertThat(put.state().effectiveMinIsr()).isEqualTo(3));
        assertThat(cluster.partition().effectiveMinIsr()).isEqualTo(2);
        assertThat(all(raised, Command.PushChanges.class).get(0).partitions()).hasSize(2);
        assertThat(play("failover").writes()).isEmpty();
    }

    private Decision configure(int brokerId, String key, String value) {
        ConfigChange change = new ConfigChange(brokerId, new TreeMap<>(Map.of(key, value)), new TreeSet<>());
        return cluster.on(new ClusterEvent.BrokerConfigsRequested(TOKEN, change, ClusterEvent.Effect.APPLIED));
    }

    private PartitionState create(int replicationFactor) {
        cluster.on(new ClusterEvent.TopicCreationRequested(
                TOKEN, new TopicSpec("u", 1, replicationFactor, new TreeMap<>()), new TopicId(8, 8), 0));
        return Objects.requireNonNull(cluster.state().partition(new TopicPartition("u", 0)))
                .state();
    }

    /** Answers the last step's decision; timers fire after each step. */
    private Decision play(String steps) {
        List<Decision> decisions = new ArrayList<>();
        for (String step : steps.split(", ", -1)) {
            String[] words = step.split(" ", 2);
            Decision decision = step(words[0], words.length == 1 ? List.of() : ids(words[1]));
            all(decision, Command.StartTimer.class).forEach(timer -> cluster.on(timer.event()));
            decisions.add(decision);
        }
        return decisions.get(decisions.size() - 1);
    }

    private Decision step(String verb, List<Integer> ids) {
        int id = ids.isEmpty() ? -1 : ids.get(0);
        return switch (verb) {
            case "lose" -> cluster.lose(id);
            case "restart" -> cluster.restart(id);
            case "isr" -> cluster.propose(ids.toArray(Integer[]::new));
            case "stop" ->
                cluster.on(new ClusterEvent.ControlledShutdownRequested(
                        TOKEN, id, cluster.node(id).brokerEpoch()));
            case "transfer" ->
                cluster.on(new ClusterEvent.LeaderTransferRequested(TOKEN, ClusterFixture.PARTITION, id));
            case "preferred" -> cluster.on(new ClusterEvent.PreferredElectionDue());
            case "vanish" -> {
                cluster.removeNode(id);
                yield cluster.brokersChanged();
            }
            case "failover" -> {
                cluster.newController();
                yield cluster.brokersChanged();
            }
            default ->
                cluster.on(new ClusterEvent.BrokerAltered(
                        TOKEN, id, BrokerAction.valueOf(verb.toUpperCase(Locale.ROOT)), ClusterEvent.Effect.APPLIED));
        };
    }

    private static List<Integer> ids(String text) {
        return Arrays.stream(text.split(" ", -1)).map(Integer::valueOf).toList();
    }
}
