package io.tidemark.cli.topic;

import io.tidemark.client.net.Metadata;

/** The worst that can be said of a partition. From the worst to the best. */
public enum PartitionState {
    OFFLINE,
    UNDER_MIN_ISR,
    UNDER_REPLICATED,
    REASSIGNING,
    OK;

    public static PartitionState of(Metadata.Partition partition) {
        if (partition.isOffline()) {
            return OFFLINE;
        }
        if (partition.isUnderMinIsr()) {
            return UNDER_MIN_ISR;
        }
        if (partition.isUnderReplicated()) {
            return UNDER_REPLICATED;
        }
        return partition.isReassigning() ? REASSIGNING : OK;
    }

    /** A reassignment is none. */
    public boolean isProblem() {
        return this != REASSIGNING && this != OK;
    }
}
