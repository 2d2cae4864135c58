package io.tidemark.sim.queue;

import io.tidemark.groups.PartitionId;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.plan.QueuePlan;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.txn.TxnTopic;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the workers and the checks of a run's queue share. */
final class SimQueue {
    /** It has the coordinator of the group {@code a}, at which plans aim their faults. */
    static final String NAME = "q";

    static final TopicPartition SHARD = SimCluster.offsetsOf(NAME);

    /** The first partition of the topic that only the queue reads, and that may grow. */
    static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    static final TopicPartition DEAD_LETTERS = new TopicPartition("dlq.jobs", 0);

    final SimCluster cluster;
    final ClientSite site;
    final QueuePlan.Settings settings;
    final SortedSet<String> topics = new TreeSet<>(List.of(SimCluster.PARTITION.topic(), JOBS.topic()));
    final SortedSet<String> compacted = new TreeSet<>(List.of(TxnTopic.COMPACTED.text()));
    final SortedMap<QueueCoverage, Long> counts = new TreeMap<>();

    /** By member, when it last closed a share session or a connection. */
    final SortedMap<String, Long> hangUps = new TreeMap<>();

    /** Whether the faults have ended. */
    boolean isHealed;

    /** A tick between the last event and the present one. */
    long eventBegan;

    private long ticks;

    SimQueue(SimCluster cluster, ClientSite site, SimPlan plan) {
        this.cluster = cluster;
        this.site = site;
        this.settings = plan.queue().orElseThrow().settings();
        if (!plan.transactions().isEmpty()) {
            Stream.of(TxnTopic.values()).forEach(topic -> topics.add(topic.text()));
        }
        if (plan.shape().logs().cleanup().compacts()) {
            compacted.add(SimCluster.PARTITION.topic());
        }
    }

    /** Those that ZooKeeper has of the queue's topics. */
    List<TopicPartition> partitions() {
        return cluster.checks().partitions().stream()
                .filter(each -> topics.contains(each.topic()))
                .toList();
    }

    PartitionId idOf(TopicPartition partition) {
        return new PartitionId(
                Objects.requireNonNull(cluster.checks().recorded(partition)).topicId(), partition.partition());
    }

    /** Later than all before, since several things happen at one time. */
    long tick() {
        return ++ticks;
    }

    long nowMs() {
        return Duration.ofNanos(cluster.world().clock().monotonicNs()).toMillis();
    }

    void count(QueueCoverage what) {
        counts.merge(what, 1L, Long::sum);
    }

    void note(Supplier<String> what) {
        cluster.world().note(() -> "queue: " + what.get());
    }
}
