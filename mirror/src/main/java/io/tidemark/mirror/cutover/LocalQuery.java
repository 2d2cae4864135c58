package io.tidemark.mirror.cutover;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.LocalEnds.Transaction;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.LogEnds.EpochEnd;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the ends of a partition that this broker leads. It may read the log's index of aborted transactions, and fails as the log does. */
public final class LocalQuery {
    /** Asks for the epoch of the log's last batch, and for no transactions. */
    public static final int LAST_EPOCH = -1;

    private LocalQuery() {}

    /** Empty unless the replica leads. */
    public static Optional<LocalEnds> ends(Partition partition, int epoch) {
        PartitionView view = partition.view();
        if (view.role() != PartitionView.Role.LEADER) {
            return Optional.empty();
        }
        Log log = partition.log();
        LogEnd end = log.end();
        EpochEnd epochEnd = epoch == LAST_EPOCH
                ? new EpochEnd(end.lastEpoch(), end.offset())
                : partition
                        .tier()
                        .epochs()
                        .endOf(epoch)
                        .map(found -> new EpochEnd(found.epoch(), found.endOffset()))
                        .orElse(EpochEnd.NONE);
        LogEnds ends = new LogEnds(
                "",
                view.leaderEpoch(),
                partition.tier().logStartOffset(),
                view.lastStableOffsetFrom(log.startOffset()),
                view.highWatermark(),
                end.offset(),
                epochEnd);
        List<Transaction> open = epoch == LAST_EPOCH ? List.of() : openAt(log, epochEnd.offset());
        boolean isCompacted = log.tiering().config().compaction().policy().compacts();
        return partition.view().leadsIn(view.leaderEpoch())
                ? Optional.of(new LocalEnds(ends, isCompacted, open))
                : Optional.empty();
    }

    private static List<Transaction> openAt(Log log, long offset) {
        if (offset < log.startOffset()) {
            return List.of();
        }
        // The open ones first: one that is aborted in between is then seen twice, and not missed.
        Stream<Transaction> open = log.transactions().producers().stream()
                .filter(each -> each.openTxnFirstOffset() >= 0 && each.openTxnFirstOffset() < offset)
                .map(each -> new Transaction(each.producer().id(), each.openTxnFirstOffset()));
        Stream<Transaction> aborted = log.transactions().aborted(offset, offset).stream()
                .map(each -> new Transaction(each.producerId(), each.firstOffset()));
        return Stream.concat(open, aborted)
                .distinct()
                .sorted(Comparator.comparingLong(Transaction::firstOffset))
                .toList();
    }
}
