package io.tidemark.server.broker;

import io.tidemark.core.config.GroupsConfig;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.shell.GroupLog;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metadata.TopicSettings;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The group coordinator, bound to this broker's configuration, metadata and replicas. */
final class Groups {
    private final MetadataCache metadata;
    private final ReplicationAssembly replication;
    private final TopicSettings settings;
    private final OffsetsTopic offsetsTopic;
    private final ShardLoop coordinator;
    private final GroupTopics topics = new GroupTopics();

    Groups(BrokerContext context, Replicas replicas, Transport.Peers peers) {
        BrokerEnvironment environment = context.environment();
        GroupsConfig config = context.config().groups();
        metadata = context.metadata();
        replication = replicas.replication();
        settings =
                new TopicSettings(context.config().brokerId(), context.config().log(), metadata);
        offsetsTopic = new OffsetsTopic(config, metadata, settings, environment.clock(), peers::createTopic);
        coordinator = new ShardLoop(
                new ShardLoop.Host(
                        environment.clock(),
                        environment.loops(),
                        environment.randomness("groups"),
                        environment.taskFailures(),
                        environment.registry(),
                        environment.rules()),
                settings(config, environment.budget().heapBytes()),
                config.commitTimeout(),
                (group, callback) -> callback.accept(offsetsTopic.find(group)));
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
        ClusterView view = metadata.view();
        TopicState topic = view.topics().get(GroupCoordinator.OFFSETS_TOPIC);
        if (topic == null && !before.topics().containsKey(GroupCoordinator.OFFSETS_TOPIC)) {
            return;
        }
        SortedMap<Integer, GroupLog> led = new TreeMap<>();
        int partitions = 0;
        if (topic != null && offsetsTopic.isUsable(topic)) {
            partitions = topic.partitions().size();
            topic.partitions().forEach((index, state) -> leadership(state).ifPresent(log -> led.put(index, log)));
        }
        coordinator.update(topics.after(view, update.topics()), partitions, led);
    }

    private Optional<GroupLog> leadership(PartitionState state) {
        return replication
                .local()
                .partition(state.partition())
                .filter(replica -> replica.topicId().equals(state.topicId())
                        && replica.view().leadsIn(state.leaderEpoch()))
                .map(replica -> new ReplicatedGroupLog(replication, settings, replica, state.leaderEpoch()));
    }

    GroupCoordinator coordinator() {
        return coordinator;
    }

    void close() {
        coordinator.close();
    }
}
