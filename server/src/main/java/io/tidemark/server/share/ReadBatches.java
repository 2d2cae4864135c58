package io.tidemark.server.share;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.ConsumerFetch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of one read for a queue.
 *
 * @param logStart -1 if it is not known
 * @param release frees the batches and their charge; to be run once, with no lock held
 */
record ReadBatches(
        ErrorCode error,
        String message,
        long logStart,
        ByteBuffer bytes,
        List<RecordBatch> batches,
        ReadLease lease,
        Runnable release) {
    static ReadBatches of(ConsumerFetch.Result result, ReadLease lease, Runnable release) {
        ByteBuffer bytes = result.batches().slice();
        List<RecordBatch> batches = new ArrayList<>();
        int at = 0;
        while (at < bytes.limit()) {
            RecordBatch batch = RecordBatch.at(bytes, at);
            batches.add(batch);
            at += batch.sizeBytes();
        }
        return new ReadBatches(
                result.error(), result.message(), result.logStartOffset(), bytes, batches, lease, release);
    }

    /** The first batches, as many as fit. */
    List<SharePartition.Batch> headers(long maxBytes) {
        List<SharePartition.Batch> headers = new ArrayList<>(batches.size());
        long sizeBytes = 0;
        for (RecordBatch batch : batches) {
            sizeBytes += batch.sizeBytes();
            if (sizeBytes > maxBytes) {
                break;
            }
            headers.add(new SharePartition.Batch(
                    batch.baseOffset(), batch.lastOffset(), batch.partitionLeaderEpoch(), batch.recordCount() > 0));
        }
        return headers;
    }

    /** The batches with these ascending indexes, without a copy. Adjacent ones share a slice. */
    List<ByteBuffer> slices(List<Integer> indexes) {
        List<ByteBuffer> slices = new ArrayList<>(1);
        int index = 0;
        int start = 0;
        int end = 0;
        for (int wanted : indexes) {
            if (index < wanted && end > start) {
                slices.add(bytes.slice(start, end - start));
            }
            while (index < wanted) {
                end += batches.get(index++).sizeBytes();
                start = end;
            }
            end += batches.get(index++).sizeBytes();
        }
        slices.add(bytes.slice(start, end - start));
        return slices;
    }
}
