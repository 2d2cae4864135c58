package io.tidemark.mirror.source;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * What one broker of a source knows of its cluster. It may be stale.
 *
 * @param topics those that were asked for, also unknown ones
 */
public record SourceMetadata(String clusterId, SortedMap<Integer, Endpoint> brokers, SortedMap<String, Topic> topics) {
    private static final Pattern HOST = Pattern.compile("[\\w.:%\\[\\]-]{1,255}");
    private static final Pattern CLUSTER_ID = Pattern.compile("\\p{Graph}{1,255}");
    private static final Pattern TOPIC = Pattern.compile("[\\w.-]{1,249}");
    private static final int MAX_PORT = 65_535;

    /**
     * @param id all zeros if the source has no topic ids
     * @param partitions by number
     */
    public record Topic(KafkaError error, UUID id, boolean isInternal, SortedMap<Integer, Leader> partitions) {}

    /** Either number is negative while a partition has no leader. */
    public record Leader(int brokerId, int epoch) {
        public boolean exists() {
            return brokerId >= 0 && epoch >= 0;
        }
    }

    /** @throws SourceException unless it describes a cluster */
    static SourceMetadata of(MetadataMessages.Response response) {
        String clusterId = response.clusterId();
        if (clusterId == null || response.brokers().isEmpty()) {
            throw new SourceException(SourceException.Kind.UNREACHABLE, "the source's broker is still starting");
        }
        require(CLUSTER_ID.matcher(clusterId).matches(), "cluster id");
        SortedMap<Integer, Endpoint> brokers = new TreeMap<>();
        for (MetadataMessages.Broker broker : response.brokers()) {
            require(HOST.matcher(broker.host()).matches() && broker.port() > 0 && broker.port() <= MAX_PORT, "address");
            brokers.put(broker.nodeId(), new Endpoint(broker.host(), broker.port()));
        }
        SortedMap<String, Topic> topics = new TreeMap<>();
        for (MetadataMessages.TopicResult topic : response.topics()) {
            String name = Objects.requireNonNullElse(topic.name(), "");
            require(TOPIC.matcher(name).matches(), "topic name");
            topics.put(name, new Topic(topic.errorCode(), topic.topicId(), topic.isInternal(), leaders(topic)));
        }
        return new SourceMetadata(clusterId, brokers, topics);
    }

    private static SortedMap<Integer, Leader> leaders(MetadataMessages.TopicResult topic) {
        SortedMap<Integer, Leader> leaders = new TreeMap<>();
        for (MetadataMessages.PartitionResult partition : topic.partitions()) {
            Leader leader = new Leader(partition.leaderId(), partition.leaderEpoch());
            require(
                    partition.partitionIndex() >= 0 && leaders.put(partition.partitionIndex(), leader) == null,
                    "partition number");
        }
        return leaders;
    }

    private static void require(boolean isValid, String what) {
        if (!isValid) {
            throw new SourceException(SourceException.Kind.MALFORMED, "the source's metadata has an invalid " + what);
        }
    }

    /** Empty if the source has no such partition, or it has no leader. */
    public Optional<Leader> leader(TopicPartition partition) {
        return Optional.ofNullable(topics.get(partition.topic()))
                .map(topic -> topic.partitions().get(partition.partition()))
                .filter(leader -> leader.exists() && brokers.containsKey(leader.brokerId()));
    }
}
