package io.tidemark.model;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The quotas of one entity.
 *
 * @param values each above 0; in the order of the keys
 */
public record ClientQuota(QuotaEntity entity, Map<QuotaKey, Double> values) {
    public ClientQuota {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }
}
