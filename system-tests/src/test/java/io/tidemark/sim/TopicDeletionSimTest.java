package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.config.TruncationMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic is deleted while a broker that holds it is down. */
final class TopicDeletionSimTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void shouldDeleteEveryCopyAcrossRestartsOfAllBrokers(long seed) {
        SimCluster cluster =
                new SimCluster(new SimWorld(seed, Trace.lastLines(40)), 3, SimSettings.of(TruncationMode.LEADER_EPOCH));
        cluster.brokerIds().forEach(cluster::start);
        cluster.run(Duration.ofSeconds(2));
        cluster.createTopic(2, 2, new TreeMap<>());
        cluster.await("all follow", cluster::allCaughtUp, PATIENCE);
        int down = 1 + (int) (seed % 3);
        cluster.crash(down);
        cluster.run(Duration.ofSeconds(10));

        cluster.ask(token -> new ClusterEvent.TopicDeletionRequested(token, SimCluster.PARTITION.topic()));
        cluster.await(
                "the name is free", () -> children(cluster, ZkPaths.TOPICS).isEmpty(), PATIENCE);
        assertThat(children(cluster, ZkPaths.DELETIONS)).hasSize(1);
        assertThat(directories(cluster, down)).containsExactly("sim-0", "sim-1");

        cluster.brokerIds().stream().filter(cluster::isRunning).forEach(cluster::powerLoss);
        cluster.brokerIds().forEach(cluster::start);
        cluster.await(
                "the deletion is confirmed",
                () -> children(cluster, ZkPaths.DELETIONS).isEmpty(),
                PATIENCE);
        cluster.powerLoss(down);
        cluster.start(down);

        cluster.await(
                "every copy is gone",
                () -> cluster.brokerIds().stream()
                        .allMatch(id -> directories(cluster, id).isEmpty()),
                PATIENCE);
    }

    private static List<String> children(SimCluster cluster, String path) {
        return Objects.requireNonNull(cluster.zooKeeper().tree().children(path).value());
    }

    private static List<String> directories(SimCluster cluster, int broker) {
        SimHost host = cluster.machine(broker);
        try {
            return host.disk().list(host.logDirectory()).stream()
                    .filter(name -> name.startsWith("sim-"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
