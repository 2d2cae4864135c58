package io.tidemark.coordination.cluster;

import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.model.SafetyRules;
import java.time.Duration;

/**
 * What the machine is told about the cluster's configuration.
 *
 * @param sessionTimeout ZooKeeper session timeout: how long a broker that is alive without a node keeps its places
 * @param recoveryRetry pause before log ends are asked again after a broker did not answer
 * @param maxPartitionsPerTopic before storage format 3, a topic must also fit one ZooKeeper request
 * @param topicDefaults for what a request or topic leaves open
 * @param rules that are kept: all of them in a broker
 * @param chrootBytes what the chroot adds to each path in a request to ZooKeeper
 * @param log the defaults in this broker's file, against which a topic's overrides are checked
 */
public record ClusterSettings(
        Duration sessionTimeout,
        Duration recoveryRetry,
        int maxPartitionsPerTopic,
        TopicDefaults topicDefaults,
        SafetyRules rules,
        int chrootBytes,
        LogConfig log) {
    /** With the built-in defaults of logs, but for the cleanup policy. */
    public ClusterSettings(
            Duration sessionTimeout,
            Duration recoveryRetry,
            int maxPartitionsPerTopic,
            TopicDefaults topicDefaults,
            SafetyRules rules,
            int chrootBytes,
            CleanupPolicy cleanupPolicy) {
        this(
                sessionTimeout,
                recoveryRetry,
                maxPartitionsPerTopic,
                topicDefaults,
                rules,
                chrootBytes,
                LogConfig.DEFAULTS.with(CompactionConfig.DEFAULTS.withPolicy(cleanupPolicy)));
    }

    /** With the default cleanup policy. */
    public ClusterSettings(
            Duration sessionTimeout,
            Duration recoveryRetry,
            int maxPartitionsPerTopic,
            TopicDefaults topicDefaults,
            SafetyRules rules,
            int chrootBytes) {
        this(
                sessionTimeout,
                recoveryRetry,
                maxPartitionsPerTopic,
                topicDefaults,
                rules,
                chrootBytes,
                CleanupPolicy.DELETE);
    }

    /** Without a chroot. */
    public ClusterSettings(
            Duration sessionTimeout,
            Duration recoveryRetry,
            int maxPartitionsPerTopic,
            TopicDefaults topicDefaults,
            SafetyRules rules) {
        this(sessionTimeout, recoveryRetry, maxPartitionsPerTopic, topicDefaults, rules, 0);
    }

    /** With every safety rule. */
    public ClusterSettings(
            Duration sessionTimeout, Duration recoveryRetry, int maxPartitionsPerTopic, TopicDefaults topicDefaults) {
        this(sessionTimeout, recoveryRetry, maxPartitionsPerTopic, topicDefaults, SafetyRules.ALL);
    }

    /** The same under other rules. */
    public ClusterSettings withRules(SafetyRules kept) {
        return new ClusterSettings(
                sessionTimeout, recoveryRetry, maxPartitionsPerTopic, topicDefaults, kept, chrootBytes, log);
    }

    /** The same below a chroot of so many bytes. */
    public ClusterSettings withChrootBytes(int bytes) {
        return new ClusterSettings(
                sessionTimeout, recoveryRetry, maxPartitionsPerTopic, topicDefaults, rules, bytes, log);
    }

    /** The default in this broker's file, from which appending to a topic's policy starts. */
    public CleanupPolicy cleanupPolicy() {
        return log.compaction().policy();
    }

    /** The same with another default cleanup policy. */
    public ClusterSettings withCleanupPolicy(CleanupPolicy policy) {
        return withLog(log.with(log.compaction().withPolicy(policy)));
    }

    /** The same with other defaults of logs. */
    public ClusterSettings withLog(LogConfig file) {
        return new ClusterSettings(
                sessionTimeout, recoveryRetry, maxPartitionsPerTopic, topicDefaults, rules, chrootBytes, file);
    }
}
