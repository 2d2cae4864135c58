package io.tidemark.mirror.verify;

import io.tidemark.model.TxnMarker;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.Digests.Detail;
import io.tidemark.model.mirror.Digests.Entry;
import io.tidemark.model.mirror.Digests.Kind;
import io.tidemark.model.mirror.LocalEnds.Transaction;
import io.tidemark.record.DecodeLimits;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.ProducedLimits;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/** Turns fetched batches, which are untrusted, into the {@link Digests} of one response. Pure; not thread-safe. */
final class Digester {
    static final int MAX_ENTRIES = 65_536;

    /** Of batches and of the records decoded from them; the last batch may pass it. */
    static final long MAX_BYTES = 128 << 20;

    /** Records are decoded one at a time, so only the size of one needs a tighter bound than a consumer's. */
    private static final DecodeLimits LIMITS = new DecodeLimits(
            Integer.MAX_VALUE, ProducedLimits.MAX_BATCH_BYTES, DecodeLimits.DEFAULT.maxDecompressedBytes());

    private final Digests.Range range;
    private final List<Entry> entries = new ArrayList<>();
    private final RecordHash hash = new RecordHash();
    private long nextOffset;
    private long batchBytes;
    private String problem = "";

    Digester(Digests.Range range) {
        this.range = range;
        this.nextOffset = range.fromOffset();
    }

    long nextOffset() {
        return nextOffset;
    }

    boolean wantsMore() {
        return nextOffset < range.toOffset()
                && problem.isEmpty()
                && entries.size() < MAX_ENTRIES
                && batchBytes + hash.hashedBytes() < MAX_BYTES;
    }

    Digests result() {
        return new Digests(entries, nextOffset, problem);
    }

    void onProblem(String why) {
        problem = why;
    }

    /** @param aborted the transactions that the response lists as aborted */
    void onBatches(ByteBuffer batches, List<Transaction> aborted) {
        Queue<Transaction> later = new PriorityQueue<>(Comparator.comparingLong(Transaction::firstOffset));
        later.addAll(aborted);
        Set<Long> aborting = new HashSet<>();
        try {
            for (RecordBatch batch : RecordBatches.of(batches)) {
                if (!wantsMore()) {
                    return;
                }
                while (!later.isEmpty() && later.element().firstOffset() <= batch.lastOffset()) {
                    aborting.add(later.remove().producerId());
                }
                onBatch(batch, aborting);
            }
        } catch (InvalidBatchException e) {
            problem = "the batch at offset " + nextOffset + " is malformed, or of an old message format";
        }
    }

    private void onBatch(RecordBatch batch, Set<Long> aborting) {
        batchBytes += batch.sizeBytes();
        if (batch.baseOffset() >= range.toOffset()) {
            nextOffset = range.toOffset();
            return;
        }
        boolean isIntact = batch.isCrcValid();
        Optional<TxnMarker> marker = isIntact && batch.isControl() ? MarkerBatch.in(batch) : Optional.empty();
        marker.ifPresent(ended -> aborting.remove(batch.producerId()));
        if (batch.lastOffset() < nextOffset) {
            return;
        }
        long end = batch.nextOffset();
        if (!isIntact) {
            add(Kind.DAMAGED, batch, 0);
        } else if (marker.isPresent() && range.detail() == Detail.RECORDS) {
            // A cleaner rewrites a marker's batch when it stamps the time of its removal.
            add(Kind.DISPOSABLE, batch, 2 * batch.producerId() + (marker.get().commit() ? 1 : 0));
        } else if (batch.recordCount() > 0 && (marker.isPresent() || !batch.isControl())) {
            end = onRecords(batch, batch.isTransactional() && aborting.contains(batch.producerId()));
        }
        nextOffset = Math.min(end, range.toOffset());
    }

    /** Returns the offset up to which the batch is done. */
    private long onRecords(RecordBatch batch, boolean isAborted) {
        int before = entries.size();
        try {
            if (range.detail() == Detail.RECORDS) {
                return addRecords(batch, isAborted);
            }
            long all = batch.crc();
            if (range.detail() == Detail.DECODED_BATCHES) {
                for (LogRecord record : batch.records(LIMITS)) {
                    all = 31 * all + hash.of(record);
                }
            }
            add(Kind.BATCH, batch, all);
        } catch (InvalidBatchException e) {
            entries.subList(before, entries.size()).clear();
            add(Kind.DAMAGED, batch, 0);
        }
        return batch.nextOffset();
    }

    private long addRecords(RecordBatch batch, boolean isAborted) {
        for (LogRecord record : batch.records(LIMITS)) {
            long offset = record.offset();
            if (offset >= range.toOffset() || entries.size() >= MAX_ENTRIES) {
                return Math.max(offset, nextOffset);
            }
            if (offset >= nextOffset) {
                Kind live = record.value() == null ? Kind.TOMBSTONE : Kind.VALUE;
                entries.add(new Entry(
                        isAborted || record.key() == null ? Kind.DISPOSABLE : live,
                        offset,
                        offset,
                        batch.partitionLeaderEpoch(),
                        hash.ofKey(record),
                        hash.of(record)));
            }
        }
        return batch.nextOffset();
    }

    private void add(Kind kind, RecordBatch batch, long value) {
        entries.add(new Entry(kind, batch.baseOffset(), batch.lastOffset(), batch.partitionLeaderEpoch(), 0, value));
    }
}
