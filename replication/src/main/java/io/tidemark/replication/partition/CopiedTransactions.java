package io.tidemark.replication.partition;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.PartitionState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transactions that a mirror had open when it was switched. Their coordinators are in the source, so no marker would ever come (M4). */
final class CopiedTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedTransactions.class);

    private CopiedTransactions() {}

    /**
     * To be called by each new leader: the markers of an earlier one may not have been replicated.
     *
     * @param epochStart where this leader's epoch begins
     */
    static void abort(Log log, PartitionState state, LogEnd epochStart) {
        int firstOwnEpoch = state.mirror().firstOwnEpoch();
        long copiedEnd = log.epochs().entries().stream()
                .filter(entry -> entry.epoch() >= firstOwnEpoch)
                .mapToLong(EpochStart::startOffset)
                .findFirst()
                .orElse(epochStart.offset());
        if (copiedEnd <= log.startOffset() && epochStart.lastEpoch() >= firstOwnEpoch) {
            // The copied batches are gone, and a transaction that begins below the log start is one of this cluster.
            return;
        }
        for (ActiveProducer each : log.transactions().producers()) {
            long first = each.openTxnFirstOffset();
            if (first >= 0 && first < copiedEnd) {
                LOG.warn(
                        "aborting the copied transaction of {} at offset {} of {}",
                        each.producer(),
                        first,
                        log.partition());
                log.transactions().abortOpenAt(first, Math.max(0, each.lastTimestampMs()), state.leaderEpoch());
            }
        }
    }
}
