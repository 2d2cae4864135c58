package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages.Coordinator;
import io.tidemark.kafka.wire.messages.LeaderIdAndEpoch;
import io.tidemark.kafka.wire.messages.NodeEndpoint;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the cluster's metadata adds to the errors of one response. Only failed and redirected partitions are looked up. Not thread-safe. */
public final class Leaders {
    private final MetadataApi metadata;
    private final Caller caller;
    private final Map<Integer, NodeEndpoint> hinted = new TreeMap<>();

    public Leaders(MetadataApi metadata, Caller caller) {
        this.metadata = metadata;
        this.caller = caller;
    }

    /** The broker's address at the listener of the caller that looked up {@code cluster}; empty if it is not live or lacks that. */
    public static Optional<NodeEndpoint> endpoint(ClusterMetadata cluster, int brokerId) {
        BrokerRegistration broker = cluster.brokers().get(brokerId);
        return broker == null
                ? Optional.empty()
                : cluster.kafkaAddress(brokerId)
                        .map(address -> new NodeEndpoint(
                                brokerId,
                                address.host(),
                                address.port(),
                                broker.rack().isEmpty() ? null : broker.rack()));
    }

    /** FindCoordinator's result for a group or transactional id whose coordinator is {@code brokerId}. */
    public static Coordinator coordinator(MetadataApi metadata, Caller caller, String key, int brokerId) {
        return endpoint(metadata.lookUp(caller, new TopicSelection.ByName(List.of())), brokerId)
                .map(node -> new Coordinator(key, node.nodeId(), node.host(), node.port(), KafkaError.NONE, null))
                .orElseGet(() -> Coordinator.none(
                        key,
                        KafkaError.COORDINATOR_NOT_AVAILABLE,
                        "the coordinator, broker " + brokerId + ", is down or lacks this Kafka listener"));
    }

    /** A partition that exists but has no replica here is not unknown: some clients fail their records if they hear that. */
    ErrorCode refine(TopicPartition partition, ErrorCode error) {
        return error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && state(lookUp(partition), partition) != null
                ? ErrorCode.NOT_LEADER_OR_FOLLOWER
                : error;
    }

    /** The leader that the client should use after this error (KIP-951), if one is known that it can reach. */
    public @Nullable LeaderIdAndEpoch hint(TopicPartition partition, KafkaError error) {
        if (error != KafkaError.NOT_LEADER_OR_FOLLOWER && error != KafkaError.FENCED_LEADER_EPOCH) {
            return null;
        }
        ClusterMetadata cluster = lookUp(partition);
        PartitionState state = state(cluster, partition);
        if (state == null || (state.leader() == cluster.brokerId() && error == KafkaError.NOT_LEADER_OR_FOLLOWER)) {
            return null;
        }
        Optional<NodeEndpoint> leader = endpoint(cluster, state.leader());
        leader.ifPresent(node -> hinted.put(node.nodeId(), node));
        return leader.isPresent() ? new LeaderIdAndEpoch(state.leader(), state.leaderEpoch()) : null;
    }

    /** Whether the caller's listener has an address for that replica of the partition. */
    boolean isReachable(TopicPartition partition, int brokerId) {
        return endpoint(lookUp(partition), brokerId).isPresent();
    }

    /** The addresses of the leaders that {@link #hint} has named. */
    public List<NodeEndpoint> endpoints() {
        return List.copyOf(hinted.values());
    }

    private ClusterMetadata lookUp(TopicPartition partition) {
        return metadata.lookUp(caller, new TopicSelection.ByName(List.of(partition.topic())));
    }

    private static @Nullable PartitionState state(ClusterMetadata cluster, TopicPartition partition) {
        TopicState topic = cluster.topics().getFirst().state();
        return topic == null ? null : topic.partitions().get(partition.partition());
    }
}
