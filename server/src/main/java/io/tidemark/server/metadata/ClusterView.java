package io.tidemark.server.metadata;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The cluster as one immutable snapshot.
 *
 * @param controllerId broker id of the controller that spoke last, or -1
 * @param controllerEpoch of that controller
 * @param brokers live brokers
 * @param topics all topics by name
 * @param policy what operators have decided about brokers
 * @param topicNames the name of each topic, by id
 * @param format the highest {@link StorageFormat} that this broker has seen the cluster have, also before the first push
 */
public record ClusterView(
        int controllerId,
        int controllerEpoch,
        SortedMap<Integer, BrokerRegistration> brokers,
        SortedMap<String, TopicState> topics,
        BrokerPolicy policy,
        SortedMap<TopicId, String> topicNames,
        int format) {
    /** Before the controller has spoken. */
    public static final ClusterView EMPTY =
            new ClusterView(-1, -1, new TreeMap<>(), new TreeMap<>(), BrokerPolicy.NONE);

    public ClusterView {
        brokers = Collections.unmodifiableSortedMap(brokers);
        topics = Collections.unmodifiableSortedMap(topics);
        topicNames = Collections.unmodifiableSortedMap(topicNames);
    }

    /** Builds the index by id from {@code topics}. */
    public ClusterView(
            int controllerId,
            int controllerEpoch,
            SortedMap<Integer, BrokerRegistration> brokers,
            SortedMap<String, TopicState> topics,
            BrokerPolicy policy) {
        this(controllerId, controllerEpoch, brokers, topics, policy, index(topics), StorageFormat.FIRST);
    }

    /** This view with at least that storage format. */
    public ClusterView withFormat(int atLeast) {
        return new ClusterView(
                controllerId, controllerEpoch, brokers, topics, policy, topicNames, Math.max(format, atLeast));
    }

    /** The view after {@code update}: replaced when it is full, else merged partition by partition. */
    ClusterView after(ClusterUpdate update, int fromControllerEpoch) {
        SortedMap<String, TopicState> next = update.full() ? new TreeMap<>() : new TreeMap<>(topics);
        for (ClusterUpdate.DeletedTopic deleted : update.deletedTopics()) {
            TopicState known = next.get(deleted.name());
            if (known != null && known.id().equals(deleted.id())) {
                next.remove(deleted.name());
            }
        }
        update.topics().forEach(topic -> next.merge(topic.name(), topic, ClusterView::merge));
        // The same instance while nothing changes: each append compares it with the one that its settings came from.
        BrokerPolicy told = update.policy().equals(policy) ? policy : update.policy();
        SortedMap<TopicId, String> names = update.full() ? index(next) : indexAfter(update, next);
        return new ClusterView(
                update.controllerId(),
                fromControllerEpoch,
                update.brokers(),
                next,
                told,
                names,
                Math.max(format, update.format()));
    }

    /** The topic that has the id. */
    public Optional<TopicState> topic(TopicId id) {
        return Optional.ofNullable(topicNames.get(id)).map(name -> topics.get(name));
    }

    /** The id of the topic that has the name. */
    public Optional<TopicId> idOf(String topic) {
        return idIn(topics, topic);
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

    /** Most updates neither create nor delete a topic; those share the index of this view. */
    private SortedMap<TopicId, String> indexAfter(ClusterUpdate update, SortedMap<String, TopicState> next) {
        List<String> changed = Stream.concat(
                        update.deletedTopics().stream().map(ClusterUpdate.DeletedTopic::name),
                        update.topics().stream().map(TopicState::name))
                .filter(name -> !idOf(name).equals(idIn(next, name)))
                .toList();
        if (changed.isEmpty()) {
            return topicNames;
        }
        SortedMap<TopicId, String> names = new TreeMap<>(topicNames);
        changed.forEach(name -> idOf(name).ifPresent(id -> names.remove(id)));
        changed.forEach(name -> idIn(next, name).ifPresent(id -> names.put(id, name)));
        return names;
    }

    private static Optional<TopicId> idIn(SortedMap<String, TopicState> topics, String name) {
        return Optional.ofNullable(topics.get(name)).map(TopicState::id);
    }

    private static TopicState merge(TopicState known, TopicState told) {
        if (!known.id().equals(told.id())) {
            return told;
        }
        SortedMap<Integer, PartitionState> partitions = new TreeMap<>(known.partitions());
        partitions.putAll(told.partitions());
        return new TopicState(told.name(), told.id(), told.configs(), partitions);
    }
}
