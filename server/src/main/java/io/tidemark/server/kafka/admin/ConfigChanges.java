package io.tidemark.server.kafka.admin;

import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AlterConfigsMessages;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages.Config;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages.Request;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages.Resource;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages.ResourceResult;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages.Response;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.wire.v1.AlterBrokerConfigsRequest;
import io.tidemark.wire.v1.AlterTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** IncrementalAlterConfigs, and AlterConfigs, which also removes every override that it does not set. */
final class ConfigChanges {
    private static final int SET = 0;
    private static final int DELETE = 1;
    private static final int APPEND = 2;
    private static final int SUBTRACT = 3;

    private final int brokerId;

    ConfigChanges(int brokerId) {
        this.brokerId = brokerId;
    }

    CompletableFuture<Response> alter(Request request, AdminJob job) {
        return alter(request, false, job).thenApply(Response::new);
    }

    CompletableFuture<AlterConfigsMessages.Response> replace(AlterConfigsMessages.Request request, AdminJob job) {
        List<Resource> resources = request.resources().stream()
                .map(resource -> new Resource(
                        resource.resourceType(),
                        resource.resourceName(),
                        resource.configs().stream()
                                .map(config -> new Config(config.name(), SET, config.value()))
                                .toList()))
                .toList();
        return alter(new Request(resources, request.validateOnly()), true, job)
                .thenApply(results -> new AlterConfigsMessages.Response(results.stream()
                        .map(each -> new AlterConfigsMessages.ResourceResult(
                                each.errorCode(), each.errorMessage(), each.resourceType(), each.resourceName()))
                        .toList()));
    }

    private CompletableFuture<List<ResourceResult>> alter(Request request, boolean replaceAll, AdminJob job) {
        return job.each(
                Duplicates.group(
                        request.resources(), each -> ConfigResource.key(each.resourceType(), each.resourceName())),
                group -> alter(Duplicates.only(group, "resource"), replaceAll, request.validateOnly(), job),
                (group, refusal) -> result(group.getFirst(), refusal.error(), refusal.getMessage()));
    }

    private CompletableFuture<ResourceResult> alter(
            Resource named, boolean replaceAll, boolean validateOnly, AdminJob job) {
        CompletableFuture<?> changed = switch (named.resourceType()) {
            case ConfigResource.GROUP_TYPE -> {
                job.require(Access.toGroup(Operation.ALTER_CONFIGS, named.resourceName()));
                yield GroupConfigs.alter(change(named, replaceAll, validateOnly).build(), job);
            }
            case ConfigResource.LOGGER_TYPE -> {
                job.require(Access.toCluster(Operation.ALTER_CONFIGS));
                new LoggerConfigs(brokerId)
                        .alter(change(named, replaceAll, validateOnly).build(), job);
                yield CompletableFuture.completedFuture(true);
            }
            default -> alterAtController(named, replaceAll, validateOnly, job);
        };
        return changed.thenApply(_ -> result(named, KafkaError.NONE, null));
    }

    private CompletableFuture<?> alterAtController(
            Resource named, boolean replaceAll, boolean validateOnly, AdminJob job) {
        ConfigResource resource = ConfigResource.of(named.resourceType(), named.resourceName(), brokerId);
        boolean isTopic = resource.source() == Source.TOPIC;
        job.require(
                isTopic
                        ? Access.toTopic(Operation.ALTER_CONFIGS, resource.name())
                        : Access.toCluster(Operation.ALTER_CONFIGS));
        AlterTopicRequest.Builder change = change(named, replaceAll, validateOnly);
        return isTopic
                ? job.call(
                        ResourceType.TOPIC,
                        AdminRequest.RECONFIGURE_TOPIC,
                        substituted(change).build())
                : alterBrokers(resource, change.build(), job);
    }

    private static AlterTopicRequest.Builder change(Resource resource, boolean replaceAll, boolean validateOnly) {
        AlterTopicRequest.Builder change = AlterTopicRequest.newBuilder()
                .setName(resource.resourceName())
                .setIgnoreAbsent(true)
                .setReplaceAll(replaceAll)
                .setValidateOnly(validateOnly);
        for (List<Config> group : Duplicates.group(resource.configs(), Config::name)) {
            Config config = Duplicates.only(
                    group, "resource's key \"" + group.getFirst().name() + "\"");
            switch (config.configOperation()) {
                case SET -> change.putSet(config.name(), value(config));
                case DELETE -> change.addUnset(config.name());
                case APPEND -> change.putAppend(config.name(), value(config));
                case SUBTRACT -> change.putSubtract(config.name(), value(config));
                default ->
                    throw new Refusal(KafkaError.INVALID_REQUEST, "unknown operation " + config.configOperation());
            }
        }
        return change;
    }

    /** A substitute may set a key that the request deletes. */
    private static AlterTopicRequest.Builder substituted(AlterTopicRequest.Builder change) {
        Map<String, String> set = KafkaConfigs.fromKafka(change.getSetMap());
        List<String> unset = change.getUnsetList().stream()
                .filter(key -> !set.containsKey(key))
                .toList();
        return change.clearSet().putAllSet(set).clearUnset().addAllUnset(unset);
    }

    private static String value(Config config) {
        String value = config.value();
        if (value == null) {
            throw new Refusal(KafkaError.INVALID_REQUEST, "the value of \"" + config.name() + "\" is null");
        }
        return value;
    }

    private CompletableFuture<?> alterBrokers(ConfigResource resource, AlterTopicRequest change, AdminJob job) {
        if (change.getAppendCount() + change.getSubtractCount() > 0) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST,
                    "APPEND and SUBTRACT are not supported for brokers; set the whole value");
        }
        AlterBrokerConfigsRequest.Builder request = AlterBrokerConfigsRequest.newBuilder()
                .addAllUnset(change.getUnsetList())
                .setValidateOnly(change.getValidateOnly());
        change.getSetMap().forEach((key, value) -> request.putSet(key, nearest(key, value)));
        if (change.getReplaceAll()) {
            resource.overrides(job).keySet().stream()
                    .filter(key -> !change.containsSet(key))
                    .forEach(request::addUnset);
        }
        if (resource.source() == Source.BROKER) {
            request.setBrokerId(brokerId);
        }
        return job.send(AdminRequest.ALTER_BROKER_CONFIGS, request.build()).thenApply(response -> {
            if (AdminMapper.error(response) == ErrorCode.INVALID_CONFIG) {
                // Kafka's code for a broker's setting that is illegal or needs a restart.
                throw new Refusal(KafkaError.INVALID_REQUEST, response.getErrorMessage());
            }
            return AdminJob.succeeded(ResourceType.CLUSTER, response);
        });
    }

    /** A default of topics is stored as a topic's own value would be. */
    private static String nearest(String brokerKey, String value) {
        return LiveConfig.asTopicOverrides(Map.of(brokerKey, value)).keySet().stream()
                .map(topicKey -> KafkaConfigs.fromKafka(topicKey, value))
                .findFirst()
                .orElse(value);
    }

    private static ResourceResult result(Resource resource, KafkaError error, @Nullable String message) {
        return new ResourceResult(error, message, resource.resourceType(), resource.resourceName());
    }
}
