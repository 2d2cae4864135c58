package io.tidemark.coordination.cluster;

import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.MirrorKeys;
import io.tidemark.core.config.TopicConfig;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/** What a topic's overrides mean to the controller. */
final class TopicRules {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";

    /** Of a key or a value: they stand in a node of ZooKeeper, beside others, which has less than 1 MiB. */
    private static final int LONGEST_TEXT = 255;

    private final ClusterSettings settings;

    TopicRules(ClusterSettings settings) {
        this.settings = settings;
    }

    /** What is wrong with the overrides (unknown keys, illegal values, texts without end), or nothing. */
    static Optional<String> refusal(SortedMap<String, String> configs) {
        for (Map.Entry<String, String> entry : configs.entrySet()) {
            boolean listsReplicas =
                    entry.getKey().endsWith(".replication.throttled.replicas") && !isTooLong(entry.getKey());
            int longest = listsReplicas ? KafkaConfigs.LONGEST_REPLICA_LIST : LONGEST_TEXT;
            if (isTooLong(entry.getKey()) || entry.getValue().length() > longest) {
                return Optional.of("a setting's key or value has more than " + longest + " characters");
            }
        }
        return TopicConfig.parse(configs) instanceof ConfigOutcome.Invalid<TopicConfig> invalid
                ? Optional.of(invalid.message())
                : Optional.empty();
    }

    /** Against overrides that make the topic read-only, if it cannot be. */
    static Optional<Answer.Refused> ofReadOnly(ClusterDraft draft, String topic, SortedMap<String, String> configs) {
        if (!MirrorKeys.isReadOnly(configs)) {
            return Optional.empty();
        }
        if (TopicNames.isInternal(topic)) {
            return Optional.of(new Answer.Refused(
                    ErrorCode.INVALID_CONFIG, "the internal topic " + topic + " cannot be read-only"));
        }
        return draft.format() < StorageFormat.MIRRORS
                ? Optional.of(FormatUpgrade.needed(draft, MirrorKeys.READ_ONLY + "=true", StorageFormat.MIRRORS))
                : Optional.empty();
    }

    /**
     * min(configured, assigned replicas), at least 1: a partition never waits for more copies than it is to have. An
     * override that is not understood asks for all replicas, since any lower number could be less than it means.
     */
    int effectiveMinIsr(ClusterDraft draft, SortedMap<String, String> configs, int replicas) {
        int configured = Optional.ofNullable(configs.get(MIN_ISR))
                .map(text -> positive(text).orElse(replicas))
                .orElse(draft.topicDefaults(settings.topicDefaults()).minInsyncReplicas());
        return Math.max(1, Math.min(configured, replicas));
    }

    /** Whether a replica that may lack acknowledged records may lead when nobody else can (I14). */
    boolean allowsUncleanElection(ClusterDraft draft, SortedMap<String, String> configs) {
        String override = configs.get(UNCLEAN_ELECTION);
        return override == null
                ? draft.topicDefaults(settings.topicDefaults()).uncleanLeaderElection()
                : override.trim().equals("true");
    }

    /** Whether a change of overrides may change a partition's state; only then is a pass over its partitions needed. */
    static boolean differForController(SortedMap<String, String> before, SortedMap<String, String> after) {
        return !Objects.equals(before.get(MIN_ISR), after.get(MIN_ISR))
                || !Objects.equals(before.get(UNCLEAN_ELECTION), after.get(UNCLEAN_ELECTION));
    }

    /** Brings every partition's effective min ISR into line with the configuration; others are not written. */
    void applyMinIsr(ClusterDraft draft) {
        applyMinIsr(draft, Scope.CLUSTER);
    }

    void applyMinIsr(ClusterDraft draft, Scope scope) {
        draft.forEachPartition(scope, partition -> {
            Topic topic = Objects.requireNonNull(
                    draft.topics().get(partition.partition().topic()));
            int minIsr = effectiveMinIsr(draft, topic.configs(), partition.replicationFactor());
            if (minIsr != partition.effectiveMinIsr()) {
                draft.put(draft.changes().minIsr(partition, minIsr));
            }
        });
    }

    /** What somebody wrote, short enough to be told back. */
    static String brief(String text) {
        return isTooLong(text) ? text.substring(0, LONGEST_TEXT) + "..." : text;
    }

    private static boolean isTooLong(String text) {
        return text.length() > LONGEST_TEXT;
    }

    private static Optional<Integer> positive(String text) {
        try {
            int number = Integer.parseInt(text.trim());
            return number > 0 ? Optional.of(number) : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
