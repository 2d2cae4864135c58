package io.tidemark.server.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.Request;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.Response;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.Topic;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.TopicResult;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.PartitionState;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.wire.v1.ElectLeadersRequest;
import io.tidemark.wire.v1.ElectLeadersResponse;
import io.tidemark.wire.v1.ElectLeadersResponse.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** ElectLeaders. All partitions go to the controller in one call. */
final class Elections {
    private static final int PREFERRED = 0;
    private static final int UNCLEAN = 1;

    private Elections() {}

    static CompletableFuture<Response> elect(Request request, AdminJob job) {
        List<Topic> topics = request.topicPartitions();
        List<PartitionKey> named = Objects.requireNonNullElse(topics, List.<Topic>of()).stream()
                .flatMap(topic -> PartitionKey.of(topic.topic(), topic.partitions()))
                .distinct()
                .toList();
        return completedFuture(request)
                .thenCompose(_ -> {
                    job.require(Access.toCluster(Operation.ALTER));
                    return elect(type(request), topics == null ? all(job) : named, topics == null, job);
                })
                .thenApply(results -> new Response(KafkaError.NONE, PartitionKey.byTopic(results, TopicResult::new)))
                .exceptionally(cause -> {
                    // Version 0 has errors only for partitions.
                    Refusal refusal = job.noted(cause);
                    return new Response(
                            refusal.error(),
                            PartitionKey.byTopic(
                                    named.stream()
                                            .map(key -> failed(key, refusal))
                                            .toList(),
                                    TopicResult::new));
                });
    }

    /** @param onlyNeeded leaves out the partitions that need no election, as Kafka does if none is named */
    private static CompletableFuture<List<Map.Entry<PartitionKey, PartitionResult>>> elect(
            ElectLeadersRequest.Type type, List<PartitionKey> partitions, boolean onlyNeeded, AdminJob job) {
        // The controller refuses the whole call for one partition that is unknown or hidden.
        ElectLeadersRequest.Builder call = ElectLeadersRequest.newBuilder().setType(type);
        partitions.stream()
                .filter(key -> job.partition(key).isPresent())
                .forEach(key -> call.addPartitions(key.toWire()));
        return job.call(ResourceType.CLUSTER, AdminRequest.ELECT_LEADERS, call.build())
                .thenCompose(response -> {
                    Map<PartitionKey, ElectLeadersResponse.Result> decided = new HashMap<>();
                    response.getResultsList().forEach(each -> decided.put(PartitionKey.of(each.getPartition()), each));
                    List<PartitionKey> reported = partitions.stream()
                            .filter(key -> !onlyNeeded
                                    || (decided.containsKey(key)
                                            && decided.get(key).getOutcome() != Outcome.OUTCOME_NOT_NEEDED))
                            .toList();
                    return job.each(reported, key -> finish(key, type, decided.get(key), job), Elections::failed);
                });
    }

    private static CompletableFuture<Map.Entry<PartitionKey, PartitionResult>> finish(
            PartitionKey key,
            ElectLeadersRequest.Type type,
            ElectLeadersResponse.@Nullable Result decided,
            AdminJob job) {
        if (decided == null) {
            job.require(Access.toTopic(Operation.DESCRIBE, key.topic()));
            throw new Refusal(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "unknown partition " + key);
        }
        CompletableFuture<?> elected = switch (decided.getOutcome()) {
            case OUTCOME_ELECTED ->
                job.awaitView(() -> job.requirePartition(key).leader() == decided.getLeader());
            case OUTCOME_BEGUN -> awaitLeader(key, job);
            case OUTCOME_NOT_NEEDED ->
                throw new Refusal(KafkaError.ELECTION_NOT_NEEDED, "broker " + decided.getLeader() + " leads already");
            default ->
                throw new Refusal(
                        type == ElectLeadersRequest.Type.TYPE_PREFERRED
                                ? KafkaError.PREFERRED_LEADER_NOT_AVAILABLE
                                : KafkaError.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                        decided.getDetail());
        };
        return elected.thenApply(_ -> Map.entry(key, new PartitionResult(key.index(), KafkaError.NONE, null)));
    }

    /** An unclean election first asks the replicas for their log ends, and may end without a leader. */
    private static CompletableFuture<Void> awaitLeader(PartitionKey key, AdminJob job) {
        return job.repeat(() -> completedFuture(job.requirePartition(key)), PartitionState::hasLeader, job.timeLeft())
                .thenAccept(state -> {
                    if (!state.hasLeader()) {
                        throw new Refusal(KafkaError.REQUEST_TIMED_OUT, "the election has started but not finished");
                    }
                });
    }

    private static ElectLeadersRequest.Type type(Request request) {
        return switch (request.electionType()) {
            case PREFERRED -> ElectLeadersRequest.Type.TYPE_PREFERRED;
            case UNCLEAN -> ElectLeadersRequest.Type.TYPE_UNCLEAN;
            default -> throw new Refusal(KafkaError.INVALID_REQUEST, "unknown election type " + request.electionType());
        };
    }

    private static List<PartitionKey> all(AdminJob job) {
        return job.topics(new TopicSelection.All()).stream()
                .flatMap(topic -> PartitionKey.of(
                        topic.name(),
                        Objects.requireNonNull(topic.state()).partitions().keySet()))
                .toList();
    }

    private static Map.Entry<PartitionKey, PartitionResult> failed(PartitionKey key, Refusal refusal) {
        return Map.entry(key, new PartitionResult(key.index(), refusal.error(), refusal.getMessage()));
    }
}
