package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.model.Acks;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** What the finales do to a healed cluster. A step that does not end violates their rule. */
final class FinaleSteps {
    static final int VALUE_BYTES = 400;

    private static final int PRODUCE_TIMEOUT_MS = 1_000;

    private final SimCluster cluster;
    private final TierRule rule;

    FinaleSteps(SimCluster cluster, TierRule rule) {
        this.cluster = cluster;
        this.rule = rule;
    }

    /** Sets the local retention to that size, whatever the age; -2 ends eviction. */
    void keepLocally(TopicPartition partition, int bytes) {
        TreeMap<String, String> local = new TreeMap<>();
        local.put("local.retention.bytes", Integer.toString(bytes));
        local.put("local.retention.ms", "-2");
        await("no controller takes " + local, () -> {
            cluster.ask(token -> new ClusterEvent.TopicConfigsRequested(token, partition.topic(), local));
            cluster.run(TierSetup.RETENTION_CHECK.multipliedBy(2));
            return cluster.topicOverrides(partition.topic()).entrySet().containsAll(local.entrySet());
        });
        // A push that was lost before the cluster healed holds up the later ones until it times out.
        await(
                "a replica of " + partition + " does not apply " + local,
                () -> recorded(partition).replicas().stream()
                        .filter(cluster::isRunning)
                        .allMatch(id -> cluster.partitionOf(id, partition)
                                .map(replica -> replica.log().tiering().config().tiering())
                                .filter(config -> config.localMaxBytes() == bytes
                                        && config.localMaxAgeMs() == TieringConfig.AS_RETENTION)
                                .isPresent()));
    }

    /** Returns when that in-sync replica leads. A plan can leave it drained. */
    void elect(TopicPartition partition, int id) {
        new Reassigner(cluster).endDrains();
        await("broker " + id + " does not get to lead " + partition, () -> {
            if (recorded(partition).leader() != id) {
                cluster.transferLeader(partition, id);
                return false;
            }
            return cluster.currentLeader(partition).isPresent();
        });
    }

    Partition leader(TopicPartition partition) {
        await(
                partition + " has no leader",
                () -> cluster.currentLeader(partition).isPresent());
        return cluster.currentLeader(partition).orElseThrow();
    }

    /** Writes records of more than so many bytes. */
    void fill(TopicPartition partition, long bytes) {
        for (long written = 0; written <= bytes; written += VALUE_BYTES) {
            write(partition);
        }
    }

    void awaitUploaded(TopicPartition partition) {
        await(
                partition + " is not uploaded",
                () -> cluster.currentLeader(partition)
                        .filter(leader -> leader.tier().range().isPresent())
                        .filter(leader ->
                                leader.tier().endOffset() == leader.log().end().offset())
                        .isPresent());
    }

    /** Returns when all replicas that run have the record. */
    void write(TopicPartition partition) {
        long before = leader(partition).log().end().offset();
        SimHost host = cluster.machine(recorded(partition).leader());
        String value = "in the finale at " + cluster.world().clock().monotonicNs();
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 2 * VALUE_BYTES, 2 * VALUE_BYTES);
        builder.tryAppend(
                cluster.world().clock().wallMs(),
                null,
                ByteBuffer.wrap((value + ".".repeat(VALUE_BYTES - value.length())).getBytes(StandardCharsets.UTF_8)),
                List.of());
        Produce.Part part = new Produce.Part(partition, -1, builder.build(ProducerStamp.NONE));
        Objects.requireNonNull(host.threads()).enter(() -> {
            var _ = host.running()
                    .replication()
                    .produces()
                    .produce(new Produce.Request(Acks.ALL, PRODUCE_TIMEOUT_MS, List.of(part)), results -> {});
        });
        // With one replica nothing is left to wait for, and the next step may trim the batch.
        cluster.world().checkNow();
        await(
                "a record of " + partition + " is not replicated",
                () -> recorded(partition).replicas().stream()
                        .filter(cluster::isRunning)
                        .allMatch(id -> replica(id, partition).log().end().offset() > before));
    }

    void await(String problem, BooleanSupplier isSolved) {
        TierWorkload.await(cluster, rule, () -> Optional.of(problem).filter(text -> !isSolved.getAsBoolean()));
    }

    Optional<Integer> follower(TopicPartition partition) {
        PartitionState state = recorded(partition);
        return state.isrIds().stream().filter(id -> id != state.leader()).findFirst();
    }

    Partition replica(int broker, TopicPartition partition) {
        return cluster.partitionOf(broker, partition).orElseThrow();
    }

    PartitionState recorded(TopicPartition partition) {
        return Objects.requireNonNull(cluster.checks().recorded(partition));
    }
}
