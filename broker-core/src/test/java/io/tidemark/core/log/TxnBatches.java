package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.Codec;
import io.tidemark.record.LogRecord;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Makes transactional batches, and reads a log as Kafka's consumer does. */
final class TxnBatches {
    static final long TIME_MS = 1_000;
    static final int COORDINATOR_EPOCH = 9;

    private TxnBatches() {}

    /** A transactional batch of {@code key=value} records. */
    static ByteBuffer data(long producerId, int epoch, int sequence, String... entries) {
        ByteBuffer batch = CleanerRig.batch(Codec.NONE, ProducerStamp.NONE, TIME_MS, entries);
        RecordBatch.at(batch, 0).stampTransactional(new ProducerStamp(producerId, (short) epoch, sequence));
        return batch;
    }

    static TxnMarker marker(long producerId, int epoch, boolean commit, long number) {
        return new TxnMarker(new ProducerIdAndEpoch(producerId, (short) epoch), commit, COORDINATOR_EPOCH, number);
    }

    static long lastStableOffset(Log log, long highWatermark) {
        long first = log.transactions()
                .firstUnstable(highWatermark)
                .map(LogTransactions.Start::offset)
                .orElse(highWatermark);
        return Math.max(log.startOffset(), Math.min(first, highWatermark));
    }

    /** {@code key=value} by offset, of the committed records from {@code from} to the last stable offset, in fetches of that size. */
    static NavigableMap<Long, String> readCommitted(Log log, long from, long highWatermark, int maxBytes) {
        NavigableMap<Long, String> records = new TreeMap<>();
        long limit = lastStableOffset(log, highWatermark);
        long offset = from;
        while (offset < limit) {
            List<RecordBatch> batches = new ArrayList<>();
            RecordBatches.of(LogRig.read(log, offset, maxBytes).batches()).forEach(batches::add);
            assertThat(batches).as("batches at %d", offset).isNotEmpty();
            long next = batches.get(batches.size() - 1).nextOffset();
            consume(batches, log.transactions().aborted(offset, Math.min(next, limit)), records);
            offset = next;
        }
        return records.subMap(from, true, Math.max(from, limit), false);
    }

    /** A producer counts as aborted from the first offset of a listed transaction until an abort marker is seen. */
    private static void consume(
            List<RecordBatch> batches, List<AbortedTxn> listed, NavigableMap<Long, String> records) {
        Deque<AbortedTxn> ahead = new ArrayDeque<>(listed);
        Set<Long> aborted = new HashSet<>();
        for (RecordBatch batch : batches) {
            while (!ahead.isEmpty() && ahead.peek().firstOffset() <= batch.lastOffset()) {
                aborted.add(ahead.remove().producerId());
            }
            if (MarkerBatch.in(batch).filter(marker -> !marker.commit()).isPresent()) {
                aborted.remove(batch.producerId());
            }
            if (!batch.isControl() && !(batch.isTransactional() && aborted.contains(batch.producerId()))) {
                for (LogRecord record : batch.records()) {
                    records.put(record.offset(), text(record.key()) + "=" + text(record.value()));
                }
            }
        }
    }

    /** What was read is committed, and a committed record is missing only if a later one has its key. */
    static void assertCompactionOf(NavigableMap<Long, String> read, NavigableMap<Long, String> committed, long from) {
        read.forEach(
                (offset, entry) -> assertThat(entry).as("record at %d", offset).isEqualTo(committed.get(offset)));
        Set<String> laterKeys = new HashSet<>();
        new TreeMap<>(committed).tailMap(from, true).descendingMap().forEach((offset, entry) -> {
            if (laterKeys.add(entry.substring(0, entry.indexOf('=')))) {
                assertThat(read.get(offset))
                        .as("the last of its key, at %d", offset)
                        .isEqualTo(entry);
            }
        });
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
