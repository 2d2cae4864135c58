package io.tidemark.chaos.model;

import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The settings and topics of a run with {@code --tiering}. */
public final class TierPlan {
    public static final String BUCKET = "tidemark";

    /** The only partition whose log start rises. */
    public static final TopicPartition TRIMMED = new TopicPartition("chaos-trimmed", 0);

    private static final String ENABLE = "remote.log.storage.system.enable";

    public static final Map<String, String> BROKER_CONFIGS =
            Map.of(ENABLE, "true", "remote.sweep.interval.ms", "10000", "log.retention.check.interval.ms", "2000");

    /** A partition has a few seconds on disk, and in ten minutes more parts than a manifest holds without a page. */
    public static final Map<String, String> TOPIC_CONFIGS = Map.of(
            "remote.storage.enable",
            "true",
            "remote.upload.interval.ms",
            "1500",
            "local.retention.bytes",
            "16384",
            "segment.ms",
            "3000");

    private TierPlan() {}

    /** Whether brokers with these settings have a store. */
    public static boolean isOn(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.get(ENABLE));
    }

    /** A compacted topic cannot be tiered. */
    public static boolean isTiered(RunInfo run, String topic) {
        return isOn(run.settings())
                && List.of(WorkloadPlan.EVENTS, TxnPlan.EVENTS, TRIMMED.topic()).contains(topic);
    }

    /** All tiered partitions of a run. */
    public static List<TopicPartition> partitions(RunInfo run) {
        WorkloadPlan plan = run.workload();
        List<TopicPartition> transactional = plan.transactions() ? TxnPlan.partitions(plan.brokers()) : List.of();
        return Stream.of(plan.partitions(), transactional, List.of(TRIMMED))
                .flatMap(List::stream)
                .filter(partition -> isTiered(run, partition.topic()))
                .toList();
    }
}
