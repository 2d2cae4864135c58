package io.tidemark.cli.console.clients;

import io.tidemark.cli.quota.QuotaText;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaKey;
import io.tidemark.model.QuotaTable;
import java.util.List;

/** The cluster's quotas, and the table that finds a client's among them. */
record Quotas(List<ClientQuota> entries, QuotaTable table) {
    static final Quotas NONE = of(List.of());

    static Quotas of(List<ClientQuota> entries) {
        return new Quotas(entries, new QuotaTable(entries));
    }

    /** One of {@link ClientUsage#throttledBy} in words, with the quota's value and entry if they are known. */
    String explain(String reason, ClientUsage client) {
        if (reason.equals(ClientUsage.FAIR_SHARE)) {
            return reason + ": it uses more than its share of an overloaded broker";
        }
        return QuotaKey.find(reason)
                .flatMap(key -> table.ofClient(key, client.user(), client.clientId())
                        .map(match -> reason + ": " + QuotaText.of(key, match.value()) + " per broker, set for "
                                + match.entity()))
                .orElse(reason);
    }
}
