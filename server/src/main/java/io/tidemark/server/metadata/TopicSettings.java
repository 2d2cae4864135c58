package io.tidemark.server.metadata;

import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.MessageConfig;
import io.tidemark.core.config.TopicConfig;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What topics' logs run with: their overrides on this broker's, on the cluster's, on this broker's file. Thread-safe; look-ups parse
 * nothing twice.
 */
public final class TopicSettings {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSettings.class);

    private final int brokerId;
    private final LogConfig file;
    private final MetadataCache metadata;
    private volatile Parsed parsed;

    /** What holds under one policy. */
    private record Parsed(BrokerPolicy policy, LogConfig defaults, Map<SortedMap<String, String>, LogConfig> topics) {}

    /** @param file what this broker was started with */
    public TopicSettings(int brokerId, LogConfig file, MetadataCache metadata) {
        this.brokerId = brokerId;
        this.file = file;
        this.metadata = metadata;
        this.parsed = new Parsed(BrokerPolicy.NONE, file, new ConcurrentHashMap<>());
    }

    /** Overrides that cannot be understood, written by a newer version or by hand, are reported and left out. */
    public LogConfig of(SortedMap<String, String> overrides) {
        Parsed now = current();
        return overrides.isEmpty()
                ? now.defaults()
                : now.topics().computeIfAbsent(overrides, same -> parse(same, now.defaults()));
    }

    /** The present settings of the partition's topic. */
    public LogConfig of(TopicPartition partition) {
        return of(partition.topic());
    }

    /** What a topic takes from producers. */
    public MessageConfig messages(String name) {
        return of(name).messages();
    }

    private LogConfig of(String name) {
        TopicState topic = metadata.view().topics().get(name);
        return topic == null ? current().defaults() : of(topic.configs());
    }

    private Parsed current() {
        BrokerPolicy policy = metadata.view().policy();
        Parsed known = parsed;
        if (!known.policy().equals(policy)) {
            LogConfig cluster = parse(LiveConfig.asTopicOverrides(policy.configsOf(BrokerPolicy.CLUSTER)), file);
            LogConfig own = parse(LiveConfig.asTopicOverrides(policy.configsOf(brokerId)), cluster);
            known = new Parsed(policy, own, new ConcurrentHashMap<>());
            parsed = known;
        }
        return known;
    }

    private static LogConfig parse(SortedMap<String, String> overrides, LogConfig defaults) {
        ConfigOutcome<TopicConfig> outcome = TopicConfig.parse(overrides);
        if (outcome instanceof ConfigOutcome.Valid<TopicConfig> valid) {
            return valid.config().log(defaults);
        }
        LOG.error("topic settings are ignored: {}", ((ConfigOutcome.Invalid<TopicConfig>) outcome).message());
        return defaults;
    }
}
