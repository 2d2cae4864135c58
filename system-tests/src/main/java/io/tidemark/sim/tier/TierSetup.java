package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.sim.SimBucket;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.plan.TierPlan;
import io.tidemark.tiering.TierSettings;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** The settings of brokers and topics in a run with tiered topics. */
public final class TierSetup {
    /** Of local logs and of tiers. */
    public static final Duration RETENTION_CHECK = Duration.ofMillis(150);

    static final String ENABLE = "remote.storage.enable";
    static final String COPY_DISABLE = "remote.log.copy.disable";
    static final int SEGMENT_BYTES = 1_024;
    private static final Duration TICK = Duration.ofMillis(40);
    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(500);
    private static final int AT_A_TIME = 2;

    private TierSetup() {}

    /** With an empty bucket. */
    public static SimStore store(SimWorld world, TierPlan plan) {
        TierPlan.Sizes sizes = plan.sizes();
        return new SimStore(
                world,
                new SimBucket(),
                new TierSettings(
                        new TierSettings.Sizes(
                                sizes.partBytes(),
                                sizes.blockBytes(),
                                sizes.pageParts(),
                                sizes.catchUpBytes(),
                                2 * sizes.partBytes()),
                        new TierSettings.Limits(
                                AT_A_TIME,
                                AT_A_TIME,
                                sizes.cacheBytes(),
                                TierSettings.UNLIMITED,
                                TierSettings.UNLIMITED),
                        TICK,
                        RETENTION_CHECK,
                        SWEEP_INTERVAL,
                        SimStore.DEADLINE.multipliedBy(3)));
    }

    /** The topic with a tier, and with segments so small that some are evicted. */
    static TopicSpec tiered(TopicSpec spec, TierPlan plan) {
        SortedMap<String, String> configs = new TreeMap<>(spec.configs());
        configs.put(ENABLE, "true");
        configs.put("remote.upload.interval.ms", Integer.toString(plan.uploadMs()));
        configs.put("segment.bytes", Integer.toString(SEGMENT_BYTES));
        configs.putIfAbsent("segment.ms", Integer.toString(2 * plan.uploadMs()));
        configs.putAll(limits("local.retention", plan.local()));
        return new TopicSpec(spec.name(), spec.partitions(), spec.replicationFactor(), configs, spec.assignment());
    }

    /** The keys with that prefix for the limits that are set. */
    static SortedMap<String, String> limits(String prefix, TierPlan.Limit limit) {
        SortedMap<String, String> configs = new TreeMap<>();
        if (limit.bytes() > 0) {
            configs.put(prefix + ".bytes", Integer.toString(limit.bytes()));
        }
        if (limit.ms() > 0) {
            configs.put(prefix + ".ms", Integer.toString(limit.ms()));
        }
        return configs;
    }

    static TierPlan.Limit retentionOf(TopicSpec spec) {
        return new TierPlan.Limit(
                Integer.parseInt(spec.configs().getOrDefault("retention.bytes", "0")),
                Integer.parseInt(spec.configs().getOrDefault("retention.ms", "0")));
    }

    /** Whether ZooKeeper has that override of the topic as true. */
    static boolean isSet(SimCluster cluster, String topic, String key) {
        return Boolean.parseBoolean(cluster.topicOverrides(topic).get(key));
    }
}
