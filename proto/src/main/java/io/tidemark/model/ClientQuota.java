package io.tidemark.model;

import java.util.Map;

/**
 * The quotas of one entity.
 *
 * @param values each above 0
 */
public record ClientQuota(QuotaEntity entity, Map<QuotaKey, Double> values) {
    public ClientQuota {
        values = Map.copyOf(values);
    }
}
