package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages.Request;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages.Response;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages.Topic;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages.TopicResult;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.wire.v1.ListReassignmentsRequest;
import io.tidemark.wire.v1.PlannedMove;
import io.tidemark.wire.v1.ReassignmentsResponse.Step;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** ListPartitionReassignments. Asks the controller, because the view does not show moves that are queued or blocked. */
final class MoveListing {
    /** For Kafka a move ends when the replicas are the target, before the old copies are deleted. */
    private static final Set<Step> ENDED = Set.of(Step.STEP_DELETING_OLD, Step.STEP_DONE, Step.STEP_CANCELLED);

    private MoveListing() {}

    static CompletableFuture<Response> list(Request request, AdminJob job) {
        List<Topic> topics = request.topics();
        Predicate<PartitionKey> isWanted = topics == null
                ? key -> true
                : topics.stream()
                        .flatMap(topic -> PartitionKey.of(topic.name(), topic.partitionIndexes()))
                        .collect(Collectors.toSet())::contains;
        // A tool names partitions to learn which of their replicas last. It asks for all to see whether it may start a
        // plan, and the autopilot is no obstacle to that.
        ListReassignmentsRequest asked = ListReassignmentsRequest.newBuilder()
                .setIncludeAutopilot(topics != null)
                .build();
        return job.call(ResourceType.CLUSTER, AdminRequest.LIST_REASSIGNMENTS, asked)
                .thenApply(response -> response.getReassignmentsList().stream()
                        .flatMap(reassignment -> reassignment.getMovesList().stream())
                        .filter(move -> !ENDED.contains(move.getStep()))
                        .map(move -> result(move.getMove()))
                        .filter(result -> isWanted.test(result.getKey()))
                        .toList())
                .thenApply(moves -> new Response(KafkaError.NONE, null, PartitionKey.byTopic(moves, TopicResult::new)))
                .exceptionally(cause -> {
                    Refusal refusal = job.noted(cause);
                    return new Response(refusal.error(), refusal.getMessage(), List.of());
                });
    }

    /** Kafka lists the target first, then the replicas that are being removed. */
    private static Map.Entry<PartitionKey, PartitionResult> result(PlannedMove move) {
        PartitionKey key = PartitionKey.of(move.getPartition());
        List<Integer> removing = without(move.getOriginList(), move.getTargetList());
        return Map.entry(
                key,
                new PartitionResult(
                        key.index(),
                        Stream.concat(move.getTargetList().stream(), removing.stream())
                                .toList(),
                        without(move.getTargetList(), move.getOriginList()),
                        removing));
    }

    private static List<Integer> without(List<Integer> brokers, List<Integer> others) {
        return brokers.stream().filter(broker -> !others.contains(broker)).toList();
    }
}
