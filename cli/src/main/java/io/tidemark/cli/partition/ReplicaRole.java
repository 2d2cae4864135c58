package io.tidemark.cli.partition;

import io.tidemark.client.net.Metadata;

/** What a replica is to its partition. The names are part of the JSON. */
public enum ReplicaRole {
    LEADER,
    IN_SYNC,
    /** A reassignment is adding it, and it is not in sync yet. */
    ADDING,
    /** Out of sync, but it may be elected without a loss of committed records. */
    ELIGIBLE,
    OUT_OF_SYNC;

    /** @param broker one of the partition's replicas */
    public static ReplicaRole of(Metadata.Partition partition, int broker) {
        if (partition.isr().contains(broker)) {
            return partition.leader() == broker ? LEADER : IN_SYNC;
        }
        if (partition.adding().contains(broker)) {
            return ADDING;
        }
        return partition.eligible().contains(broker) ? ELIGIBLE : OUT_OF_SYNC;
    }
}
