package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.cluster.Server;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.workload.Workload;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What a nemesis works with when it strikes once.
 *
 * @param hosts the resolved target
 * @param partition the one that the round is about
 * @param random seeded by the schedule
 */
public record Strike(
        Cluster cluster,
        Workload workload,
        Recording recording,
        List<Host> hosts,
        TopicPartition partition,
        Random random) {
    void eachServer(Consumer<Server> action) {
        hosts.stream().map(cluster::server).forEach(action);
    }

    /** Those of the hosts that are not struck. */
    List<Host> spared(List<Host> all) {
        return all.stream().filter(host -> !hosts.contains(host)).toList();
    }

    /** Waits for what a cluster without faults must achieve within the recovery time; if it does not, the run fails. */
    void expect(String what, BooleanSupplier condition) {
        Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
        if (!cluster.await(condition, limit)) {
            recording.expectationFailed("timed out after " + limit.toSeconds() + " s waiting until: " + what);
        }
    }
}
