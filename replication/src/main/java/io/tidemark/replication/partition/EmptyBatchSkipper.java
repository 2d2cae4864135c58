package io.tidemark.replication.partition;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Reads so that the first batch holds a record for the consumer. Some Kafka clients advance by records only, and would fetch an empty
 * batch for ever. Empty are a placeholder, a batch that compaction has emptied, and one whose remaining records all lie below the fetch
 * offset.
 *
 * <p>If only empty batches are left, the last one is returned: it moves the other clients to the end. The same happens where one partition
 * uses up the whole budget. One instance serves one pass over the partitions of a fetch; not thread-safe.
 */
public final class EmptyBatchSkipper {
    /** What one pass may read in vain. */
    static final int BUDGET_BYTES = 16 << 20;

    /** The least that a further read asks for, and that a read in vain is charged. */
    static final int STEP_BYTES = 64 << 10;

    private final boolean skipsMarkers;
    private long leftBytes = BUDGET_BYTES;

    /** @param onlyEmpty no record is left below the request's limit */
    record Read(ReadResult result, boolean onlyEmpty) {}

    /** For a Kafka client, which needs the markers. */
    public EmptyBatchSkipper() {
        this(false);
    }

    private EmptyBatchSkipper(boolean skipsMarkers) {
        this.skipsMarkers = skipsMarkers;
    }

    /** One for which a transaction's marker is an empty batch too. */
    public static EmptyBatchSkipper skippingMarkers() {
        return new EmptyBatchSkipper(true);
    }

    Read read(Function<ReadRequest, ReadResult> log, ReadRequest request) {
        boolean hasWholeBudget = leftBytes == BUDGET_BYTES;
        ReadRequest next = request;
        ByteBuffer lastEmpty = ByteBuffer.allocate(0);
        while (true) {
            ReadResult result = log.apply(next);
            if (!(result instanceof ReadResult.Data data)) {
                return new Read(result, false);
            }
            ByteBuffer batches = data.batches();
            if (request.lease().ranges().of(batches) != null) {
                // The first batch of a range has a record for the consumer.
                return new Read(data, false);
            }
            if (!batches.hasRemaining()) {
                // Unless a batch was too large, a gap reaches up to the limit.
                boolean atEnd = request.minimum() == ReadRequest.Minimum.ONE_BATCH;
                return new Read(atEnd ? within(request, data, lastEmpty, 0) : data, atEnd);
            }
            long offset = next.offset();
            int skippedBytes = 0;
            for (RecordBatch batch : RecordBatches.of(batches)) {
                int at = batches.position() + skippedBytes;
                if (!(skipsMarkers && batch.isControl()) && hasRecordFrom(batch, offset)) {
                    return new Read(
                            within(request, data, batches.slice(at, batches.limit() - at), skippedBytes), false);
                }
                lastEmpty = batches.slice(at, batch.sizeBytes());
                skippedBytes += batch.sizeBytes();
                offset = batch.nextOffset();
            }
            if (offset >= request.limitOffset()) {
                return new Read(within(request, data, lastEmpty, 0), true);
            }
            leftBytes -= Math.max(skippedBytes, STEP_BYTES);
            if (leftBytes < 0) {
                // Clients rotate the partitions of their fetches, so this one gets the whole budget in a later fetch.
                return new Read(within(request, data, hasWholeBudget ? lastEmpty : ByteBuffer.allocate(0), 0), false);
            }
            next = new ReadRequest(
                    offset,
                    Math.max(request.maxBytes(), STEP_BYTES),
                    request.limitOffset(),
                    request.minimum(),
                    request.lease());
        }
    }

    /** A batch that does not decode is sent, so that the consumer reports it. */
    private static boolean hasRecordFrom(RecordBatch batch, long offset) {
        try {
            return batch.hasRecordFrom(offset);
        } catch (InvalidBatchException e) {
            return true;
        }
    }

    /** {@code read} with as many of {@code batches} as the request allows. */
    private static ReadResult.Data within(
            ReadRequest request, ReadResult.Data read, ByteBuffer batches, int skippedBytes) {
        int sizeBytes = 0;
        for (RecordBatch batch : RecordBatches.of(batches)) {
            boolean isOwed = sizeBytes == 0 && request.minimum() == ReadRequest.Minimum.ONE_BATCH;
            if (!isOwed && batch.sizeBytes() > request.maxBytes() - sizeBytes) {
                break;
            }
            sizeBytes += batch.sizeBytes();
        }
        ByteBuffer kept = batches.slice(0, sizeBytes);
        if (sizeBytes < read.batches().remaining() / 2) {
            // The response is charged for its own bytes only, so it must not hold on to a much larger buffer.
            kept = ByteBuffer.allocate(sizeBytes).put(kept).flip();
        }
        return new ReadResult.Data(kept, read.position() + skippedBytes, read.startOffset(), read.end());
    }
}
