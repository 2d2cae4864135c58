package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages.Assignment;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages.Request;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages.Response;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages.Topic;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages.TopicResult;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.wire.v1.AddPartitionsRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** CreatePartitions. */
final class PartitionCreation {
    private PartitionCreation() {}

    static CompletableFuture<Response> create(Request request, AdminJob job) {
        return job.each(
                        Duplicates.group(request.topics(), Topic::name),
                        group -> grow(Duplicates.only(group, "topic"), request.validateOnly(), job),
                        (group, refusal) ->
                                new TopicResult(group.getFirst().name(), refusal.error(), refusal.getMessage()))
                .thenApply(Response::new);
    }

    private static CompletableFuture<TopicResult> grow(Topic topic, boolean validateOnly, AdminJob job) {
        String name = topic.name();
        job.require(Access.toTopic(Operation.ALTER, name));
        // Checked here, because the controller accepts the present count so that an attempt can be retried.
        job.topic(name).map(state -> state.partitions().size()).ifPresent(count -> {
            if (topic.count() <= count) {
                throw new Refusal(
                        KafkaError.INVALID_PARTITIONS, "topic " + name + " already has " + count + " partitions");
            }
        });
        AddPartitionsRequest.Builder request = AddPartitionsRequest.newBuilder()
                .setName(name)
                .setTotal(topic.count())
                .setValidateOnly(validateOnly);
        List<Assignment> assignments = topic.assignments();
        if (assignments != null) {
            if (assignments.isEmpty()) {
                throw new Refusal(KafkaError.INVALID_REPLICA_ASSIGNMENT, "the assignment has no partitions");
            }
            assignments.forEach(each -> request.addAssignmentBuilder().addAllBrokers(each.brokerIds()));
        }
        if (!validateOnly) {
            job.requirePartitionQuota(CreatePartitionsMessages.API);
        }
        return job.call(ResourceType.TOPIC, AdminRequest.ADD_PARTITIONS, request.build())
                .thenApply(_ -> new TopicResult(name, KafkaError.NONE, null));
    }
}
