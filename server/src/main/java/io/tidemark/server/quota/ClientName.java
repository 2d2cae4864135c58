package io.tidemark.server.quota;

import io.tidemark.model.Principal;
import io.tidemark.model.QuotaEntity;

/**
 * Whose use is counted.
 *
 * @param host empty unless the client is anonymous
 */
public record ClientName(String user, String host, String clientId) {
    /** Kafka's name for a client that has not authenticated. */
    static final String ANONYMOUS = QuotaEntity.ANONYMOUS;

    /** Stands for the clients that a full table has no room for. */
    public static final ClientName OTHERS = new ClientName("(others)", "", "");

    public static ClientName of(Principal principal, String host, String clientId) {
        return principal.name().equals(ANONYMOUS)
                ? new ClientName(ANONYMOUS, host, clientId)
                : new ClientName(principal.name(), "", clientId);
    }

    ClientName withClientId(String id) {
        return new ClientName(user, host, id);
    }
}
