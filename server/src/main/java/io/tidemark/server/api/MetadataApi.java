package io.tidemark.server.api;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.model.Access;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.LinkedNames;
import io.tidemark.wire.v1.DescribeConfigsResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the cluster and its settings, from this broker's copy of the controller's state. */
public final class MetadataApi {
    private final Supplier<ClusterView> views;
    private final String clusterId;
    private final int brokerId;
    private final Map<String, String> file;
    private final FileComparisons comparisons;
    private final FencedBrokers fenced;
    private volatile LinkedNames linkedNames = LinkedNames.NONE;

    /** The settings of a topic or broker; none if there is an error. */
    public record Configs(ErrorCode error, String message, List<ConfigEntry> entries) {}

    /** For a broker that finds no other unresponsive. */
    public MetadataApi(
            Supplier<ClusterView> views,
            String clusterId,
            int brokerId,
            Map<String, String> file,
            FileComparisons comparisons) {
        this(views, clusterId, brokerId, file, comparisons, Collections::emptySet);
    }

    /** @param file the settings that this broker was started with */
    public MetadataApi(
            Supplier<ClusterView> views,
            String clusterId,
            int brokerId,
            Map<String, String> file,
            FileComparisons comparisons,
            Supplier<Set<Integer>> unresponsive) {
        this.fenced = new FencedBrokers(unresponsive);
        this.views = views;
        this.clusterId = clusterId;
        this.brokerId = brokerId;
        this.file = file;
        this.comparisons = comparisons;
    }

    /** Needs any right at all, and DESCRIBE for each topic. */
    public ClusterMetadata describe(Caller caller, TopicSelection selection) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusalWithoutAnyRight());
        return lookUp(caller, selection);
    }

    /**
     * Needs DESCRIBE for each topic, and no right for the brokers. Kafka's clients discard a response without brokers, so one that has
     * no right would time out instead of reporting the refusal.
     */
    public ClusterMetadata lookUp(Caller caller, TopicSelection selection) {
        ClusterView view = views.get();
        return new ClusterMetadata(
                clusterId,
                brokerId,
                view.controllerId(),
                view.controllerEpoch(),
                view.brokers(),
                view.policy().drained(),
                topics(caller, view, selection).toList(),
                view.format(),
                caller.kafkaListener(),
                id -> id != brokerId && fenced.isFenced(view, id));
    }

    /** Looks up single topics as {@link #lookUp} does, all in the present state of the cluster. */
    public Function<TopicId, ClusterMetadata.Topic> topicsById(Caller caller) {
        ClusterView view = views.get();
        return id -> byId(caller, view, id);
    }

    /** The link that may still create a mirror of that name. Needs CREATE on the topic. */
    public Optional<String> linkClaiming(Caller caller, String topic) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.Operation.CREATE, topic));
        LinkedNames names = linkedNames.in(views.get());
        linkedNames = names;
        return names.linkOf(topic);
    }

    /** Needs DESCRIBE_CONFIGS on the topic; without a topic, describes this broker and needs that on the cluster. */
    public Configs configs(Caller caller, @Nullable String topic) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(refusalOfConfigs(caller, topic));
        ClusterView view = views.get();
        if (view.controllerId() < 0) {
            return new Configs(ErrorCode.BROKER_NOT_AVAILABLE, "the broker does not know the cluster yet", List.of());
        }
        List<ConfigEntry> own = LiveConfig.ofBroker(brokerId, file, view.policy());
        if (topic == null) {
            return new Configs(ErrorCode.NONE, "", own);
        }
        TopicState state = view.topics().get(topic);
        return state == null
                ? new Configs(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, Responses.brief("no topic " + topic), List.of())
                : new Configs(ErrorCode.NONE, "", LiveConfig.ofTopic(state.configs(), own));
    }

    /** The broker's settings that a new topic inherits, with its default counts. Needs DESCRIBE_CONFIGS on the topic, which need not exist. */
    public List<ConfigEntry> topicDefaults(Caller caller, String topic) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(refusalOfConfigs(caller, topic));
        return LiveConfig.ofBroker(brokerId, file, views.get().policy()).stream()
                .filter(entry -> entry.scope() == ConfigEntry.Source.CLUSTER
                        || !LiveConfig.asTopicOverrides(Map.of(entry.key(), "")).isEmpty())
                .toList();
    }

    /** Lists the changes of this broker's file that wait for a restart. Needs the same right as {@link #configs}. */
    public void pendingRestart(Caller caller, @Nullable String topic, Responder<DescribeConfigsResponse> responder) {
        Optional<String> refusal = refusalOfConfigs(caller, topic);
        if (refusal.isPresent()) {
            responder.fail(Responder.Failure.NOT_AUTHORIZED, refusal.get());
        } else if (topic == null) {
            comparisons.compare(file, responder);
        } else {
            // The caller was authorized for the topic only, and may have no right to the broker's settings.
            responder.respond(
                    FileComparisons.refusal(ErrorCode.INVALID_REQUEST, "topic settings never need a restart"),
                    ErrorCode.INVALID_REQUEST);
        }
    }

    private static Optional<String> refusalOfConfigs(Caller caller, @Nullable String topic) {
        return topic == null
                ? caller.refusal(Access.toCluster(Access.Operation.DESCRIBE_CONFIGS))
                : caller.refusal(Access.Operation.DESCRIBE_CONFIGS, topic);
    }

    /** Each topic once, or a small request could ask for a response of any size. */
    private static Stream<ClusterMetadata.Topic> topics(Caller caller, ClusterView view, TopicSelection selection) {
        if (selection instanceof TopicSelection.ByName named) {
            return named.names().stream().distinct().map(name -> byName(caller, view, name));
        }
        if (selection instanceof TopicSelection.ById identified) {
            return identified.ids().stream().distinct().map(id -> byId(caller, view, id));
        }
        return view.topics().values().stream()
                .filter(topic -> caller.sees(topic.name()))
                .map(ClusterMetadata.Topic::of);
    }

    private static ClusterMetadata.Topic byName(Caller caller, ClusterView view, String name) {
        if (caller.refusal(Access.Operation.DESCRIBE, name).isPresent()) {
            return new ClusterMetadata.Topic(name, null, ErrorCode.AUTHORIZATION_FAILED, null);
        }
        TopicState state = view.topics().get(name);
        return state == null
                ? new ClusterMetadata.Topic(name, null, missing(view), null)
                : ClusterMetadata.Topic.of(state);
    }

    private static ClusterMetadata.Topic byId(Caller caller, ClusterView view, TopicId id) {
        TopicState state = view.topic(id).orElse(null);
        if (state == null) {
            return new ClusterMetadata.Topic("", id, missing(view), null);
        }
        return caller.refusal(Access.Operation.DESCRIBE, state.name()).isPresent()
                ? new ClusterMetadata.Topic("", id, ErrorCode.AUTHORIZATION_FAILED, null)
                : ClusterMetadata.Topic.of(state);
    }

    /** Before the controller's first update no topic is reported as unknown, so that the client retries. */
    private static ErrorCode missing(ClusterView view) {
        return view.controllerId() < 0 ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
