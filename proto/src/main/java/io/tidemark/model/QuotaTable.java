package io.tidemark.model;

import io.tidemark.model.QuotaEntity.Part;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which quota holds for a client, by Kafka's precedence. Immutable; a look-up does not depend on the number of entries. */
public final class QuotaTable {
    /** No quotas. */
    public static final QuotaTable EMPTY = new QuotaTable(List.of());

    private final Map<QuotaEntity, Map<QuotaKey, Double>> entries = new HashMap<>();

    /** The entry that holds for one key. Clients share it if their names agree in the parts that its entity has. */
    public record Match(QuotaEntity entity, double value) {}

    /** @param quotas at most one for each entity */
    public QuotaTable(List<ClientQuota> quotas) {
        quotas.forEach(quota -> entries.put(quota.entity(), quota.values()));
    }

    /** Whether there are no quotas. */
    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The user decides before the client id. For each, a name comes before the default, and that before an entry without the part. */
    public Optional<Match> ofClient(QuotaKey key, String user, String clientId) {
        for (Part userPart : List.of(Part.named(user), Part.DEFAULT, Part.ABSENT)) {
            for (Part idPart : List.of(Part.named(clientId), Part.DEFAULT, Part.ABSENT)) {
                Optional<Match> match = userPart.isPresent() || idPart.isPresent()
                        ? match(key, QuotaEntity.ofClient(userPart, idPart))
                        : Optional.empty();
                if (match.isPresent()) {
                    return match;
                }
            }
        }
        return Optional.empty();
    }

    /** The rate of new connections: that of the address, else the default. */
    public Optional<Match> ofAddress(String address) {
        QuotaKey key = QuotaKey.CONNECTION_CREATION_RATE;
        return match(key, QuotaEntity.ofIp(Part.named(address))).or(() -> match(key, QuotaEntity.ofIp(Part.DEFAULT)));
    }

    private Optional<Match> match(QuotaKey key, QuotaEntity entity) {
        return Optional.ofNullable(entries.getOrDefault(entity, Map.of()).get(key))
                .map(value -> new Match(entity, value));
    }
}
