package io.tidemark.model;

import java.util.List;
import java.util.function.Predicate;

/**
 * The stray replicas of one broker.
 *
 * @param brokerEpoch under which the broker listed them
 */
public record BrokerStrays(int brokerId, long brokerEpoch, List<StrayReplica> strays) {
    public BrokerStrays {
        strays = List.copyOf(strays);
    }

    /** The same with only some of the replicas. */
    public BrokerStrays only(Predicate<StrayReplica> wanted) {
        return new BrokerStrays(
                brokerId, brokerEpoch, strays.stream().filter(wanted).toList());
    }
}
