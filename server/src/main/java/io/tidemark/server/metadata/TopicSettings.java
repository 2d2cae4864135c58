package io.tidemark.server.metadata;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.MessageConfig;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What topics' logs run with: their overrides on this broker's, on the cluster's, on this broker's file. Thread-safe; look-ups parse
 * nothing twice.
 */
public final class TopicSettings {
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

    /** Overrides that are not understood are skipped one by one, as {@link StoredSettings} describes. */
    public LogConfig of(SortedMap<String, String> overrides) {
        Parsed now = current();
        return overrides.isEmpty()
                ? now.defaults()
                : now.topics().computeIfAbsent(overrides, same -> parse(now.policy(), same));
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
            known = new Parsed(policy, parse(policy, Map.of()), new ConcurrentHashMap<>());
            parsed = known;
        }
        return known;
    }

    private LogConfig parse(BrokerPolicy policy, Map<String, String> topic) {
        return StoredSettings.log(
                file,
                List.of(
                        LiveConfig.asTopicOverrides(policy.configsOf(BrokerPolicy.CLUSTER)),
                        LiveConfig.asTopicOverrides(policy.configsOf(brokerId)),
                        topic));
    }
}
