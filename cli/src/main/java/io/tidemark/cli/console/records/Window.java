package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.LogRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A range of one partition that is read in one piece, in offset order. It keeps the matches that come first in the query's order.
 *
 * <p>A record counts as no older than those before it in the window. Otherwise one late record with an old timestamp would put its whole
 * partition behind the others among the newest. Pure; not thread-safe.
 */
final class Window {
    /** Offsets that are read before the range only for their timestamps, since the first record may be the late one. */
    private static final long MAX_LEAD_IN = 4;

    private final int partition;
    private final Range range;
    private final Query query;

    /** In the query's order. */
    private final Deque<Timed> matches = new ArrayDeque<>();

    private long position;
    private long records;
    private long bytes;
    private long latestMs = Long.MIN_VALUE;
    private long edgeTimestampMs;

    /** Whether the present read has offered a record that must be read again. */
    private boolean hasDeclined;

    /** @param timeMs by which it is merged with other partitions */
    record Timed(Match match, long timeMs) {}

    /** @param lowest the lowest offset that may be read */
    Window(int partition, Range range, long lowest, Query query) {
        this.partition = partition;
        this.range = range;
        this.query = query;
        // A short range means large records, which cost too much to be read twice.
        long leadIn = Math.min(MAX_LEAD_IN, (range.end() - range.first()) / MAX_LEAD_IN);
        this.position = Math.max(lowest, range.first() - leadIn);
    }

    /** Begins a read. */
    Source.Part part(Selector selector) {
        hasDeclined = false;
        return new Source.Part(partition, unread(), record -> add(record, selector));
    }

    /** Takes the next unread record unless its schema is still on the way, and returns whether more are wanted. */
    private boolean add(ConsumerRecord source, Selector selector) {
        LogRecord record = source.record();
        if (record.offset() >= range.first() && !selector.isReadyFor(record)) {
            position = record.offset();
            hasDeclined = true;
            return false;
        }
        latestMs = Math.max(latestMs, record.timestampMs());
        position = record.offset() + 1;
        if (record.offset() < range.first()) {
            return true;
        }
        if (records == 0 || !query.isNewestFirst()) {
            edgeTimestampMs = latestMs;
        }
        records++;
        bytes += Match.sizeOf(record);
        DecodedRecord match = selector.select(source);
        if (match != null) {
            keep(new Timed(Match.of(match, query.previews()), latestMs));
        }
        return !isDone();
    }

    private void keep(Timed match) {
        if (!query.isNewestFirst()) {
            matches.addLast(match);
            return;
        }
        if (isFull()) {
            matches.removeLast();
        }
        matches.addFirst(match);
    }

    /** Passes offsets that have no record: those of markers, of aborted transactions, and those that compaction has emptied. */
    void skipTo(long offset) {
        if (!hasDeclined) {
            position = Math.max(position, Math.min(offset, range.end()));
        }
    }

    boolean isDone() {
        return unread().isEmpty() || (isFull() && !query.isNewestFirst());
    }

    private boolean isFull() {
        return matches.size() == Query.MAX_MATCHES;
    }

    int partition() {
        return partition;
    }

    private Range unread() {
        return new Range(position, range.end());
    }

    long offsetsRead() {
        return Math.max(0, position - range.first());
    }

    long records() {
        return records;
    }

    long bytes() {
        return bytes;
    }

    List<Timed> matches() {
        return List.copyOf(matches);
    }

    /** Once it is done: the last offset, in the query's order, up to which it has kept every match. */
    long edge() {
        if (isFull()) {
            return matches.getLast().match().offset();
        }
        return query.isNewestFirst() ? range.first() : range.end() - 1;
    }

    /** Of the last record up to the {@link #edge}, if it has any records. */
    long edgeTimestampMs() {
        return isFull() ? matches.getLast().timeMs() : edgeTimestampMs;
    }
}
