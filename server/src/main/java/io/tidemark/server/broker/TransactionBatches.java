package io.tidemark.server.broker;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.FlushMode;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.internal.DurableBatches;
import java.util.function.Predicate;

/**
 * The batches that a transaction consists of (T8). Each of its steps waits until the one before is committed, so if all of them are
 * committed only when they are on disk, a power loss leaves no step without the earlier ones.
 */
record TransactionBatches(SafetyRules rules) implements DurableBatches {
    static DurableBatches in(BrokerConfig config, SafetyRules rules) {
        boolean allAreFlushed = config.log().flush().mode() == FlushMode.SYNC;
        return allAreFlushed || config.transactionFlushMode() == FlushMode.ASYNC
                ? DurableBatches.NONE
                : new TransactionBatches(rules);
    }

    @Override
    public Predicate<RecordBatch> of(TopicPartition partition) {
        return switch (partition.topic()) {
            case TopicNames.TRANSACTIONS -> batch -> rules.keeps(SafetyRule.TXN_STATE_IS_FLUSHED);
            case TopicNames.OFFSETS ->
                batch -> mayHoldTransaction(batch) && rules.keeps(SafetyRule.TXN_OFFSETS_ARE_FLUSHED);
            default -> batch -> batch.isTransactional() && rules.keeps(SafetyRule.TXN_RECORDS_ARE_FLUSHED);
        };
    }

    /** A plain commit is not flushed: it would regularly outlive the plain records that it has passed. */
    private static boolean mayHoldTransaction(RecordBatch batch) {
        // Compaction can leave a transaction's offset without the records that show where it came from.
        if (batch.recordCount() <= batch.lastOffsetDelta()) {
            return true;
        }
        try {
            for (LogRecord record : batch.records()) {
                if (RecordCodec.isOfTransaction(record.key())) {
                    return true;
                }
            }
            return false;
        } catch (InvalidBatchException e) {
            // Replication copies what has a valid checksum; the coordinator's load reports the rest.
            return true;
        }
    }
}
