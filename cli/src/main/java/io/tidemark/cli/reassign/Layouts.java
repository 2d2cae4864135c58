package io.tidemark.cli.reassign;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ReassignmentStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads where replicas are, and their sizes. */
public final class Layouts {
    /** A broker that takes longer to say what it holds is taken for silent. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private Layouts() {}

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
