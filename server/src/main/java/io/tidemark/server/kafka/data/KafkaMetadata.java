package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.MetadataMessages.TopicResult;
import io.tidemark.kafka.wire.messages.NodeEndpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.AdminErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves Metadata. To Kafka's clients, a broker that lacks their listener is offline, and so is a fenced one. */
final class KafkaMetadata {
    /** Kafka's own topics need special settings, so they are never created automatically. */
    static final Set<String> INTERNAL_TOPICS =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    private static final int FIRST_VERSION_WITH_LISTENER_ERROR = 6;
    private static final int FIRST_VERSION_WITH_IDS = 12;

    private final MetadataApi metadata;
    private final @Nullable AutoCreation creation;

    /** @param creation null if topics are not created automatically */
    KafkaMetadata(MetadataApi metadata, @Nullable AutoCreation creation) {
        this.metadata = metadata;
        this.creation = creation;
    }

    void metadata(MetadataMessages.Request request, Exchange<MetadataMessages.Response> exchange) {
        Caller caller = exchange.caller();
        ClusterMetadata cluster = metadata.lookUp(caller, selection(request.topics(), exchange.version()));
        SortedMap<Integer, NodeEndpoint> brokers = brokers(cluster);
        List<TopicResult> topics = new ArrayList<>();
        ErrorCode outcome = ErrorCode.NONE;
        boolean readsNullNames = readsNullNames(request);
        for (ClusterMetadata.Topic topic : cluster.topics()) {
            TopicState state = topic.state();
            TopicId id = topic.id();
            boolean named = state != null || id == null;
            outcome = outcome == ErrorCode.NONE ? topic.error() : outcome;
            if (!named && !readsNullNames) {
                continue;
            }
            topics.add(new TopicResult(
                    state != null ? KafkaError.NONE : whyMissing(topic, request.allowAutoTopicCreation(), exchange),
                    named ? topic.name() : null,
                    id == null ? Absent.TOPIC_ID : id.toUuid(),
                    INTERNAL_TOPICS.contains(topic.name()),
                    state == null
                            ? List.of()
                            : state.partitions().values().stream()
                                    .map(partition ->
                                            partition(cluster, partition, brokers.keySet(), exchange.version()))
                                    .toList(),
                    request.includeTopicAuthorizedOperations()
                                    && named
                                    && !topic.error().isDenial()
                            ? AuthorizedOperations.ofTopic(caller, topic.name())
                            : Absent.AUTHORIZED_OPERATIONS));
        }
        exchange.respond(
                new MetadataMessages.Response(
                        brokers.values().stream()
                                .map(node -> new MetadataMessages.Broker(
                                        node.nodeId(), node.host(), node.port(), node.rack()))
                                .toList(),
                        cluster.clusterId(),
                        controller(cluster, brokers),
                        topics,
                        clusterOperations(request.includeClusterAuthorizedOperations(), caller),
                        KafkaError.NONE),
                outcome);
    }

    /**
     * Java's client asks by id with empty names. Its consumer throws on a topic without a name, and then never asks again
     * (docs/decisions/0013-kafka-protocol.md).
     */
    private static boolean readsNullNames(MetadataMessages.Request request) {
        List<MetadataMessages.Topic> topics = request.topics();
        return topics != null && topics.stream().anyMatch(topic -> topic.name() == null);
    }

    /** As in Kafka, a request that has any id is by id alone. */
    private static TopicSelection selection(@Nullable List<MetadataMessages.Topic> topics, int version) {
        if (topics == null) {
            return new TopicSelection.All();
        }
        List<TopicId> ids = topics.stream()
                .map(MetadataMessages.Topic::topicId)
                .filter(id -> !id.equals(Absent.TOPIC_ID))
                .map(TopicId::of)
                .toList();
        return ids.isEmpty() || version < FIRST_VERSION_WITH_IDS
                ? new TopicSelection.ByName(topics.stream()
                        .map(topic -> Objects.requireNonNullElse(topic.name(), ""))
                        .toList())
                : new TopicSelection.ById(ids);
    }

    private KafkaError whyMissing(ClusterMetadata.Topic topic, boolean mayCreate, Exchange<?> exchange) {
        if (topic.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            return AdminErrors.ofTopic(topic.error());
        }
        if (topic.id() != null) {
            return KafkaError.UNKNOWN_TOPIC_ID;
        }
        if (!TopicNames.isLegal(topic.name())) {
            return KafkaError.INVALID_TOPIC_EXCEPTION;
        }
        return creation != null && mayCreate && !INTERNAL_TOPICS.contains(topic.name())
                ? creation.request(exchange, topic.name())
                : KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static PartitionResult partition(
            ClusterMetadata cluster, PartitionState state, Set<Integer> online, int version) {
        boolean hasLeader = online.contains(state.leader());
        KafkaError error = hasLeader ? KafkaError.NONE : KafkaError.LEADER_NOT_AVAILABLE;
        if (!hasLeader && version >= FIRST_VERSION_WITH_LISTENER_ERROR && cluster.lacksListener(state.leader())) {
            error = KafkaError.LISTENER_NOT_FOUND;
        }
        List<Integer> replicas = state.replicas();
        List<Integer> isr = state.isrIds();
        List<Integer> offline =
                replicas.stream().filter(id -> !online.contains(id)).toList();
        if (version == 0 && !offline.isEmpty()) {
            // Clients of version 0 expect an address for every broker that a partition names.
            error = hasLeader ? KafkaError.REPLICA_NOT_AVAILABLE : error;
            replicas = replicas.stream().filter(online::contains).toList();
            isr = isr.stream().filter(online::contains).toList();
        }
        return new PartitionResult(
                error,
                state.partition().partition(),
                hasLeader ? state.leader() : -1,
                state.leaderEpoch(),
                replicas,
                isr,
                offline);
    }

    /** Those that Kafka's clients can reach. */
    static SortedMap<Integer, NodeEndpoint> brokers(ClusterMetadata cluster) {
        SortedMap<Integer, NodeEndpoint> brokers = new TreeMap<>();
        cluster.brokers().keySet().stream()
                .filter(id -> !cluster.isFenced().test(id))
                .forEach(id -> Leaders.endpoint(cluster, id).ifPresent(node -> brokers.put(id, node)));
        return brokers;
    }

    /** Any broker forwards admin requests, so another stands in for a controller that clients cannot reach. */
    static int controller(ClusterMetadata cluster, SortedMap<Integer, NodeEndpoint> brokers) {
        if (brokers.containsKey(cluster.controllerId())) {
            return cluster.controllerId();
        }
        return brokers.isEmpty() ? -1 : brokers.firstKey();
    }

    static int clusterOperations(boolean wanted, Caller caller) {
        return wanted ? AuthorizedOperations.ofCluster(caller) : Absent.AUTHORIZED_OPERATIONS;
    }
}
