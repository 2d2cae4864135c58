package io.tidemark.server.mirror;

import io.tidemark.coordination.cluster.ClusterLimit;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.mirror.check.Target;
import io.tidemark.mirror.sync.LocalAcls;
import io.tidemark.model.Access;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.server.api.Caller;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.metadata.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes this cluster to the check of a source, as this broker sees it. */
record CheckTargets(BrokerContext context, String clusterId, Optional<LocalAcls> acls) {
    Target of(Caller caller) {
        ClusterView view = context.metadata().view();
        return new Target(
                clusterId,
                view.topics(),
                KafkaConfigs.topicDefaults(context.config().texts(), view.policy()),
                acls,
                room(view),
                caller::sees,
                group -> caller.may(Access.toGroup(Access.Operation.DESCRIBE, group)));
    }

    private Target.Room room(ClusterView view) {
        List<PartitionState> partitions = view.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .toList();
        SortedMap<Integer, Integer> assigned = new TreeMap<>();
        partitions.forEach(each -> each.replicas().forEach(id -> assigned.merge(id, 1, Integer::sum)));
        List<BrokerRegistration> brokers = view.brokers().values().stream()
                .filter(broker -> !view.policy().drained().contains(broker.id()))
                .toList();
        long mirrors = partitions.stream()
                .filter(each -> each.mirror().mode() != MirrorState.Mode.NONE)
                .count();
        long replicas = assigned.values().stream().mapToLong(Integer::longValue).sum();
        long onBrokers = brokers.stream()
                .mapToLong(broker -> broker.capacity().room(assigned.getOrDefault(broker.id(), 0)))
                .sum();
        return new Target.Room(
                view.format() >= StorageFormat.MIRRORS,
                view.format() >= StorageFormat.QUEUES,
                view.brokers().values().stream().allMatch(BrokerRegistration::hasStore),
                brokers.size(),
                LiveConfig.topicDefaults(context.config().topicDefaults(), view.policy())
                        .replicationFactor(),
                BrokerAssembly.MAX_PARTITIONS_PER_TOPIC,
                (long) ClusterLimit.TOPICS.max() - view.topics().size(),
                Math.min(
                        (long) ClusterLimit.PARTITIONS.max() - partitions.size(),
                        ClusterLimit.MIRROR_PARTITIONS.max() - mirrors),
                Math.min(ClusterLimit.REPLICAS.max() - replicas, onBrokers));
    }
}
