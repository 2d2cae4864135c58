package io.tidemark.cli.config;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ConfigEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** The settings of a topic, a broker or the cluster, as each broker has them. Asks a broker once, when it is needed. Blocks. */
final class BrokerSettings implements CleanupChange.Brokers {
    private final Admin admin;
    private final Metadata metadata;
    private final ConfigTarget.Kind kind;
    private final String name;
    private final Map<Integer, Optional<List<ConfigEntry>>> known = new HashMap<>();

    /** @param metadata of the topic alone, if the settings are a topic's */
    BrokerSettings(Admin admin, Metadata metadata, ConfigTarget.Kind kind, String name) {
        this.admin = admin;
        this.metadata = metadata;
        this.kind = kind;
        this.name = name;
    }

    @Override
    public Optional<List<ConfigEntry>> first() {
        return of(kind == ConfigTarget.Kind.broker ? ConfigTarget.brokerId(name) : metadata.controllerId());
    }

    /** For the cluster, the live brokers and those with replicas; for a topic, those with its replicas. */
    @Override
    public Stream<Optional<List<ConfigEntry>>> all() {
        if (kind == ConfigTarget.Kind.broker) {
            return Stream.of(first());
        }
        SortedSet<Integer> ids = new TreeSet<>();
        if (kind == ConfigTarget.Kind.cluster) {
            ids.addAll(metadata.brokers().keySet());
        }
        metadata.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .forEach(partition -> ids.addAll(partition.replicas()));
        return ids.stream().map(this::of);
    }

    private Optional<List<ConfigEntry>> of(int brokerId) {
        return known.computeIfAbsent(
                brokerId, id -> Optional.ofNullable(metadata.brokers().get(id)).flatMap(this::ask));
    }

    private Optional<List<ConfigEntry>> ask(Metadata.Broker broker) {
        try {
            return Optional.of(admin.describeConfigs(broker.client(), kind == ConfigTarget.Kind.topic ? name : "")
                    .join());
        } catch (CompletionException e) {
            // Whoever may change settings and not read them is asked, and not refused.
            if (e.getCause() instanceof TidemarkException) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
