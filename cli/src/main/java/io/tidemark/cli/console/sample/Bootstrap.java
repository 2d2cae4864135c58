package io.tidemark.cli.console.sample;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.Endpoint;
import java.util.List;
import java.util.Set;

/**
 * Where a new client of the console starts. The console's own client learns all brokers, but each search and each command has a new one,
 * and the brokers that the user named may have failed or been replaced since.
 *
 * @param given by the user
 * @param first the live brokers when the console started
 */
public record Bootstrap(List<Endpoint> given, Metadata first) {
    /** Keeps a command line short. */
    private static final int MAX_BROKERS = 3;

    public List<Endpoint> now(ClusterWatch watch) {
        return now(watch.live().find().orElse(first), Outage.of(watch).keySet());
    }

    /** A given address may be another name for any broker, so the loss of any of the first ones puts it in doubt. */
    List<Endpoint> now(Metadata live, Set<Integer> outages) {
        List<Endpoint> responding = live.brokers().values().stream()
                .filter(broker -> !outages.contains(broker.id()))
                .map(Metadata.Broker::client)
                .toList();
        boolean isAnyLost = first.brokers().values().stream().anyMatch(broker -> !responding.contains(broker.client()));
        return isAnyLost && !responding.isEmpty() && !responding.containsAll(given)
                ? responding.stream().limit(MAX_BROKERS).toList()
                : given;
    }
}
