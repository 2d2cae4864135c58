package io.tidemark.replication.partition;

import io.tidemark.model.AbortedTxn;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Handles transactions in the whole batches read for a consumer. Looks at headers only. */
final class TransactionalBatches {
    private TransactionalBatches() {}

    /** Whether any batch is transactional; markers count too. */
    static boolean anyIn(ByteBuffer batches) {
        int at = batches.position();
        while (at < batches.limit()) {
            RecordBatch batch = RecordBatch.at(batches, at);
            if (batch.isTransactional()) {
                return true;
            }
            at += batch.sizeBytes();
        }
        return false;
    }

    /**
     * Replaces markers and aborted batches by placeholders, in place: no batch is smaller than a placeholder. Offsets and leader epochs stay,
     * so the reader's position and its check for truncation move as they would over the stored batches.
     *
     * @param aborted sorted by first offset
     * @param limitOffset the read's limit
     * @return a part of {@code batches}
     */
    static ByteBuffer hide(ByteBuffer batches, List<AbortedTxn> aborted, long limitOffset, SafetyRules rules) {
        Map<Long, Long> abortedUntil = new HashMap<>();
        int nextAborted = 0;
        int to = batches.position();
        int from = to;
        while (from < batches.limit()) {
            RecordBatch batch = RecordBatch.at(batches, from);
            int sizeBytes = batch.sizeBytes();
            while (nextAborted < aborted.size() && aborted.get(nextAborted).firstOffset() <= batch.lastOffset()) {
                AbortedTxn begun = aborted.get(nextAborted++);
                abortedUntil.put(begun.producerId(), begun.markerOffset());
            }
            if (batch.isControl()
                    || (batch.isTransactional()
                            && batch.baseOffset() < abortedUntil.getOrDefault(batch.producerId(), -1L))) {
                Placeholder placeholder = Placeholder.standingFor(batch);
                if (from + sizeBytes == batches.limit() && !rules.keeps(SafetyRule.LIMIT_SKIPS_NO_RECORD)) {
                    placeholder = placeholder.through(limitOffset - 1);
                }
                batches.put(to, placeholder.bytes(), 0, RecordBatch.HEADER_BYTES);
                to += RecordBatch.HEADER_BYTES;
            } else {
                if (to < from) {
                    batches.put(to, batches, from, sizeBytes);
                }
                to += sizeBytes;
            }
            from += sizeBytes;
        }
        return batches.slice(batches.position(), to - batches.position());
    }
}
