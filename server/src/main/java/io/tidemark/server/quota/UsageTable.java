package io.tidemark.server.quota;

import io.tidemark.model.ClientUsage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The usage of the clients that are active. Thread-safe. */
final class UsageTable {
    /** Further clients are counted together, as {@link ClientName#OTHERS}. */
    static final int MAX_CLIENTS = 10_000;

    private final Map<ClientName, Usage> clients = new ConcurrentHashMap<>();

    Usage of(ClientName client, long nowNs) {
        Usage known = clients.get(client);
        return known != null
                ? known
                : clients.computeIfAbsent(
                        clients.size() < MAX_CLIENTS ? client : ClientName.OTHERS, _ -> new Usage(nowNs));
    }

    /** Also forgets the idle clients. */
    List<ClientUsage> describe(long nowNs) {
        clients.values().removeIf(usage -> usage.forgetIfIdle(nowNs));
        return clients.entrySet().stream()
                .map(entry -> entry.getValue().describe(entry.getKey(), nowNs))
                .toList();
    }
}
