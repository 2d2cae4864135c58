package io.tidemark.server.autopilot;

import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.internal.AutopilotView.Run;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.internal.AutopilotSettings;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The controller's state in the planners' terms. Unlike the broker's own metadata, it never lags behind the reassignments. Pure. */
record CommittedCluster(ClusterState state) {
    ClusterLayout layout(String clusterId, Collection<BrokerReplicas> reports, List<Run> runs) {
        SortedMap<Integer, Metadata.Broker> brokers = new TreeMap<>();
        state.reachable()
                .forEach((id, broker) -> brokers.put(
                        id,
                        new Metadata.Broker(
                                id,
                                broker.client(),
                                null,
                                broker.rack(),
                                state.policy().drained().contains(id),
                                broker.capacity())));
        SortedMap<String, Metadata.Topic> topics = new TreeMap<>();
        state.topics().forEach((name, topic) -> topics.put(name, topic(topic)));
        return ClusterLayout.of(
                new Metadata(clusterId, -1, state.controllerEpoch(), -1, brokers, topics),
                List.copyOf(reports),
                runs.stream().map(Run::status).toList());
    }

    long replicas() {
        return state.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .mapToLong(each -> each.state().replicas().size())
                .sum();
    }

    /** A value that this version does not understand pins the topic. */
    SortedSet<String> pinned() {
        return state.topics().values().stream()
                .filter(topic -> !topic.configs()
                        .getOrDefault(AutopilotSettings.PINNED, "false")
                        .strip()
                        .equalsIgnoreCase("false"))
                .map(Topic::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Metadata.Topic topic(Topic topic) {
        SortedMap<Integer, Metadata.Partition> partitions = new TreeMap<>();
        topic.partitions().forEach((number, each) -> partitions.put(number, partition(each.state())));
        return new Metadata.Topic(topic.name(), ErrorCode.NONE, topic.id().toString(), topic.configs(), partitions);
    }

    private static Metadata.Partition partition(PartitionState partition) {
        return new Metadata.Partition(
                partition.partition().partition(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.replicas(),
                partition.isr().stream().map(Member::brokerId).toList(),
                partition.eligible().stream().map(Member::brokerId).toList(),
                partition.effectiveMinIsr(),
                partition.movement().adding(),
                partition.movement().removing());
    }
}
