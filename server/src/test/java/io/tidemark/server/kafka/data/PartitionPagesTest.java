package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Cursor;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Request;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Response;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.Topic;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages.TopicResult;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.kafka.common.RecordingExchange;
import io.tidemark.server.metadata.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the comparison with Kafka cannot reach: large topics, brokers that are down, and ACLs. */
final class PartitionPagesTest {
    private final SortedMap<String, TopicState> topics = new TreeMap<>();
    private Caller caller = Caller.ANONYMOUS;

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2, 3, 4, 6, 7})
    void shouldShowEachPartitionOnceAcrossPages(int limit) {
        add("c", 2);
        add("a", 3);
        add("b", 1);
        List<String> shown = new ArrayList<>();
        Cursor cursor = null;
        int pageSize = Math.max(1, limit);

        for (int left = 6; left > 0; left -= pageSize) {
            Response page = describe(limit, cursor);
            page.topics()
                    .forEach(topic ->
                            topic.partitions().forEach(each -> shown.add(topic.name() + each.partitionIndex())));
            cursor = page.nextCursor();
            assertThat(cursor == null).isEqualTo(left <= pageSize);
        }

        assertThat(shown).containsExactly("a0", "a1", "a2", "b0", "c0", "c1");
    }

    @Test
    void shouldBoundAPageWhateverTheClientAsksFor() {
        add("a", PartitionPages.MAX_PARTITIONS + 1);

        Response page = describe(Integer.MAX_VALUE, null, "a");

        assertThat(page.topics().get(0).partitions()).hasSize(PartitionPages.MAX_PARTITIONS);
        assertThat(page.nextCursor()).isEqualTo(new Cursor("a", PartitionPages.MAX_PARTITIONS));
        assertThat(describe(9, new Cursor("a", Integer.MAX_VALUE), "a").nextCursor())
                .isNull();
    }

    @Test
    void shouldShowEligibleAndOfflineReplicasOfAPartitionWhoseLeaderIsDown() {
        add("a", 1);

        assertThat(describe(9, null, "a").topics().get(0).partitions())
                .containsExactly(new PartitionResult(
                        KafkaError.NONE, 0, -1, 4, List.of(1, 2), List.of(1), List.of(2), List.of(), List.of(1, 2)));
    }

    @Test
    void shouldRevealAHiddenTopicNeitherInAPageNorInItsCursor() {
        Stream.of("a", "b", "c").forEach(name -> add(name, 1));
        List<Acl> acls = Stream.of("a", "c")
                .map(name -> new Acl(Acl.Permission.ALLOW, "eve", Access.toTopic(Access.Operation.DESCRIBE, name)))
                .toList();
        caller = Caller.of(new Principal("eve"), () -> new AclPolicy(true, List.of(), acls), why -> {});

        assertThat(describe(1, null).nextCursor()).isEqualTo(new Cursor("c", 0));
        assertThat(describe(9, null).topics()).extracting(TopicResult::name).containsExactly("a", "c");
        assertThat(describe(9, null, "b", "none").topics())
                .extracting(TopicResult::errorCode, TopicResult::topicId)
                .hasSize(2)
                .containsOnly(tuple(KafkaError.TOPIC_AUTHORIZATION_FAILED, Absent.TOPIC_ID));
    }

    private void add(String name, int count) {
        TopicId id = new TopicId(7, topics.size());
        SortedMap<Integer, PartitionState> partitions = new TreeMap<>();
        for (int index = 0; index < count; index++) {
            partitions.put(
                    index,
                    new PartitionState(
                            id,
                            new TopicPartition(name, index),
                            1,
                            4,
                            0,
                            List.of(1, 2),
                            List.of(new Member(1, 1)),
                            List.of(new Member(2, 1)),
                            2,
                            1,
                            Movement.NONE));
        }
        topics.put(name, new TopicState(name, id, new TreeMap<>(), partitions));
    }

    private Response describe(int limit, Cursor cursor, String... names) {
        ClusterView view = new ClusterView(1, 1, new TreeMap<>(), topics, BrokerPolicy.NONE);
        RecordingExchange<Response> exchange = new RecordingExchange<>(0, caller);
        new PartitionPages(new MetadataApi(() -> view, "cluster", 1, Map.of(), null))
                .describe(new Request(Stream.of(names).map(Topic::new).toList(), limit, cursor), exchange);
        return exchange.response();
    }
}
