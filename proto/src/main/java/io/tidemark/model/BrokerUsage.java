package io.tidemark.model;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Who uses one broker.
 *
 * @param omitted how many lighter clients are not listed
 */
public record BrokerUsage(List<ClientUsage> clients, int omitted) {
    /** Bounds the size of a response. */
    public static final int MAX_CLIENTS = 2_000;

    public BrokerUsage {
        clients = List.copyOf(clients);
    }

    /** At most {@link #MAX_CLIENTS}: first the throttled clients, then those with the largest share of any one resource. */
    public static BrokerUsage ofHeaviest(List<ClientUsage> all) {
        if (all.size() <= MAX_CLIENTS) {
            return new BrokerUsage(all, 0);
        }
        ToDoubleFunction<ClientUsage> in = share(all, ClientUsage::bytesInPerSecond);
        ToDoubleFunction<ClientUsage> out = share(all, ClientUsage::bytesOutPerSecond);
        ToDoubleFunction<ClientUsage> requests = share(all, ClientUsage::requestsPerSecond);
        ToDoubleFunction<ClientUsage> time = share(all, ClientUsage::requestPercentage);
        Comparator<ClientUsage> order = Comparator.<ClientUsage, Boolean>comparing(
                        client -> client.throttledBy().isEmpty())
                .thenComparingDouble(client -> -Math.max(
                        Math.max(in.applyAsDouble(client), out.applyAsDouble(client)),
                        Math.max(requests.applyAsDouble(client), time.applyAsDouble(client))));
        return new BrokerUsage(all.stream().sorted(order).limit(MAX_CLIENTS).toList(), all.size() - MAX_CLIENTS);
    }

    private static ToDoubleFunction<ClientUsage> share(List<ClientUsage> all, ToDoubleFunction<ClientUsage> use) {
        double total = all.stream().mapToDouble(use).sum();
        return client -> total > 0 ? use.applyAsDouble(client) / total : 0;
    }
}
