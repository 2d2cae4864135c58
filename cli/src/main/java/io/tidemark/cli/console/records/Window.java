package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.record.LogRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A range of one partition that is read in one piece, in offset order. It keeps the matches that come first in the query's order.
 * Pure; not thread-safe.
 */
final class Window {
    private final int partition;
    private final Range range;
    private final Query query;

    /** In the query's order. */
    private final Deque<Match> matches = new ArrayDeque<>();

    private long position;
    private long records;
    private long bytes;
    private long edgeTimestampMs;

    Window(int partition, Range range, Query query) {
        this.partition = partition;
        this.range = range;
        this.query = query;
        this.position = range.first();
    }

    /** Takes the next record of the range, and returns whether more are wanted. */
    boolean add(LogRecord record) {
        if (records == 0 || !query.isNewestFirst()) {
            edgeTimestampMs = record.timestampMs();
        }
        position = record.offset() + 1;
        records++;
        bytes += Match.sizeOf(record);
        if (query.filter().matches(record)) {
            keep(Match.of(partition, record, query.previews()));
        }
        return !isDone();
    }

    private void keep(Match match) {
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
        position = Math.max(position, Math.min(offset, range.end()));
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

    Range unread() {
        return new Range(position, range.end());
    }

    long offsetsRead() {
        return position - range.first();
    }

    long records() {
        return records;
    }

    long bytes() {
        return bytes;
    }

    List<Match> matches() {
        return List.copyOf(matches);
    }

    /** Once it is done: the last offset, in the query's order, up to which it has kept every match. */
    long edge() {
        if (isFull()) {
            return matches.getLast().offset();
        }
        return query.isNewestFirst() ? range.first() : range.end() - 1;
    }

    /** Of the last record up to the {@link #edge}, if it has any records. */
    long edgeTimestampMs() {
        return isFull() ? matches.getLast().timestampMs() : edgeTimestampMs;
    }
}
