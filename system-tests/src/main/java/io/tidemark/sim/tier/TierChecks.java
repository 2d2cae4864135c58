package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimBucket;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.Topics;
import io.tidemark.sim.plan.TierPlan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates the tiered topics of a run, and checks them after each event. */
final class TierChecks implements Topics, SimBucket.Observer {
    private final SimCluster cluster;
    private final SimBucket bucket;
    private final TierPlan plan;
    private final Counts counts;
    private final SortedMap<String, TierPlan.Limit> retentions = new TreeMap<>();
    private final SortedMap<TopicPartition, TieredLog> logs = new TreeMap<>();

    /** The partitions among which all tiered ones have their log. */
    private List<TopicPartition> searched = List.of();

    TierChecks(SimCluster cluster, SimBucket bucket, TierPlan plan, Counts counts) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.plan = plan;
        this.counts = counts;
        bucket.observe(this);
        cluster.world().afterEach(this::afterEvent);
    }

    @Override
    public void create(TopicSpec spec) {
        if (spec.configs().getOrDefault("cleanup.policy", "").contains("compact")) {
            cluster.createTopic(spec);
        } else {
            expect(spec.name(), TierSetup.retentionOf(spec));
            cluster.createTopic(TierSetup.tiered(spec, plan));
        }
    }

    /** Somebody else creates the topic, with a tier and without retention. */
    void expect(String topic) {
        expect(topic, TierPlan.Limit.NONE);
    }

    private void expect(String topic, TierPlan.Limit retention) {
        retentions.put(topic, retention);
        searched = List.of();
    }

    @Override
    public OptionalLong tierStart(TopicPartition partition) {
        TieredLog log = logs.get(partition);
        return log == null ? OptionalLong.empty() : OptionalLong.of(log.highestStart());
    }

    /** Also those of a deleted topic. */
    List<TieredLog> logs() {
        return List.copyOf(logs.values());
    }

    /** Those of the topic that ZooKeeper has. */
    List<TieredLog> logsOf(String topic) {
        return logs.values().stream()
                .filter(log -> log.partition().topic().equals(topic) && log.recorded() != null)
                .toList();
    }

    Optional<TieredLog> log(TopicPartition partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    private void afterEvent() {
        List<TopicPartition> partitions = List.copyOf(cluster.checks().partitions());
        if (!searched.equals(partitions)) {
            searched = partitions;
            addLogs();
        }
        logs.values().forEach(TieredLog::afterEvent);
    }

    private void addLogs() {
        for (TopicPartition partition : searched) {
            TierPlan.Limit retention = logs.containsKey(partition) ? null : retentions.get(partition.topic());
            if (retention != null) {
                PartitionState first = Objects.requireNonNull(cluster.checks().recorded(partition));
                logs.put(partition, new TieredLog(cluster, bucket, first, retention, counts));
            }
        }
    }

    @Override
    public void put(String key, byte @Nullable [] before) {
        owner(key).ifPresent(log -> {
            if (before == null) {
                log.stored().onCreated(key, log::isPurged);
            } else if (!ByteBuffer.wrap(before).equals(bucket.get(key))) {
                throw TierRule.R1.violation(key + " is overwritten with other bytes");
            }
        });
    }

    @Override
    public void deleted(String key) {
        owner(key).ifPresent(log -> log.stored().onDeleted(key));
    }

    private Optional<TieredLog> owner(String key) {
        return logs.values().stream()
                .filter(log -> key.startsWith(log.stored().prefix()))
                .findFirst();
    }
}
