package io.tidemark.model;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sets and removes quotas of one entity; its other quotas stay. Repeating it changes nothing.
 *
 * @param remove may name quotas that the entity does not have
 */
public record QuotaChange(QuotaEntity entity, Map<QuotaKey, Double> set, Set<QuotaKey> remove) {
    /** Brokers keep no more of a client's id, so a longer one would match nobody. */
    public static final int MAX_CLIENT_ID_LENGTH = 255;

    /** Normalizes an address. Throws {@link IllegalArgumentException}, with a message for the user, for what cannot be stored. */
    public QuotaChange {
        checkName("user", entity.user(), Principal.MAX_LENGTH);
        checkName("client id", entity.clientId(), MAX_CLIENT_ID_LENGTH);
        entity = entity.normalized();
        set = Collections.unmodifiableMap(new TreeMap<>(set));
        remove = Collections.unmodifiableSet(new TreeSet<>(remove));
        for (Map.Entry<QuotaKey, Double> each : set.entrySet()) {
            QuotaKey key = each.getKey();
            if (!key.appliesTo(entity)) {
                throw new IllegalArgumentException(key.key() + " is a quota of "
                        + (entity.ip().isPresent() ? "users and client ids" : "IP addresses") + " only");
            }
            if (remove.contains(key)) {
                throw new IllegalArgumentException(key.key() + " cannot be both set and removed");
            }
            key.objection(each.getValue()).ifPresent(why -> {
                throw new IllegalArgumentException(why);
            });
        }
    }

    private static void checkName(String what, QuotaEntity.Part part, int maxLength) {
        if (part.kind() == QuotaEntity.Part.Kind.NAMED
                && (part.name().isEmpty() || part.name().length() > maxLength)) {
            throw new IllegalArgumentException(
                    "the " + what + " of a quota must have 1 to " + maxLength + " characters, or be the default");
        }
    }

    /** The entity's quotas after this change. */
    public ClientQuota applyTo(ClientQuota before) {
        Map<QuotaKey, Double> values = new TreeMap<>(before.values());
        values.keySet().removeAll(remove);
        values.putAll(set);
        return new ClientQuota(entity, values);
    }
}
