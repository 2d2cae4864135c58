package io.tidemark.sim.check;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.record.LogRecord;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads logs for the checks. */
public final class LogContents {
    private static final int READ_BYTES = 1 << 20;

    private LogContents() {}

    /** The batches from the one that holds {@code from} up to the end of the log, without those that are damaged. */
    public static List<BatchMark> read(Log log, long from) {
        List<BatchMark> marks = new ArrayList<>();
        long next = Math.max(from, log.startOffset());
        while (next < log.end().offset()) {
            ReadRequest request = new ReadRequest(next, READ_BYTES, ReadRequest.TO_END, ReadRequest.Minimum.ONE_BATCH);
            ReadResult result = log.read(request);
            if (result instanceof ReadResult.Corrupt corrupt) {
                next = Math.max(next + 1, corrupt.damage().behindOffset());
                continue;
            }
            if (!(result instanceof ReadResult.Data data) || !data.batches().hasRemaining()) {
                return marks;
            }
            for (RecordBatch batch : RecordBatches.of(data.batches())) {
                marks.add(mark(batch));
                next = batch.nextOffset();
            }
        }
        return marks;
    }

    /** The same for all whole batches of a buffer, which keeps its position. */
    public static List<BatchMark> marks(ByteBuffer batches) {
        List<BatchMark> marks = new ArrayList<>();
        RecordBatches.of(batches.duplicate()).forEach(batch -> marks.add(mark(batch)));
        return marks;
    }

    /** A copy of what the checks need of the batch. */
    public static BatchMark mark(RecordBatch batch) {
        List<RecordMark> records = new ArrayList<>(batch.recordCount());
        List<Long> timestampsMs = new ArrayList<>(batch.recordCount());
        for (LogRecord each : batch.records()) {
            timestampsMs.add(each.timestampMs());
            records.add(new RecordMark(each.offset(), text(each.key()), text(each.value())));
        }
        TxnMark transaction = batch.isTransactional()
                ? new TxnMark(
                        new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch()),
                        batch.isControl(),
                        MarkerBatch.in(batch).orElse(null))
                : null;
        return new BatchMark(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.partitionLeaderEpoch(),
                batch.crc(),
                records,
                transaction,
                new BatchMark.Details(batch.sizeBytes(), batch.producerId(), batch.lastSequence(), timestampsMs));
    }

    /** The bytes as in a {@link RecordMark}. */
    public static @Nullable String text(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return null;
        }
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        // One character for each byte, because the records of the offsets topic are binary.
        return new String(copy, StandardCharsets.ISO_8859_1);
    }

    /** The inverse of {@link #text}. */
    public static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
