package io.tidemark.replication.partition;

import org.jspecify.annotations.Nullable;

/** A follower as its leader names it: the broker in one life. */
public record Follower(int brokerId, long brokerEpoch) {
    // Written out, because the generated methods use method handles, which are slow unless fully inlined.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Follower that && brokerId == that.brokerId && brokerEpoch == that.brokerEpoch;
    }

    @Override
    public int hashCode() {
        return 31 * brokerId + Long.hashCode(brokerEpoch);
    }
}
