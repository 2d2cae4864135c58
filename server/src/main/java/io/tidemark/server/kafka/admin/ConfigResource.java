package io.tidemark.server.kafka.admin;

import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The topic or broker that the settings in a request belong to; {@link GroupConfigs} and {@link LoggerConfigs} serve the other types.
 *
 * @param source TOPIC, BROKER, or CLUSTER for the defaults of all brokers, which Kafka names as the broker ""
 */
record ConfigResource(Source source, String name) {
    static final int TOPIC_TYPE = 2;
    static final int BROKER_TYPE = 4;
    static final int LOGGER_TYPE = 8;
    static final int CLIENT_METRICS_TYPE = 16;
    static final int GROUP_TYPE = 32;

    /** Refuses other types of resource, and, as Kafka does, a broker other than this one. */
    static ConfigResource of(int type, String name, int brokerId) {
        if (type == TOPIC_TYPE) {
            return new ConfigResource(Source.TOPIC, name);
        }
        if (type != BROKER_TYPE) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST,
                    "resource type " + type
                            + " is not supported: only topics, brokers, their loggers and groups have settings");
        }
        if (!name.isEmpty() && !name.equals(Integer.toString(brokerId))) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST,
                    "expected this broker's id, " + brokerId + ", or an empty name for all brokers, not " + name);
        }
        return new ConfigResource(name.isEmpty() ? Source.CLUSTER : Source.BROKER, name);
    }

    /** Equal for the same resource. */
    static String key(int type, String name) {
        return type + " " + name;
    }

    /** The settings as this broker has them; for the cluster, only its overrides. */
    List<ConfigEntry> entries(AdminJob job) {
        return switch (source) {
            case TOPIC -> KafkaConfigs.ofTopic(job.configs(name));
            case CLUSTER ->
                job.configs(null).stream()
                        .filter(entry -> entry.values().containsKey(Source.CLUSTER))
                        .map(entry -> new ConfigEntry(
                                entry.key(),
                                entry.scope(),
                                entry.values().subMap(Source.CLUSTER, Source.FILE),
                                entry.doc()))
                        .toList();
            default -> job.configs(null);
        };
    }

    /** What is set on this resource itself, as this broker has it. */
    Map<String, String> overrides(AdminJob job) {
        return entries(job).stream()
                .filter(entry -> entry.source() == source)
                .collect(Collectors.toMap(ConfigEntry::key, ConfigEntry::value));
    }
}
