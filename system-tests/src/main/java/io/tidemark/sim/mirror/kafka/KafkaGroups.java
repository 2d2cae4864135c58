package io.tidemark.sim.mirror.kafka;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.model.Endpoint;
import io.tidemark.sim.mirror.Source;
import io.tidemark.sim.mirror.SourceGroup;
import java.util.List;

/** A broker's responses about the model's group. The first broker that the cluster counts on coordinates it. */
record KafkaGroups(KafkaModel cluster, KafkaBroker broker) {
    private static final int FIRST_LIST_WITH_STATES = 4;

    Object respond(Object request, int version) {
        SourceGroup group = cluster.group();
        KafkaBroker coordinator = cluster.brokers().stream()
                .filter(KafkaBroker::isMember)
                .findFirst()
                .orElseThrow();
        KafkaError error = coordinator.equals(broker) ? KafkaError.NONE : KafkaError.NOT_COORDINATOR;
        String state = group.hasMember() ? "Stable" : "Empty";
        if (request instanceof FindCoordinatorMessages.Request) {
            Endpoint at = coordinator.endpoint();
            return new FindCoordinatorMessages.Response(List.of(new FindCoordinatorMessages.Coordinator(
                    SourceGroup.NAME, coordinator.brokerId(), at.host(), at.port(), KafkaError.NONE, null)));
        }
        if (request instanceof ListGroupsMessages.Request) {
            ListGroupsMessages.Group listed = new ListGroupsMessages.Group(
                    SourceGroup.NAME, "consumer", version < FIRST_LIST_WITH_STATES ? "" : state, "");
            return new ListGroupsMessages.Response(
                    KafkaError.NONE, error == KafkaError.NONE ? List.of(listed) : List.of());
        }
        if (request instanceof DescribeGroupsMessages.Request) {
            return new DescribeGroupsMessages.Response(List.of(new DescribeGroupsMessages.Group(
                    error, null, SourceGroup.NAME, state, "consumer", "", List.of(), Absent.AUTHORIZED_OPERATIONS)));
        }
        if (request instanceof OffsetFetchMessages.Request) {
            List<OffsetFetchMessages.TopicResult> topics = group.committed().stream()
                    .filter(commit -> error == KafkaError.NONE)
                    .map(commit -> new OffsetFetchMessages.TopicResult(
                            Source.TOPIC,
                            Absent.TOPIC_ID,
                            List.of(new OffsetFetchMessages.PartitionResult(
                                    0, commit.offset(), commit.epoch(), "", KafkaError.NONE))))
                    .toList();
            return new OffsetFetchMessages.Response(
                    List.of(new OffsetFetchMessages.GroupResult(SourceGroup.NAME, topics, error)));
        }
        throw new IllegalArgumentException("the model of Kafka does not serve " + request);
    }
}
