package io.tidemark.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.Host;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TargetTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @Test
    void shouldFindTheBrokersThatHaveARole() {
        Metadata.Topic topic = new Metadata.Topic(
                "t", ErrorCode.NONE, "", new TreeMap<>(), new TreeMap<>(Map.of(0, ledBy(0, 4), 1, ledBy(1, 3))));
        Metadata view = new Metadata("c", 2, 1, 2, new TreeMap<>(), new TreeMap<>(Map.of("t", topic)));

        assertThat(ids(Target.LEADER, view)).containsExactly(4);
        assertThat(ids(Target.LEADERS, view)).containsExactly(3, 4);
        assertThat(ids(Target.FOLLOWERS, view)).containsExactly(2, 3);
        assertThat(ids(Target.FOLLOWER, view)).containsExactly(3);
        assertThat(ids(Target.CONTROLLER, view)).containsExactly(2);
    }

    @Test
    void shouldFindTheCoordinatorOfAGroup() {
        String name = "__consumer_offsets";
        Metadata.Topic topic =
                new Metadata.Topic(name, ErrorCode.NONE, "", new TreeMap<>(), new TreeMap<>(Map.of(0, ledBy(0, 3))));
        Metadata view = new Metadata("c", 2, 1, 2, new TreeMap<>(), new TreeMap<>(Map.of(name, topic)));

        assertThat(ids(Target.COORDINATOR, view)).containsExactly(3);
    }

    @Test
    void shouldCountHostsWhenNobodyAnswers() {
        assertThat(ids(Target.NOBODY, Metadata.NONE)).isEmpty();
        assertThat(ids(Target.LEADER, Metadata.NONE)).hasSize(1);
        assertThat(ids(Target.MINORITY, Metadata.NONE)).hasSize(2);
        assertThat(ids(Target.MAJORITY, Metadata.NONE)).hasSize(3);
    }

    @Test
    void shouldLeaveEveryBrokerOfARingAMajority() {
        for (int size = 3; size <= 9; size++) {
            List<LinkFaults.Link> cut = LinkFaults.acrossRing(brokers(size));

            assertThat(cut).isNotEmpty();
            for (Host host : brokers(size)) {
                assertThat(size
                                - cut.stream()
                                        .filter(link -> link.from().equals(host))
                                        .count())
                        .isGreaterThan(size / 2);
            }
        }
    }

    private static Metadata.Partition ledBy(int partition, int leader) {
        List<Integer> replicas = List.of(2, 3, 4);
        return new Metadata.Partition(partition, leader, 0, 0, replicas, replicas, List.of(), 2, List.of(), List.of());
    }

    private static Stream<Integer> ids(Target target, Metadata view) {
        return target.resolve(brokers(5), view, PARTITION, GroupPlan.ALL, new Random(1)).stream()
                .map(Host::id);
    }

    private static List<Host> brokers(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> new Host(Host.Role.BROKER, id))
                .toList();
    }
}
