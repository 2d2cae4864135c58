package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.kafka.groups.GroupRoutes;
import io.tidemark.server.kafka.txn.TxnRoutes;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.PendingPush;
import io.tidemark.server.status.States;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class NeededLeadershipsTest {
    private final PendingPush push = takeoverOf("t");

    /** A push to broker 1, which is to lead partition 0 of the new topic; broker 2 leads partition 1. */
    static PendingPush takeoverOf(String topic) {
        Map<Integer, PartitionState> partitions = Map.of(0, led(topic, 0, 1), 1, led(topic, 1, 2));
        TopicState state = new TopicState(topic, States.TOPIC_ID, new TreeMap<>(), new TreeMap<>(partitions));
        return new PendingPush(1, ClusterView.EMPTY, States.update(States.brokers(1, 2), state));
    }

    private static PartitionState led(String topic, int index, int leader) {
        return new PartitionState(
                States.TOPIC_ID,
                new TopicPartition(topic, index),
                leader,
                0,
                0,
                List.of(1, 2),
                List.of(),
                List.of(),
                1,
                1,
                Movement.NONE);
    }

    @Test
    void shouldHoldRequestsForThePartitionAndNoOthers() {
        assertThat(needsPartition("t", 0)).containsOnly(true);
        assertThat(needsPartition("t", 1)).containsOnly(false);
        assertThat(needsPartition("other", 0)).containsOnly(false);
        assertThat(needsTopic("t")).containsOnly(true);
        assertThat(needsTopic("other")).containsOnly(false);
    }

    @Test
    void shouldHoldEveryRequestToACoordinatorWhileItsTopicIsTakenOver() {
        for (Route<?, ?> route : GroupRoutes.routes(RealRoutes.NO_API, null)) {
            assertThat(needs(TopicNames.OFFSETS, route.api()))
                    .as(route.api().name())
                    .isEqualTo(route.api() != FindCoordinatorMessages.API);
            assertThat(needs(TopicNames.TRANSACTIONS, route.api())).isFalse();
        }
        for (Route<?, ?> route : TxnRoutes.routes(RealRoutes.NO_API, null, null)) {
            assertThat(needs(TopicNames.TRANSACTIONS, route.api()))
                    .as(route.api().name())
                    .isTrue();
            assertThat(needs(TopicNames.OFFSETS, route.api())).isFalse();
        }
    }

    private static boolean needs(String topic, Api<?, ?> api) {
        return RealRoutes.of(api).leaderships().anyIn(takeoverOf(topic), null);
    }

    private List<Boolean> needsPartition(String topic, int index) {
        UUID id = topic.equals("t") ? States.TOPIC_ID.toUuid() : new UUID(9, 9);
        var produced = new ProduceMessages.Topic(topic, List.of(new ProduceMessages.Partition(index, null)));
        var producedById = new ProduceMessages.Topic("", id, produced.partitionData());
        var listed = new ListOffsetsMessages.Topic(topic, List.of(new ListOffsetsMessages.Partition(index, -1, -1)));
        var ended = new OffsetForLeaderEpochMessages.Topic(
                topic, List.of(new OffsetForLeaderEpochMessages.Partition(index, -1, 0)));
        var shared = new ShareAcknowledgeMessages.Topic(
                id, List.of(new ShareAcknowledgeMessages.Partition(index, List.of())));
        return List.of(
                needs(
                        ShareFetchMessages.API,
                        new ShareFetchMessages.Request(
                                "g", "m", 0, 0, 0, 0, 0, 0, 0, false, List.of(shared), List.of())),
                needs(ProduceMessages.API, new ProduceMessages.Request(null, 1, 0, List.of(produced))),
                needs(ProduceMessages.API, new ProduceMessages.Request(null, 1, 0, List.of(producedById))),
                needs(FetchMessages.API, fetch(topic, new UUID(0, 0), index)),
                needs(FetchMessages.API, fetch("", id, index)),
                needs(ListOffsetsMessages.API, new ListOffsetsMessages.Request(-1, 0, List.of(listed), 0)),
                needs(OffsetForLeaderEpochMessages.API, new OffsetForLeaderEpochMessages.Request(-1, List.of(ended))));
    }

    private List<Boolean> needsTopic(String topic) {
        var trimmed = new DeleteRecordsMessages.Topic(topic, List.of(new DeleteRecordsMessages.Partition(0, 0)));
        var described = new DescribeProducersMessages.Topic(topic, List.of(0));
        return List.of(
                needs(DeleteRecordsMessages.API, new DeleteRecordsMessages.Request(List.of(trimmed), 0)),
                needs(DescribeProducersMessages.API, new DescribeProducersMessages.Request(List.of(described))));
    }

    private static FetchMessages.Request fetch(String name, UUID id, int index) {
        var topic = new FetchMessages.Topic(name, id, List.of(new FetchMessages.Partition(index, -1, 0, -1, -1, 1)));
        return new FetchMessages.Request(-1, 0, 1, 1, 0, 0, -1, List.of(topic), List.of(), "");
    }

    private <Q> boolean needs(Api<Q, ?> api, Q request) {
        return RealRoutes.of(api).leaderships().anyIn(push, request);
    }
}
