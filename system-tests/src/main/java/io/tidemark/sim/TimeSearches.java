package io.tidemark.sim;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.Violation;

/** Searches the first partition's leader for the time of each committed batch. Only the last copy may call itself corrupt (F2). */
public final class TimeSearches {
    private static final String NAME = "SearchFindsSoundReplica";

    private TimeSearches() {}

    /** Does nothing while there is no leader. */
    public static void run(SimCluster cluster) {
        cluster.leader().ifPresent(id -> {
            Partition leader = cluster.partitionOf(id).orElseThrow();
            cluster.machine(id).running().threads().enter(() -> {
                for (BatchMark batch : cluster.checks().durability().committed(SimCluster.PARTITION, 0)) {
                    batch.details().timestampsMs().forEach(timeMs -> search(id, leader, timeMs));
                }
            });
        });
    }

    private static void search(int brokerId, Partition leader, long timeMs) {
        if (leader.consumerReads().lookupTime(timeMs, -1, Isolation.READ_UNCOMMITTED, () -> true)
                        instanceof OffsetLookup.Refused refused
                && refused.error() == ErrorCode.CORRUPT_MESSAGE
                && leader.state().filter(state -> state.isr().size() > 1).isPresent()) {
            throw new Violation(
                    NAME,
                    "F2: broker " + brokerId + " fails a search for the time " + timeMs
                            + " although another replica is in sync");
        }
    }
}
