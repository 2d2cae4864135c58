package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.CoordinatorCalls.BrokerList;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.model.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupAdminTest {
    private final SortedMap<Integer, Reply<BrokerList<GroupDescription.Summary>>> replies =
            new TreeMap<>(Map.of(1, listed("b", "c"), 2, listed("a", "c")));

    private static Reply<BrokerList<GroupDescription.Summary>> listed(String... ids) {
        return Reply.of(new BrokerList<>(
                Arrays.stream(ids)
                        .map(id -> new GroupDescription.Summary(
                                id, GroupDescription.Protocol.CLASSIC, "", GroupDescription.State.EMPTY))
                        .toList(),
                false));
    }

    private static Metadata.Topic ledBy(int leader, int epoch) {
        Metadata.Partition partition =
                new Metadata.Partition(0, leader, epoch, 0, List.of(), List.of(), List.of(), 1, List.of(), List.of());
        return new Metadata.Topic(
                "__consumer_offsets", ErrorCode.NONE, "", new TreeMap<>(), new TreeMap<>(Map.of(0, partition)));
    }

    private CoordinatorCalls.Listed<GroupDescription.Summary> merge(Metadata.Topic before, Metadata.Topic after) {
        return CoordinatorCalls.merge(replies, GroupDescription.Summary::group, before, after);
    }

    @Test
    void shouldListEachGroupOnceAndInOrder() {
        var list = merge(ledBy(1, 4), ledBy(1, 4));

        assertThat(list.items()).extracting(GroupDescription.Summary::group).containsExactly("a", "b", "c");
        assertThat(list.problems()).isEmpty();
        assertThat(list.leadersChecked()).isTrue();
        assertThat(list.hidesSome()).isFalse();
    }

    @Test
    void shouldReportThatOneBrokerHidesItems() {
        replies.put(0, Reply.of(new BrokerList<>(List.of(), true)));

        assertThat(merge(ledBy(1, 4), ledBy(1, 4)).hidesSome()).isTrue();
    }

    @Test
    void shouldNameABrokerThatDidNotRespond() {
        replies.put(3, Reply.failed(ErrorCode.REQUEST_TIMED_OUT, "no response"));

        assertThat(merge(ledBy(1, 4), ledBy(1, 4)).problems())
                .containsExactly("broker 3: REQUEST_TIMED_OUT: no response");
    }

    @ParameterizedTest
    @CsvSource({"-1, 4", "2, 5", "3, 4"})
    void shouldReportAPartitionWhoseLeaderIsMissingNewOrNotAsked(int leader, int epoch) {
        assertThat(merge(ledBy(1, 4), ledBy(leader, epoch)).problems())
                .containsExactly("no stable leader for 1 of the 1 partitions of __consumer_offsets");
    }

    @Test
    void shouldSayWhenItMayNotCheckTheLeaders() {
        Metadata.Topic denied = new Metadata.Topic(
                "__consumer_offsets", ErrorCode.AUTHORIZATION_FAILED, "", new TreeMap<>(), new TreeMap<>());

        assertThat(merge(denied, denied).leadersChecked()).isFalse();
    }
}
