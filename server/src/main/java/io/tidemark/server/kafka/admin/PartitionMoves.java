package io.tidemark.server.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Partition;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Request;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Response;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.TopicResult;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.wire.v1.MovePartitionsRequest;
import io.tidemark.wire.v1.MovePartitionsResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** AlterPartitionReassignments. The new moves of a request become one reassignment. */
final class PartitionMoves {
    private final AdminJob job;
    private final boolean mayResize;

    /** As in Kafka, the last mention of a partition counts. */
    private final Map<PartitionKey, Partition> targets = new LinkedHashMap<>();

    /** The controller's last result for each target that was sent. Attempts follow each other, so it needs no lock. */
    private final Map<PartitionKey, MovePartitionsResponse.Result> results = new HashMap<>();

    /** The targets that are not sent. */
    private final Map<PartitionKey, Refusal> refused = new HashMap<>();

    private PartitionMoves(Request request, AdminJob job) {
        this.job = job;
        this.mayResize = request.allowReplicationFactorChange();
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> targets.put(new PartitionKey(topic.name(), each.partitionIndex()), each)));
    }

    static CompletableFuture<Response> alter(Request request, AdminJob job) {
        return completedFuture(new PartitionMoves(request, job))
                .thenCompose(PartitionMoves::run)
                .exceptionally(cause -> {
                    Refusal refusal = job.noted(cause);
                    return new Response(
                            request.allowReplicationFactorChange(), refusal.error(), refusal.getMessage(), List.of());
                });
    }

    private CompletableFuture<Response> run() {
        job.require(Access.toCluster(Operation.ALTER));
        targets.forEach((key, target) -> check(key, target.replicas()));
        List<PartitionKey> valid = targets.keySet().stream()
                .filter(key -> !refused.containsKey(key))
                .toList();
        // A new target for a moving partition first cancels its move, and is accepted once that has ended.
        return job.repeat(
                        () -> send(valid.stream().filter(this::isPending).toList()),
                        _ -> valid.stream().noneMatch(this::isPending),
                        job.timeLeft())
                .thenCompose(_ -> job.each(
                        targets.entrySet(),
                        target -> finish(target.getKey(), target.getValue().replicas()),
                        (target, refusal) -> result(target.getKey(), refusal.error(), refusal.getMessage())))
                .thenApply(all ->
                        new Response(mayResize, KafkaError.NONE, null, PartitionKey.byTopic(all, TopicResult::new)));
    }

    private void check(PartitionKey key, @Nullable List<Integer> target) {
        try {
            PartitionState state = job.requirePartition(key);
            // As in Kafka, a partition that is moving has the replication factor of its target.
            int factor = state.replicas().size() - state.movement().removing().size();
            if (List.of().equals(target)) {
                refused.put(key, new Refusal(KafkaError.INVALID_REPLICA_ASSIGNMENT, "the target has no replicas"));
            } else if (target != null && !mayResize && target.size() != factor) {
                refused.put(
                        key,
                        new Refusal(
                                KafkaError.INVALID_REPLICATION_FACTOR,
                                "the target would change the replication factor from " + factor + " to "
                                        + target.size()));
            }
        } catch (Refusal unknownOrHidden) {
            refused.put(key, unknownOrHidden);
        }
    }

    private boolean isPending(PartitionKey key) {
        MovePartitionsResponse.Result result = results.get(key);
        return result == null || AdminMapper.error(result) == ErrorCode.REASSIGNMENT_IN_PROGRESS;
    }

    private CompletableFuture<Void> send(List<PartitionKey> partitions) {
        MovePartitionsRequest.Builder request =
                MovePartitionsRequest.newBuilder().setOwner(job.caller().principal() + " (Kafka client)");
        partitions.forEach(key -> request.addTargetsBuilder()
                .setPartition(key.toWire())
                .addAllReplicas(Objects.requireNonNullElse(
                        Objects.requireNonNull(targets.get(key)).replicas(), List.of())));
        boolean isFirst = results.isEmpty();
        return job.send(AdminRequest.MOVE_PARTITIONS, request.build()).thenAccept(response -> {
            if (isFirst) {
                AdminJob.succeeded(ResourceType.CLUSTER, response);
            }
            // Other partitions have been accepted by now, so a later attempt fails only its own.
            MovePartitionsResponse.Result failure = MovePartitionsResponse.Result.newBuilder()
                    .setError(response.getError())
                    .setErrorMessage(response.getErrorMessage())
                    .build();
            for (int i = 0; i < partitions.size(); i++) {
                results.put(partitions.get(i), i < response.getResultsCount() ? response.getResults(i) : failure);
            }
        });
    }

    private CompletableFuture<Map.Entry<PartitionKey, PartitionResult>> finish(
            PartitionKey key, @Nullable List<Integer> target) {
        Refusal refusal = refused.get(key);
        if (refusal != null) {
            throw refusal;
        }
        AdminJob.succeeded(ResourceType.CLUSTER, Objects.requireNonNull(results.get(key)));
        return job.awaitView(() -> shows(job.requirePartition(key), target))
                .thenApply(_ -> result(key, KafkaError.NONE, null));
    }

    private static boolean shows(PartitionState state, @Nullable List<Integer> target) {
        boolean isMoving = state.movement().isUnderWay();
        if (target == null) {
            return !isMoving;
        }
        return isMoving
                ? state.replicas().containsAll(target)
                : state.replicas().equals(target);
    }

    private static Map.Entry<PartitionKey, PartitionResult> result(
            PartitionKey key, KafkaError error, @Nullable String message) {
        return Map.entry(key, new PartitionResult(key.index(), error, message));
    }
}
