package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages.Request;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages.Response;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages.Topic;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages.TopicResult;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.common.AdminErrors;
import io.tidemark.wire.v1.DeleteTopicRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** DeleteTopics, by name or by id. */
final class TopicDeletion {
    private TopicDeletion() {}

    static CompletableFuture<Response> delete(Request request, AdminJob job) {
        return job.each(
                        Duplicates.group(
                                request.topics(),
                                topic -> topic.topicId() + (topic.name() == null ? "" : " " + topic.name())),
                        group -> delete(Duplicates.only(group, "topic"), job),
                        (group, refusal) -> failed(group.getFirst(), refusal))
                .thenApply(Response::new);
    }

    private static CompletableFuture<TopicResult> delete(Topic topic, AdminJob job) {
        String given = topic.name();
        if ((given == null) == topic.topicId().equals(Absent.TOPIC_ID)) {
            throw new Refusal(KafkaError.INVALID_REQUEST, "give either the topic's name or its id");
        }
        Optional<TopicState> known =
                given == null ? Optional.of(byId(TopicId.of(topic.topicId()), job)) : job.topic(given);
        String name = given == null ? known.orElseThrow().name() : given;
        // With the id, a retried attempt cannot delete a topic that was created since.
        Optional<TopicId> id = known.map(TopicState::id);
        DeleteTopicRequest request = DeleteTopicRequest.newBuilder()
                .setName(name)
                .setTopicId(id.map(TopicId::toString).orElse(""))
                .build();
        if (known.isPresent()) {
            job.requirePartitionQuota(DeleteTopicsMessages.API);
        }
        return job.call(ResourceType.TOPIC, AdminRequest.DELETE_TOPIC, request)
                .thenApply(_ ->
                        new TopicResult(name, id.map(TopicId::toUuid).orElse(Absent.TOPIC_ID), KafkaError.NONE, null));
    }

    private static TopicState byId(TopicId id, AdminJob job) {
        ClusterMetadata.Topic topic =
                job.topics(new TopicSelection.ById(List.of(id))).getFirst();
        TopicState state = topic.state();
        if (state == null) {
            throw new Refusal(AdminErrors.ofTopic(topic.error()), "no topic that the caller may describe has this id");
        }
        return state;
    }

    private static TopicResult failed(Topic topic, Refusal refusal) {
        KafkaError error = topic.name() == null && refusal.error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION
                ? KafkaError.UNKNOWN_TOPIC_ID
                : refusal.error();
        return new TopicResult(topic.name(), topic.topicId(), error, refusal.getMessage());
    }
}
