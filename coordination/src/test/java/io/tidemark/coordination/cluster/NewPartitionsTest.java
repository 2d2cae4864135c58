package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partitions on brokers that an operator names, and partitions that are added. */
final class NewPartitionsTest {
    private final ClusterFixture cluster = ClusterFixture.ofBrokers(3);

    @ParameterizedTest
    @CsvSource({
        "0, 0, 3:1 2:3, NONE",
        "2, 2, 3:1 2:3, NONE",
        "3, 0, 3:1 2:3, INVALID_REPLICA_ASSIGNMENT",
        "0, 3, 3:1 2:3, INVALID_REPLICA_ASSIGNMENT",
        "0, 0, 3:1 2, INVALID_REPLICA_ASSIGNMENT",
        "0, 0, 1:1, INVALID_REPLICA_ASSIGNMENT",
        "0, 0, 1:4, INVALID_REPLICA_ASSIGNMENT",
        "0, 0, 1:2:3:4, INVALID_REPLICATION_FACTOR"
    })
    void shouldCreateAsAssignedOrNotAtAll(int partitions, int factor, String assignment, ErrorCode expected) {
        Decision said = create(partitions, factor, assignment, Effect.SAID);
        Decision applied = create(partitions, factor, assignment, Effect.APPLIED);

        assertThat(said.writes()).isEmpty();
        assertThat(answer(said)).isEqualTo(answer(applied));
        assertThat(error(applied)).isEqualTo(expected);
        assertThat(assigned()).isEqualTo(lists(expected == ErrorCode.NONE ? assignment : ""));
    }

    @ParameterizedTest
    @CsvSource({
        "t, 3, '', NONE, 3:1",
        "t, 4, 2:1 2:3, NONE, 2:1 2:3",
        "t, 2, '', NONE, ''",
        "t, 2, 2:3, NONE, ''",
        "t, 2, 3:2, INVALID_REPLICA_ASSIGNMENT, ''",
        "t, 4, 2:1, INVALID_REPLICA_ASSIGNMENT, ''",
        "t, 3, 1:2:3, INVALID_REPLICA_ASSIGNMENT, ''",
        "t, 3, 1:9, INVALID_REPLICA_ASSIGNMENT, ''",
        "t, 1, '', INVALID_PARTITIONS, ''",
        "t, -2147483648, '', INVALID_PARTITIONS, ''",
        "t, 1001, '', INVALID_PARTITIONS, ''",
        "u, 3, '', UNKNOWN_TOPIC_OR_PARTITION, ''"
    })
    void shouldAddAllInOneWriteOrNone(String topic, int total, String assignment, ErrorCode expected, String added) {
        create(0, 0, "1:2 2:3", Effect.APPLIED);

        Decision said =
                cluster.on(new ClusterEvent.PartitionsRequested(TOKEN, topic, total, lists(assignment), Effect.SAID));
        Decision applied = cluster.on(
                new ClusterEvent.PartitionsRequested(TOKEN, topic, total, lists(assignment), Effect.APPLIED));

        assertThat(said.writes()).isEmpty();
        assertThat(answer(said)).isEqualTo(answer(applied));
        assertThat(error(applied)).isEqualTo(expected);
        assertThat(applied.writes()).hasSize(added.isEmpty() ? 0 : 1);
        assertThat(assigned()).isEqualTo(lists("1:2 2:3 " + added));
    }

    @Test
    void shouldPlaceByTheRacksOfTheRegistrations() {
        Endpoint at = new Endpoint("broker-4", 9_000);
        cluster.register(new BrokerRegistration(
                4, 999, 1, at, at, at, "far", List.of("dir-4"), BrokerRegistration.PROVES_NOTHING));

        create(8, 2, "", Effect.APPLIED);

        assertThat(assigned()).hasSize(8).allMatch(replicas -> replicas.contains(4));
    }

    private Decision create(int partitions, int factor, String assignment, Effect effect) {
        TopicSpec spec = new TopicSpec("t", partitions, factor, new TreeMap<>(), lists(assignment));
        return cluster.on(new ClusterEvent.TopicCreationRequested(TOKEN, spec, TOPIC_ID, 0, effect));
    }

    private List<List<Integer>> assigned() {
        return cluster.state().topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .map(each -> each.state().replicas())
                .toList();
    }

    private static ErrorCode error(Decision decision) {
        return answer(decision) instanceof Answer.Refused refused ? refused.error() : ErrorCode.NONE;
    }

    private static List<List<Integer>> lists(String text) {
        return Arrays.stream(text.split(" ", -1))
                .filter(each -> !each.isEmpty())
                .map(each ->
                        Arrays.stream(each.split(":", -1)).map(Integer::valueOf).toList())
                .toList();
    }
}
