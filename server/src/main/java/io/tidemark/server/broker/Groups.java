package io.tidemark.server.broker;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.GroupsConfig;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.Migration;
import io.tidemark.groups.Response;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.TopicNames;
import io.tidemark.record.ProducedLimits;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.InternalTopicSpec;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.restore.MissingTopics;
import io.tidemark.server.settings.GroupOverrides;
import java.util.function.Consumer;

/** The group coordinator, bound to this broker's configuration, metadata and replicas. */
final class Groups {
    private final MetadataCache metadata;
    private final CoordinatorTopic topic;
    private final ShardLoop coordinator;
    private final GroupTopics topics;
    private final GroupOverrides overrides;

    Groups(BrokerContext context, Replicas replicas, Transport.Peers peers, MissingTopics missing) {
        BrokerEnvironment environment = context.environment();
        GroupsConfig config = context.config().groups();
        metadata = context.metadata();
        topic = new CoordinatorTopic(InternalTopicSpec.offsets(context.config()), context, replicas, peers, missing);
        topics = new GroupTopics(missing::isGone);
        overrides =
                new GroupOverrides(context.config().brokerId(), context.config().texts());
        coordinator = new ShardLoop(
                CoordinatorTopic.host(context, "groups"),
                settings(context.config(), overrides, environment.budget().heapBytes()),
                config.commitTimeout(),
                this::find);
        context.health().add(coordinator::findings);
    }

    private static GroupSettings settings(BrokerConfig broker, GroupOverrides overrides, long heapBytes) {
        GroupsConfig config = broker.groups();
        return new GroupSettings(
                config.minSessionTimeoutMs(),
                config.maxSessionTimeoutMs(),
                config.initialRebalanceDelayMs(),
                overrides::timing,
                overrides::queue,
                config.retention().toMillis(),
                config.retentionCheckInterval().toMillis(),
                config.maxGroupSize(),
                Math.min(config.maxGroupSize(), config.maxConsumerGroupSize()),
                GroupSettings.DEFAULTS.maxMemberBytes(),
                config.maxOffsetMetadataBytes(),
                ProducedLimits.MAX_BATCH_BYTES,
                config.maxMemoryBytes() > 0 ? config.maxMemoryBytes() : heapBytes / 8,
                new Migration(broker.groupsUpgrade(), broker.groupsDowngrade()));
    }

    /** Groups learn of topics before clients can, so that an offset of a listed topic is never refused. */
    void beforeMetadata(ClusterView next) {
        if (next.topics().containsKey(TopicNames.OFFSETS)) {
            coordinator.update(topics.after(next));
        }
    }

    /** Called after each push, once the replicas have their roles. Does nothing in a cluster that uses no groups. */
    void onApplied(ClusterView before) {
        topic.leaderships(before)
                .ifPresent(now -> coordinator.update(topics.after(metadata.view()), now.partitions(), now.led()));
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

    GroupOverrides overrides() {
        return overrides;
    }

    ShardLoop coordinator() {
        return coordinator;
    }

    void close() {
        coordinator.close();
    }
}
