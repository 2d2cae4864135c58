package io.tidemark.cli.reassign;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads where replicas are, and their sizes. */
public final class Layouts {
    /** A broker that takes longer to say what it holds is taken for silent. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private Layouts() {}

    /** What an operator plans from. The autopilot's moves give way, so they reserve nothing and their partitions are at the origin. */
    public static ClusterLayout readForPlanning(
            Admin admin, Metadata metadata, List<ReassignmentStatus> reassignments) {
        List<ReassignmentStatus> operators =
                reassignments.stream().filter(each -> !each.isAutopilots()).toList();
        return atOrigins(read(admin, metadata, operators));
    }

    /** A partition that is moving though no operator moves it is the autopilot's. */
    private static ClusterLayout atOrigins(ClusterLayout layout) {
        SortedMap<TopicPartition, ClusterLayout.Partition> partitions = new TreeMap<>(layout.partitions());
        partitions.replaceAll(
                (name, each) -> each.state().isReassigning() && each.movedBy().isEmpty()
                        ? new ClusterLayout.Partition(each.topicId(), name, atOrigin(each.state()), each.copies(), "")
                        : each);
        return new ClusterLayout(layout.clusterId(), layout.brokers(), partitions);
    }

    private static Metadata.Partition atOrigin(Metadata.Partition moving) {
        List<Integer> origin = moving.replicas().subList(0, moving.replicationFactor());
        return new Metadata.Partition(
                moving.partition(),
                moving.leader(),
                moving.leaderEpoch(),
                moving.partitionEpoch(),
                origin,
                moving.isr().stream().filter(origin::contains).toList(),
                moving.eligible(),
                moving.minIsr(),
                List.of(),
                List.of());
    }

    /** Asks all brokers of the metadata at once. */
    public static ClusterLayout read(Admin admin, Metadata metadata, List<ReassignmentStatus> reassignments) {
        List<CompletableFuture<Optional<BrokerReplicas>>> asked = metadata.brokers().values().stream()
                .map(broker -> admin.describeReplicas(broker.client())
                        .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((report, silence) -> Optional.ofNullable(report)))
                .toList();
        return ClusterLayout.of(
                metadata,
                asked.stream().flatMap(answer -> answer.join().stream()).toList(),
                reassignments);
    }
}
