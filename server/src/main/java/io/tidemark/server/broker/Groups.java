package io.tidemark.server.broker;

import io.tidemark.core.config.GroupsConfig;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.Response;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import java.util.function.Consumer;

/** The group coordinator, bound to this broker's configuration, metadata and replicas. */
final class Groups {
    private static final int MIN_ISR = 2;

    private final MetadataCache metadata;
    private final CoordinatorTopic topic;
    private final ShardLoop coordinator;
    private final GroupTopics topics = new GroupTopics();

    Groups(BrokerContext context, Replicas replicas, Transport.Peers peers) {
        BrokerEnvironment environment = context.environment();
        GroupsConfig config = context.config().groups();
        metadata = context.metadata();
        topic = new CoordinatorTopic(spec(config), context, replicas, peers);
        coordinator = new ShardLoop(
                CoordinatorTopic.host(environment, "groups"),
                settings(config, environment.budget().heapBytes()),
                config.commitTimeout(),
                this::find);
    }

    private static CoordinatorTopic.Spec spec(GroupsConfig config) {
        return new CoordinatorTopic.Spec(
                TopicNames.OFFSETS,
                StorageFormat.FIRST,
                "consumer groups",
                "offsets.topic.replication.factor",
                config.topicPartitions(),
                config.topicReplicationFactor(),
                MIN_ISR,
                config.topicSegmentBytes());
    }

    private static GroupSettings settings(GroupsConfig config, long heapBytes) {
        return new GroupSettings(
                config.minSessionTimeoutMs(),
                config.maxSessionTimeoutMs(),
                config.initialRebalanceDelayMs(),
                config.consumerSessionTimeoutMs(),
                config.consumerHeartbeatIntervalMs(),
                config.retention().toMillis(),
                config.retentionCheckInterval().toMillis(),
                GroupSettings.DEFAULTS.maxGroups(),
                config.maxGroupSize(),
                GroupSettings.DEFAULTS.maxMemberBytes(),
                config.maxOffsetMetadataBytes(),
                GroupSettings.DEFAULTS.maxBatchBytes(),
                config.maxMemoryBytes() > 0 ? config.maxMemoryBytes() : heapBytes / 8);
    }

    /** Called after each push, once the replicas have their roles. Does nothing in a cluster that uses no groups. */
    void onApplied(ClusterView before, ClusterUpdate update) {
        topic.leaderships(before)
                .ifPresent(now -> coordinator.update(
                        topics.after(metadata.view(), update.topics()), now.partitions(), now.led()));
    }

    private void find(String group, Consumer<Response> callback) {
        topic.find(
                group,
                state -> callback.accept(new Response.Located(state.leader())),
                reason -> callback.accept(new Response.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, reason)));
    }

    CoordinatorTopic topic() {
        return topic;
    }

    GroupCoordinator coordinator() {
        return coordinator;
    }

    void close() {
        coordinator.close();
    }
}
