package io.tidemark.server.metadata;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.PersistentSortedMap;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster as one immutable snapshot. It shares with its predecessor all that a push has not changed.
 *
 * @param controllerId broker id of the controller that spoke last, or -1
 * @param controllerEpoch of that controller
 * @param brokers live brokers
 * @param topics all topics by name
 * @param policy what operators have decided about brokers
 * @param topicNames the name of each topic, by id
 * @param format the highest {@link StorageFormat} that this broker has seen the cluster have, also before the first push
 * @param links by name; the same instance while no link changes
 */
public record ClusterView(
        int controllerId,
        int controllerEpoch,
        SortedMap<Integer, BrokerRegistration> brokers,
        SortedMap<String, TopicState> topics,
        BrokerPolicy policy,
        SortedMap<TopicId, String> topicNames,
        int format,
        SortedMap<String, MirrorLink> links) {
    /** Before the controller has spoken. */
    public static final ClusterView EMPTY =
            new ClusterView(-1, -1, new TreeMap<>(), new TreeMap<>(), BrokerPolicy.NONE);

    public ClusterView {
        brokers = Collections.unmodifiableSortedMap(brokers);
        topics = PersistentSortedMap.copyOf(topics);
        topicNames = PersistentSortedMap.copyOf(topicNames);
    }

    /** Builds the index by id from {@code topics}. */
    public ClusterView(
            int controllerId,
            int controllerEpoch,
            SortedMap<Integer, BrokerRegistration> brokers,
            SortedMap<String, TopicState> topics,
            BrokerPolicy policy) {
        this(
                controllerId,
                controllerEpoch,
                brokers,
                topics,
                policy,
                index(topics),
                StorageFormat.FIRST,
                Collections.emptySortedMap());
    }

    /** This view with at least that storage format. */
    public ClusterView withFormat(int atLeast) {
        return new ClusterView(
                controllerId, controllerEpoch, brokers, topics, policy, topicNames, Math.max(format, atLeast), links);
    }

    /** The view after {@code update}: replaced when it is full, else merged partition by partition. */
    ClusterView after(ClusterUpdate update, int fromControllerEpoch) {
        ClusterView base = update.full() ? EMPTY : this;
        PersistentSortedMap<String, TopicState> next = PersistentSortedMap.copyOf(base.topics);
        PersistentSortedMap<TopicId, String> names = PersistentSortedMap.copyOf(base.topicNames);
        for (ClusterUpdate.DeletedTopic deleted : update.deletedTopics()) {
            TopicState known = next.get(deleted.name());
            if (known != null && known.id().equals(deleted.id())) {
                next = next.without(deleted.name());
                names = names.without(deleted.id());
            }
        }
        for (TopicState topic : update.topics()) {
            TopicState known = next.get(topic.name());
            if (known != null && known.id().equals(topic.id())) {
                next = next.with(topic.name(), merge(known, topic));
            } else {
                next = next.with(topic.name(), topic);
                names = (known == null ? names : names.without(known.id())).with(topic.id(), topic.name());
            }
        }
        // The same instance while nothing changes: each append compares it with the one that its settings came from.
        BrokerPolicy told = update.policy().equals(policy) ? policy : update.policy();
        return new ClusterView(
                update.controllerId(),
                fromControllerEpoch,
                update.brokers(),
                next,
                told,
                names,
                Math.max(format, update.format()),
                update.links().equals(links) ? links : update.links());
    }

    /** The topic that has the id. */
    public Optional<TopicState> topic(TopicId id) {
        return Optional.ofNullable(topicNames.get(id)).map(name -> topics.get(name));
    }

    /** The id of the topic that has the name. */
    public Optional<TopicId> idOf(String topic) {
        return Optional.ofNullable(topics.get(topic)).map(TopicState::id);
    }

    public Optional<PartitionState> partition(TopicPartition partition) {
        return Optional.ofNullable(topics.get(partition.topic()))
                .map(topic -> topic.partitions().get(partition.partition()));
    }

    private static SortedMap<TopicId, String> index(SortedMap<String, TopicState> topics) {
        SortedMap<TopicId, String> names = new TreeMap<>();
        topics.forEach((name, topic) -> names.put(topic.id(), name));
        return names;
    }

    private static TopicState merge(TopicState known, TopicState told) {
        return new TopicState(
                told.name(),
                told.id(),
                told.configs(),
                PersistentSortedMap.copyOf(known.partitions()).withAll(told.partitions()));
    }
}
