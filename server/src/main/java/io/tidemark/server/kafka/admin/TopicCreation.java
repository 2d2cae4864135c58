package io.tidemark.server.kafka.admin;

import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Assignment;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Config;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Request;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Response;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Topic;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.TopicResult;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import io.tidemark.runtime.Randomness;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** CreateTopics. */
final class TopicCreation {
    /** For the number of partitions and the replication factor. Tidemark's own value for it is 0. */
    private static final int DEFAULT = -1;

    private final Randomness randomness;

    TopicCreation(Randomness randomness) {
        this.randomness = randomness;
    }

    CompletableFuture<Response> create(Request request, AdminJob job) {
        return job.each(
                        Duplicates.group(request.topics(), Topic::name),
                        group -> create(Duplicates.only(group, "topic"), request.validateOnly(), job),
                        (group, refusal) -> failed(group.getFirst(), refusal))
                .thenApply(Response::new);
    }

    private CompletableFuture<TopicResult> create(Topic topic, boolean validateOnly, AdminJob job) {
        String name = topic.name();
        job.require(Access.toTopic(Operation.CREATE, name));
        checkCounts(topic);
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(Math.max(0, topic.numPartitions()))
                .setReplicationFactor(Math.max(0, topic.replicationFactor()))
                .addAllAssignment(AdminMapper.replicaLists(assignment(topic)))
                .putAllConfigs(overrides(topic))
                .setValidateOnly(validateOnly)
                .setRequestId(randomness.nextLong() | 1)
                .build();
        if (!validateOnly && job.topic(name).isEmpty()) {
            job.requirePartitionQuota(CreateTopicsMessages.API);
        }
        // A deleted topic keeps its name until its replicas are gone, while Kafka's clients may reuse the name at once.
        return job.repeat(
                        () -> job.send(AdminRequest.CREATE_TOPIC, request),
                        response -> AdminMapper.error(response) != ErrorCode.TOPIC_ALREADY_EXISTS
                                || !job.caller().sees(name)
                                || job.topic(name).isPresent(),
                        AdminJob.SHORT_WAIT)
                .thenApply(response -> {
                    TopicId id = TopicId.parse(
                            AdminJob.succeeded(ResourceType.TOPIC, response).getTopicId());
                    return created(request, id, job);
                });
    }

    private static void checkCounts(Topic topic) {
        if (!topic.assignments().isEmpty()
                && (topic.numPartitions() != DEFAULT || topic.replicationFactor() != DEFAULT)) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST,
                    "with a replica assignment, the number of partitions and the replication factor must be -1");
        }
        if (topic.replicationFactor() < 1 && topic.replicationFactor() != DEFAULT) {
            throw new Refusal(
                    KafkaError.INVALID_REPLICATION_FACTOR,
                    "the replication factor must be at least 1, or -1 for the default");
        }
        if (topic.numPartitions() < 1 && topic.numPartitions() != DEFAULT) {
            throw new Refusal(
                    KafkaError.INVALID_PARTITIONS,
                    "the number of partitions must be at least 1, or -1 for the default");
        }
    }

    private static List<List<Integer>> assignment(Topic topic) {
        List<Assignment> sorted = topic.assignments().stream()
                .sorted(Comparator.comparingInt(Assignment::partitionIndex))
                .toList();
        for (int index = 0; index < sorted.size(); index++) {
            if (sorted.get(index).partitionIndex() != index) {
                throw new Refusal(
                        KafkaError.INVALID_REPLICA_ASSIGNMENT,
                        "an assignment must name each partition once, from 0 and without gaps");
            }
        }
        return sorted.stream().map(Assignment::brokerIds).toList();
    }

    private static SortedMap<String, String> overrides(Topic topic) {
        Map<String, String> overrides = new TreeMap<>();
        for (Config config : topic.configs()) {
            String value = config.value();
            if (value == null) {
                throw new Refusal(KafkaError.INVALID_CONFIG, "the value of \"" + config.name() + "\" is null");
            }
            overrides.put(config.name(), value);
        }
        return KafkaConfigs.fromKafka(overrides);
    }

    private static Optional<TopicState> stored(String name, TopicId id, AdminJob job) {
        return job.topic(name).filter(topic -> topic.id().equals(id));
    }

    private static TopicResult created(CreateTopicRequest request, TopicId id, AdminJob job) {
        String name = request.getName();
        UUID uuid = request.getValidateOnly() ? Absent.TOPIC_ID : id.toUuid();
        if (!job.caller().may(Access.toTopic(Operation.DESCRIBE_CONFIGS, name))) {
            return new TopicResult(
                    name, uuid, KafkaError.NONE, null, KafkaError.TOPIC_AUTHORIZATION_FAILED, -1, -1, List.of());
        }
        List<ConfigEntry> defaults =
                job.ask(ResourceType.TOPIC, (api, caller) -> api.metadata().topicDefaults(caller, name));
        List<ConfigResult> configs =
                KafkaConfigs.ofTopic(LiveConfig.ofTopic(request.getConfigsMap(), defaults)).stream()
                        .map(entry -> ConfigDescriptions.describe(entry, entry.key(), false, false))
                        .map(config -> new ConfigResult(
                                config.name(),
                                config.value(),
                                config.readOnly(),
                                config.configSource(),
                                config.isSensitive()))
                        .toList();
        List<List<Integer>> replicas = stored(name, id, job)
                .map(topic -> topic.partitions().values().stream()
                        .map(PartitionState::replicas)
                        .toList())
                .orElse(AdminMapper.assignment(request.getAssignmentList()));
        int partitions =
                replicas.isEmpty() ? orDefault(request.getPartitions(), "num.partitions", defaults) : replicas.size();
        int factor = replicas.isEmpty()
                ? orDefault(request.getReplicationFactor(), "default.replication.factor", defaults)
                : replicas.getFirst().size();
        return new TopicResult(name, uuid, KafkaError.NONE, null, KafkaError.NONE, partitions, factor, configs);
    }

    private static int orDefault(int given, String key, List<ConfigEntry> defaults) {
        return given > 0
                ? given
                : defaults.stream()
                        .filter(entry -> entry.key().equals(key))
                        .mapToInt(entry -> Integer.parseInt(entry.value()))
                        .findFirst()
                        .orElse(DEFAULT);
    }

    private static TopicResult failed(Topic topic, Refusal refusal) {
        // The controller derives a replication factor from an assignment; the client sent none.
        KafkaError error = refusal.error() == KafkaError.INVALID_REPLICATION_FACTOR
                        && !topic.assignments().isEmpty()
                ? KafkaError.INVALID_REPLICA_ASSIGNMENT
                : refusal.error();
        return new TopicResult(
                topic.name(), Absent.TOPIC_ID, error, refusal.getMessage(), KafkaError.NONE, -1, -1, List.of());
    }
}
