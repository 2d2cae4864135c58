package io.tidemark.client.net;

import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one broker described it.
 *
 * @param controllerId -1 while there is none
 * @param answeredBy the id of the broker that responded
 * @param format the cluster's {@link StorageFormat}
 */
public record Metadata(
        String clusterId,
        int controllerId,
        int controllerEpoch,
        int answeredBy,
        SortedMap<Integer, Broker> brokers,
        SortedMap<String, Topic> topics,
        int format) {
    private static final String NO_LIMIT = String.valueOf(Integer.MAX_VALUE);

    /** The metadata before any broker has responded. */
    public static final Metadata NONE = new Metadata("", -1, -1, -1, new TreeMap<>(), new TreeMap<>());

    public Metadata {
        brokers = Collections.unmodifiableSortedMap(brokers);
        topics = Collections.unmodifiableSortedMap(topics);
    }

    /** Of a cluster with the first storage format. */
    public Metadata(
            String clusterId,
            int controllerId,
            int controllerEpoch,
            int answeredBy,
            SortedMap<Integer, Broker> brokers,
            SortedMap<String, Topic> topics) {
        this(clusterId, controllerId, controllerEpoch, answeredBy, brokers, topics, StorageFormat.FIRST);
    }

    /**
     * A live broker.
     *
     * @param drained whether it is drained: it leads only where no other replica can, and gets no new replicas
     * @param capacity its published limits and disk state
     * @param kafkaListeners where Kafka's clients connect, sorted by the listener's name
     */
    public record Broker(
            int id,
            Endpoint client,
            @Nullable Endpoint http,
            String rack,
            boolean drained,
            BrokerCapacity capacity,
            Map<String, Endpoint> kafkaListeners) {
        public Broker {
            kafkaListeners = Collections.unmodifiableMap(new TreeMap<>(kafkaListeners));
        }

        /** One without Kafka listeners. */
        public Broker(
                int id,
                Endpoint client,
                @Nullable Endpoint http,
                String rack,
                boolean drained,
                BrokerCapacity capacity) {
            this(id, client, http, rack, drained, capacity, Map.of());
        }

        /** One that publishes no capacity. */
        public Broker(int id, Endpoint client, @Nullable Endpoint http, String rack, boolean drained) {
            this(id, client, http, rack, drained, BrokerCapacity.UNKNOWN);
        }

        /** One that is not drained. */
        public Broker(int id, Endpoint client, @Nullable Endpoint http, String rack) {
            this(id, client, http, rack, false);
        }
    }

    /**
     * A topic.
     *
     * @param error NONE, UNKNOWN_TOPIC_OR_PARTITION or AUTHORIZATION_FAILED; with an error, only the name is set
     * @param mirrorLink the link that it is a mirror of, so that it takes no writes; else empty
     */
    public record Topic(
            String name,
            ErrorCode error,
            String topicId,
            SortedMap<String, String> configs,
            SortedMap<Integer, Partition> partitions,
            String mirrorLink) {
        /** One that is no mirror. */
        public Topic(
                String name,
                ErrorCode error,
                String topicId,
                SortedMap<String, String> configs,
                SortedMap<Integer, Partition> partitions) {
            this(name, error, topicId, configs, partitions, "");
        }

        public boolean isMirror() {
            return !mirrorLink.isEmpty();
        }

        /** Whether the topic has {@code remote.storage.enable=true}. */
        public boolean isTiered() {
            return Boolean.parseBoolean(
                    configs.getOrDefault("remote.storage.enable", "").strip());
        }

        /** The topic's {@code max.message.bytes}. A broker may still reject a smaller batch. */
        public int maxBatchBytes() {
            try {
                return Math.max(1, Integer.parseInt(configs.getOrDefault("max.message.bytes", NO_LIMIT)));
            } catch (NumberFormatException e) {
                return Integer.MAX_VALUE;
            }
        }
    }

    /**
     * A partition's leader and replicas.
     *
     * @param leader the leader's broker id; -1 while there is none
     * @param adding the replicas that a reassignment is adding
     * @param removing the replicas that it removes once all others are in sync
     */
    public record Partition(
            int partition,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> eligible,
            int minIsr,
            List<Integer> adding,
            List<Integer> removing) {

        /** Whether a reassignment is moving the partition now. A queued move does not count. */
        public boolean isReassigning() {
            return !adding.isEmpty() || !removing.isEmpty();
        }

        /** The number of replicas without those that are being added. */
        public int replicationFactor() {
            return replicas.size() - adding.size();
        }

        /** Whether the partition has no leader, so that it can be neither written nor read. */
        public boolean isOffline() {
            return leader < 0;
        }

        /** Whether too few replicas are in sync for acks=all. */
        public boolean isUnderMinIsr() {
            return isr.size() < minIsr;
        }

        /** Whether the ISR is at its minimum size, so that losing one more replica stops writes with acks=all. */
        public boolean isAtMinIsr() {
            return isr.size() == minIsr;
        }

        /** Whether fewer replicas are in sync than the replication factor. */
        public boolean isUnderReplicated() {
            return isr.size() < replicationFactor();
        }

        /** Whether the partition has a leader other than its preferred (first) replica. */
        public boolean isNotPreferred() {
            return !isOffline() && !replicas.isEmpty() && leader != replicas.getFirst();
        }
    }

    /** How many replicas of these topics are assigned to each broker that has any. */
    public SortedMap<Integer, Integer> replicasByBroker() {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        for (Topic topic : topics.values()) {
            for (Partition partition : topic.partitions().values()) {
                partition.replicas().forEach(id -> counts.merge(id, 1, Integer::sum));
            }
        }
        return counts;
    }

    /** The partition, if its topic is known. */
    public @Nullable Partition partition(TopicPartition partition) {
        Topic topic = topics.get(partition.topic());
        return topic == null ? null : topic.partitions().get(partition.partition());
    }

    /** The id of the topic that has this name; empty if none is known. */
    public String topicId(String topic) {
        Topic known = topics.get(topic);
        return known == null ? "" : known.topicId();
    }

    /** Returns a copy updated from {@code newer}, except for partitions whose leader epoch is older there. */
    Metadata merge(Metadata newer) {
        SortedMap<String, Topic> merged = new TreeMap<>(topics);
        newer.topics.forEach((name, topic) -> merged.merge(name, topic, Metadata::newerOf));
        return new Metadata(
                newer.clusterId,
                newer.controllerId,
                newer.controllerEpoch,
                newer.answeredBy,
                newer.brokers,
                merged,
                newer.format);
    }

    /** Returns a copy without the topic. */
    Metadata without(String topic) {
        SortedMap<String, Topic> others = new TreeMap<>(topics);
        others.remove(topic);
        return new Metadata(clusterId, controllerId, controllerEpoch, answeredBy, brokers, others, format);
    }

    private static Topic newerOf(Topic known, Topic told) {
        if (!known.topicId().equals(told.topicId()) || told.error() != ErrorCode.NONE) {
            return told;
        }
        SortedMap<Integer, Partition> partitions = new TreeMap<>(told.partitions());
        known.partitions().forEach((number, partition) -> {
            Partition other = partitions.get(number);
            if (other != null && other.leaderEpoch() < partition.leaderEpoch()) {
                partitions.put(number, partition);
            }
        });
        return new Topic(told.name(), told.error(), told.topicId(), told.configs(), partitions);
    }
}
