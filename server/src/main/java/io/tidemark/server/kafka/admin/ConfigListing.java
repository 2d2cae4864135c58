package io.tidemark.server.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ListConfigResourcesMessages.Request;
import io.tidemark.kafka.wire.messages.ListConfigResourcesMessages.Resource;
import io.tidemark.kafka.wire.messages.ListConfigResourcesMessages.Response;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.TopicSelection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** ListConfigResources, without the topics and groups that are hidden from the caller. */
final class ConfigListing {
    private static final List<Integer> ALL_TYPES = List.of(
            ConfigResource.GROUP_TYPE,
            ConfigResource.CLIENT_METRICS_TYPE,
            ConfigResource.LOGGER_TYPE,
            ConfigResource.BROKER_TYPE,
            ConfigResource.TOPIC_TYPE);

    private ConfigListing() {}

    static CompletableFuture<Response> list(Request request, AdminJob job) {
        try {
            job.require(Access.toCluster(Operation.DESCRIBE_CONFIGS));
            List<Resource> resources = types(request, job.version()).stream()
                    .flatMap(type -> names(type, job).map(name -> new Resource(name, type)))
                    .toList();
            return completedFuture(new Response(KafkaError.NONE, resources));
        } catch (Refusal refusal) {
            return completedFuture(new Response(job.noted(refusal).error(), List.of()));
        }
    }

    private static List<Integer> types(Request request, int version) {
        if (version == 0) {
            return List.of(ConfigResource.CLIENT_METRICS_TYPE);
        }
        List<Integer> asked = request.resourceTypes();
        if (!ALL_TYPES.containsAll(asked)) {
            throw new Refusal(KafkaError.UNSUPPORTED_VERSION, "unknown resource type");
        }
        return ALL_TYPES.stream()
                .filter(type -> asked.isEmpty() || asked.contains(type))
                .toList();
    }

    private static Stream<String> names(int type, AdminJob job) {
        return switch (type) {
            case ConfigResource.TOPIC_TYPE ->
                job.topics(new TopicSelection.All()).stream().map(ClusterMetadata.Topic::name);
            case ConfigResource.BROKER_TYPE, ConfigResource.LOGGER_TYPE -> brokers(job);
            case ConfigResource.GROUP_TYPE ->
                job.settings(ResourceType.CLUSTER, (api, caller) -> api.listGroups(caller)).stream();
            // There are no subscriptions to client metrics.
            default -> Stream.empty();
        };
    }

    private static Stream<String> brokers(AdminJob job) {
        TopicSelection noTopic = new TopicSelection.ByName(List.of());
        ClusterMetadata cluster =
                job.ask(ResourceType.CLUSTER, (api, caller) -> api.metadata().lookUp(caller, noTopic));
        return cluster.brokers().keySet().stream().map(String::valueOf);
    }
}
