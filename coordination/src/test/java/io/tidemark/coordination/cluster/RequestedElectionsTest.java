package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.PARTITION;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.all;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static io.tidemark.coordination.cluster.ClusterFixture.members;
import static io.tidemark.coordination.cluster.ClusterFixture.notices;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionResult.Outcome;
import io.tidemark.model.ElectionType;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operators' elections of a partition on the brokers 1, 2, 3, which broker 1 leads at first. */
final class RequestedElectionsTest {
    /** Broker 1 alone was in sync, and is gone. */
    private static final String OFFLINE = "lose2 lose3 lose1 back2 back3";

    private ClusterFixture cluster = ClusterFixture.withTopic(3, 1);

    @ParameterizedTest
    @CsvSource({
        "PREFERRED, lose3, NOT_NEEDED, 1",
        "PREFERRED, lead2, ELECTED, 1",
        "PREFERRED, lead2 join4 add4, IMPOSSIBLE, 2",
        "PREFERRED, lose1, IMPOSSIBLE, 2",
        "PREFERRED, lose1 back1, IMPOSSIBLE, 2",
        "PREFERRED, lead2 vanish1, IMPOSSIBLE, 2",
        "PREFERRED, " + OFFLINE + ", IMPOSSIBLE, -1",
        "UNCLEAN, lose1, NOT_NEEDED, 2",
        "UNCLEAN, lose2 lose3 lose1, IMPOSSIBLE, -1",
        "UNCLEAN, " + OFFLINE + " wipe1 vanish1, IMPOSSIBLE, -1",
        "UNCLEAN, " + OFFLINE + ", BEGUN, -1"
    })
    void shouldDecideByTheTable(ElectionType type, String history, Outcome outcome, int leader) {
        play(history);

        Decision said = elect(type, Effect.SAID);
        Decision applied = elect(type, Effect.APPLIED);

        assertThat(said.writes()).isEmpty();
        assertThat(said.commands()).containsExactly(new Command.Reply(TOKEN, answer(applied)));
        ElectionResult result = ((Answer.Elections) answer(applied)).results().get(0);
        assertThat(result.outcome()).isEqualTo(outcome);
        assertThat(cluster.partition().leader()).isEqualTo(leader).isEqualTo(result.leader());
    }

    /** The second row cuts a recovery election short that waits for broker 1; in the third another broker comes meanwhile. */
    @ParameterizedTest
    @CsvSource({
        "1, " + OFFLINE + ", '', 3#1",
        "3, lose2 lose3 lose1 wipe2 wipe3, '', 3#2",
        "1, " + OFFLINE + ", join4, 3#1"
    })
    void shouldElectTheLongestLiveLogAndCountItAsUnclean(int minIsr, String history, String meanwhile, String entry) {
        cluster = ClusterFixture.withTopic(3, minIsr);
        play(history);
        Decision begun = elect(ElectionType.UNCLEAN, Effect.APPLIED);
        play(meanwhile);

        assertThat(answerAll(begun)).containsExactly(Notice.Kind.UNCLEAN_ELECTION);
        assertThat(cluster.partition().leader()).isEqualTo(3);
        assertThat(cluster.partition().isr()).isEqualTo(members(entry));
    }

    @ParameterizedTest
    @CsvSource({"back1, 1", "lose3, -1", "wipe3, -1", "wipe1, -1"})
    void shouldForgetTheConsentWhenTheLiveReplicasChange(String meanwhile, int leader) {
        play(OFFLINE);
        Decision begun = elect(ElectionType.UNCLEAN, Effect.APPLIED);
        play(meanwhile);

        assertThat(answerAll(begun)).isEmpty();
        assertThat(cluster.partition().leader()).isEqualTo(leader);
    }

    @Test
    void shouldNotElectAReplicaWhoseMoveWasCancelledMeanwhile() {
        play("join4 add4 lose2 lose3 lose1");
        Decision begun = elect(ElectionType.UNCLEAN, Effect.APPLIED);
        play("cancel4");

        assertThat(all(begun, Command.DescribeLogEnds.class)).hasSize(1);
        assertThat(cluster.partition().replicas()).containsExactly(1, 2, 3);
        assertThat(answerAll(begun)).isEmpty();
        assertThat(cluster.partition().hasLeader()).isFalse();
    }

    @Test
    void shouldElectNowhereIfOnePartitionIsUnknown() {
        play("lead2");
        SortedSet<TopicPartition> where = new TreeSet<>(List.of(PARTITION, new TopicPartition("t", 1)));

        Decision decision =
                cluster.on(new ClusterEvent.ElectionRequested(TOKEN, ElectionType.PREFERRED, where, Effect.APPLIED));

        assertThat(answer(decision))
                .isEqualTo(new Answer.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no partition t-1"));
        assertThat(decision.writes()).isEmpty();
    }

    private Decision elect(ElectionType type, Effect effect) {
        return cluster.on(new ClusterEvent.ElectionRequested(TOKEN, type, new TreeSet<>(List.of(PARTITION)), effect));
    }

    /** The greater a broker's id, the longer its log. */
    private List<Notice.Kind> answerAll(Decision begun) {
        List<Notice.Kind> noticed = new ArrayList<>();
        for (Command.DescribeLogEnds asked : all(begun, Command.DescribeLogEnds.class)) {
            SortedMap<TopicPartition, LogEnd> ends =
                    new TreeMap<>(Map.of(PARTITION, new LogEnd(0, asked.of().id())));
            noticed.addAll(notices(cluster.on(new ClusterEvent.LogEndsAnswered(
                    asked.round(), asked.of().id(), asked.of().brokerEpoch(), ends))));
        }
        return noticed;
    }

    private void add(int broker) {
        PartitionMove move = new PartitionMove(
                ClusterFixture.TOPIC_ID,
                PARTITION,
                cluster.partition().partitionEpoch(),
                List.of(1, 2, 3),
                List.of(1, 2, 3, broker));
        cluster.on(new ClusterEvent.ReassignmentRequested(
                TOKEN, new ReassignmentSpec("add-" + broker, "test", 0, 1, List.of(move)), 0, Effect.APPLIED));
    }

    private void play(String history) {
        Matcher step = Pattern.compile("([a-z]+)([0-9])").matcher(history);
        while (step.find()) {
            int id = Integer.parseInt(step.group(2));
            switch (step.group(1)) {
                case "lose" -> cluster.lose(id);
                case "vanish" -> cluster.vanish(id);
                case "back" -> cluster.restart(id);
                case "wipe" -> cluster.restartWithoutProof(id);
                case "join" -> cluster.register(cluster.registration(id, 1, BrokerRegistration.PROVES_NOTHING));
                case "lead" -> cluster.on(new ClusterEvent.LeaderTransferRequested(TOKEN, PARTITION, id));
                case "add" -> add(id);
                case "cancel" ->
                    cluster.on(new ClusterEvent.ReassignmentAltered(
                            TOKEN, "add-" + id, new ReassignmentAction.Cancel(), Effect.APPLIED));
                default -> throw new IllegalArgumentException(step.group());
            }
            cluster.on(new ClusterEvent.ReassignmentsDue(0));
        }
    }
}
