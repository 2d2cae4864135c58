package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerPolicy;

/**
 * The brokers' policy as it is stored.
 *
 * @param version of {@code /config/brokers}, or {@link StateWrite#NO_NODE}
 */
public record VersionedPolicy(BrokerPolicy policy, int version) {
    /** Before an operator's first decision. */
    public static final VersionedPolicy NONE = new VersionedPolicy(BrokerPolicy.NONE, StateWrite.NO_NODE);
}
