package io.tidemark.model;

import io.tidemark.model.mirror.MirrorLink;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a controller pushes to a broker: the whole state, or what changed since the last push.
 *
 * @param full whether this replaces everything the broker knew. Absence never deletes data: a replica that is not
 *     named stops and is reported as stray
 * @param brokers live brokers by id; complete in every update
 * @param controllerId the sender
 * @param topics topics of which at least one partition is named here, with only those partitions
 * @param deletedTopics topics to delete, by id; only this and {@link Movement#deleting} remove data
 * @param policy complete in every update
 * @param format the cluster's {@link StorageFormat}, in every update
 * @param links by name; complete in every update
 * @param excluded the slow broker that leaders keep out of in-sync sets, or {@link #NO_BROKER}; in every update
 */
public record ClusterUpdate(
        boolean full,
        SortedMap<Integer, BrokerRegistration> brokers,
        int controllerId,
        List<TopicState> topics,
        List<DeletedTopic> deletedTopics,
        BrokerPolicy policy,
        int format,
        SortedMap<String, MirrorLink> links,
        int excluded) {
    /** The value of {@link #excluded} while no broker is. */
    public static final int NO_BROKER = -1;

    public ClusterUpdate {
        brokers = Collections.unmodifiableSortedMap(new TreeMap<>(brokers));
        topics = List.copyOf(topics);
        deletedTopics = List.copyOf(deletedTopics);
        links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
    }

    /** Of a cluster without a slow broker. */
    public ClusterUpdate(
            boolean full,
            SortedMap<Integer, BrokerRegistration> brokers,
            int controllerId,
            List<TopicState> topics,
            List<DeletedTopic> deletedTopics,
            BrokerPolicy policy,
            int format,
            SortedMap<String, MirrorLink> links) {
        this(full, brokers, controllerId, topics, deletedTopics, policy, format, links, NO_BROKER);
    }

    /** Of a cluster without links. */
    public ClusterUpdate(
            boolean full,
            SortedMap<Integer, BrokerRegistration> brokers,
            int controllerId,
            List<TopicState> topics,
            List<DeletedTopic> deletedTopics,
            BrokerPolicy policy,
            int format) {
        this(full, brokers, controllerId, topics, deletedTopics, policy, format, new TreeMap<>());
    }

    /** Of a cluster with the first storage format. */
    public ClusterUpdate(
            boolean full,
            SortedMap<Integer, BrokerRegistration> brokers,
            int controllerId,
            List<TopicState> topics,
            List<DeletedTopic> deletedTopics,
            BrokerPolicy policy) {
        this(full, brokers, controllerId, topics, deletedTopics, policy, StorageFormat.FIRST);
    }

    /** Of a cluster about whose brokers operators have decided nothing. */
    public ClusterUpdate(
            boolean full,
            SortedMap<Integer, BrokerRegistration> brokers,
            int controllerId,
            List<TopicState> topics,
            List<DeletedTopic> deletedTopics) {
        this(full, brokers, controllerId, topics, deletedTopics, BrokerPolicy.NONE);
    }

    /** A topic that is no more. */
    public record DeletedTopic(String name, TopicId id) {}
}
