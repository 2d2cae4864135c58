package io.tidemark.server.quota;

import io.tidemark.model.QuotaKey;
import io.tidemark.model.QuotaTable;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A quota as it applies to some clients; those with equal ones share a bucket. A new value therefore begins without debt.
 *
 * @param user the address, for a rate of connections; null if all users share it
 * @param clientId null if all client ids share it
 */
record Quota(
        QuotaKey key,
        double value,
        @Nullable String user,
        @Nullable String clientId) {
    private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    static Quota of(QuotaKey key, QuotaTable.Match match, ClientName client) {
        return new Quota(
                key,
                match.value(),
                match.entity().user().isPresent() ? client.user() : null,
                match.entity().clientId().isPresent() ? client.clientId() : null);
    }

    /** Whether the table still has it for its clients. No entry has an empty name, so that stands for any other. */
    boolean isIn(QuotaTable table) {
        ClientName client =
                new ClientName(Objects.requireNonNullElse(user, ""), "", Objects.requireNonNullElse(clientId, ""));
        Optional<Quota> now = key == QuotaKey.CONNECTION_CREATION_RATE
                ? table.ofAddress(client.user()).map(match -> new Quota(key, match.value(), user, null))
                : table.ofClient(key, client.user(), client.clientId()).map(match -> of(key, match, client));
        return now.equals(Optional.of(this));
    }

    /** The one that clients share when there is no room for a bucket of their own. */
    Quota ofOthers() {
        return new Quota(key, value, ClientName.OTHERS.user(), null);
    }

    /** @param amount bytes, partitions, connections, or nanoseconds of a thread */
    double costNs(long amount) {
        return amount * (key == QuotaKey.REQUEST_PERCENTAGE ? 100 : NS_PER_SECOND) / value;
    }
}
