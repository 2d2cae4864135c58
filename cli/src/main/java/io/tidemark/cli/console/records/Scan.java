package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of matches in some partitions: decides which {@link Window}s are read next, and merges the windows' matches by time.
 *
 * <p>Timestamps need not rise with offsets. So a match is ranked no earlier than what precedes it in its partition. Each partition then
 * keeps its order, and the next page neither repeats nor skips a match. Pure; not thread-safe.
 */
final class Scan {
    private static final long FIRST_WINDOW_OFFSETS = 16;
    private static final long MAX_WINDOW_GROWTH = 8;

    /** That are offered to one read. */
    private static final int MAX_WINDOWS = 256;

    /** The consumer fetches beyond the end of a window, so small ones waste much; large ones show their matches late. */
    private static final long WINDOW_BYTES = 32 << 20;

    private final Query query;
    private final SortedMap<Integer, Cursor> cursors = new TreeMap<>();

    /** Those with unread offsets. A rank changes only while its cursor is not in the queue. */
    private final PriorityQueue<Cursor> queue = new PriorityQueue<>(
            Comparator.<Cursor>comparingLong(cursor -> cursor.rank).thenComparingInt(cursor -> cursor.partition));

    private final TreeSet<Ranked> page =
            new TreeSet<>(Comparator.comparingLong(Ranked::rank).thenComparingLong(Ranked::sequence));
    private final long totalOffsets;
    private long finishedOffsets;
    private long lastSequence;

    private record Ranked(long rank, long sequence, Cursor cursor, Match match) {}

    /** How far a partition has been read. */
    private static final class Cursor {
        private final int partition;
        private Range unread;

        /** From the first match that had no room on the page; null if all had. */
        private @Nullable Range overflow;

        private long rank = Long.MIN_VALUE;
        private long windowOffsets = FIRST_WINDOW_OFFSETS;
        private boolean isOnFirstWindow = true;
        private @Nullable Window window;

        Cursor(int partition, Range unread) {
            this.partition = partition;
            this.unread = unread;
        }
    }

    Scan(Query query, SortedMap<Integer, Range> ranges) {
        this.query = query;
        ranges.forEach((partition, range) -> {
            if (!range.isEmpty()) {
                cursors.put(partition, new Cursor(partition, range));
            }
        });
        queue.addAll(cursors.values());
        totalOffsets = queue.stream().mapToLong(cursor -> size(cursor.unread)).sum();
    }

    /** Whether nothing that is unread can get onto the page. */
    boolean isDone() {
        return queue.isEmpty()
                || (page.size() == Query.MAX_MATCHES
                        && queue.element().rank >= page.last().rank());
    }

    /**
     * The one to read now, and after it others that may be read with it: every partition's first window is needed, whatever the others
     * hold. The scan must not be done.
     */
    List<Window> windows() {
        Cursor head = queue.element();
        Stream<Cursor> others = head.isOnFirstWindow
                ? queue.stream().filter(cursor -> cursor.isOnFirstWindow && !cursor.equals(head))
                : Stream.empty();
        return Stream.concat(Stream.of(head), others)
                .limit(MAX_WINDOWS)
                .map(this::window)
                .toList();
    }

    private Window window(Cursor cursor) {
        if (cursor.window == null) {
            Range unread = cursor.unread;
            long offsets = Math.min(cursor.windowOffsets, size(unread));
            Range range = query.isNewestFirst()
                    ? new Range(unread.end() - offsets, unread.end())
                    : new Range(unread.first(), unread.first() + offsets);
            cursor.window = new Window(cursor.partition, range, unread.first(), query);
        }
        return cursor.window;
    }

    /** In the partition's window. */
    void skipTo(int partition, long offset) {
        window(cursor(partition)).skipTo(offset);
    }

    private Cursor cursor(int partition) {
        return Objects.requireNonNull(cursors.get(partition));
    }

    /** Merges a window that is done into the page. */
    void finish(Window done) {
        Cursor cursor = cursor(done.partition());
        queue.remove(cursor);
        cursor.window = null;
        cursor.isOnFirstWindow = false;
        for (Window.Timed each : done.matches()) {
            raiseRank(cursor, each.timeMs());
            page.add(new Ranked(cursor.rank, ++lastSequence, cursor, each.match()));
        }
        if (done.records() > 0) {
            raiseRank(cursor, done.edgeTimestampMs());
        }
        Range unread = query.isNewestFirst()
                ? new Range(cursor.unread.first(), done.edge())
                : new Range(done.edge() + 1, cursor.unread.end());
        finishedOffsets += size(cursor.unread) - size(unread);
        cursor.unread = unread;
        double growth = Math.min(MAX_WINDOW_GROWTH, (double) WINDOW_BYTES / Math.max(1, done.bytes()));
        cursor.windowOffsets = Math.max(1, (long) (growth * done.offsetsRead()));
        if (!unread.isEmpty()) {
            queue.add(cursor);
        }
        while (page.size() > Query.MAX_MATCHES) {
            removeLast();
        }
    }

    /** The complement reverses the order of all longs, which a negation does not. */
    private void raiseRank(Cursor cursor, long timestampMs) {
        cursor.rank = Math.max(cursor.rank, query.isNewestFirst() ? ~timestampMs : timestampMs);
    }

    private void removeLast() {
        Ranked last = page.last();
        page.remove(last);
        Range unread = last.cursor().unread;
        long offset = last.match().offset();
        Range known = last.cursor().overflow;
        Range overflow =
                query.isNewestFirst() ? new Range(unread.first(), offset + 1) : new Range(offset, unread.end());
        last.cursor().overflow = known != null && size(known) > size(overflow) ? known : overflow;
    }

    /** Gives up what is unread of a partition, and returns whether there was any. */
    boolean skip(int partition) {
        Cursor cursor = cursors.get(partition);
        if (cursor == null || !queue.remove(cursor)) {
            return false;
        }
        finishedOffsets += size(cursor.unread);
        cursors.remove(partition);
        return true;
    }

    /** The best so far, in the query's order. */
    List<Match> matches() {
        return page.stream().map(Ranked::match).toList();
    }

    /** The share of the offsets that has been read, from 0 to 1. */
    double share() {
        Window window = queue.isEmpty() ? null : queue.element().window;
        long read = finishedOffsets + (window == null ? 0 : window.offsetsRead());
        return totalOffsets == 0 ? 1 : (double) read / totalOffsets;
    }

    /** What the next page has to read; empty after the last. */
    SortedMap<Integer, Range> rest() {
        SortedMap<Integer, Range> rest = new TreeMap<>();
        cursors.forEach(
                (partition, cursor) -> rest.put(partition, cursor.overflow == null ? cursor.unread : cursor.overflow));
        rest.values().removeIf(Range::isEmpty);
        return rest;
    }

    private static long size(Range range) {
        return range.end() - range.first();
    }
}
