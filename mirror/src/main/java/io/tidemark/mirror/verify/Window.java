package io.tidemark.mirror.verify;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.Digests.Detail;
import io.tidemark.model.mirror.Digests.Entry;
import io.tidemark.model.mirror.Digests.Side;
import io.tidemark.model.mirror.LogEnds;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The offsets that both logs of a partition still have. Its start rises with either log's. Not thread-safe. */
final class Window {
    private final TopicPartition partition;
    private final Logs logs;
    private final Detail detail;
    private long start;

    /** Is given what the two logs have at one offset; at least one has something. */
    @FunctionalInterface
    interface Pairs {
        void accept(@Nullable Entry mirror, @Nullable Entry source);
    }

    /** @param to exclusive */
    record Span(long from, long to) {}

    Window(TopicPartition partition, Logs logs, Detail detail, long start) {
        this.partition = partition;
        this.logs = logs;
        this.detail = detail;
        this.start = start;
    }

    long start() {
        return start;
    }

    /** Asks for one side's ends, and follows its start. */
    LogEnds refresh(Side side) {
        for (int stalls = 1; ; stalls++) {
            LogEnds ends = tryRefresh(side);
            if (ends.isKnown()) {
                return ends;
            }
            if (!logs.mayRetry(stalls)) {
                throw new UnreadableException(ends.problem());
            }
        }
    }

    /** Walks both logs in step, up to that offset. */
    void walk(long end, Pairs pairs) {
        walk(new Span(0, end), new Span(0, end), pairs);
    }

    /** Walks both logs in step, each through its own offsets. */
    void walk(Span ofMirror, Span ofSource, Pairs pairs) {
        Cursor mirror = new Cursor(Side.MIRROR, ofMirror);
        Cursor source = new Cursor(Side.SOURCE, ofSource);
        while (true) {
            long startBefore = start;
            Entry own = mirror.peek();
            Entry other = source.peek();
            if (start != startBefore) {
                continue;
            }
            if (own == null && other == null) {
                return;
            }
            long offset = Math.min(
                    own == null ? Long.MAX_VALUE : own.offset(), other == null ? Long.MAX_VALUE : other.offset());
            pairs.accept(
                    own != null && own.offset() == offset ? mirror.entries.remove() : null,
                    other != null && other.offset() == offset ? source.entries.remove() : null);
        }
    }

    private LogEnds tryRefresh(Side side) {
        LogEnds ends = logs.ends(side);
        start = Math.max(start, ends.startOffset());
        return ends;
    }

    private final class Cursor {
        private final Side side;
        private final long end;
        private final Deque<Entry> entries = new ArrayDeque<>();
        private long next;

        Cursor(Side side, Span span) {
            this.side = side;
            this.next = span.from();
            this.end = span.to();
        }

        /** Null at the end. */
        @Nullable
        Entry peek() {
            int stalls = 0;
            while (true) {
                while (!entries.isEmpty() && entries.element().lastOffset() < start) {
                    entries.remove();
                }
                next = Math.max(next, start);
                if (!entries.isEmpty() || next >= end) {
                    return entries.peek();
                }
                stalls = read(stalls + 1) ? 0 : stalls + 1;
            }
        }

        /** An empty response is no gap: a tier may be loading. Only a later batch, or a higher log start, leads on. */
        private boolean read(int attempt) {
            Digests read = logs.read(new Digests.Range(partition, side, next, end, detail));
            if (read.nextOffset() > next) {
                entries.addAll(read.entries());
                next = read.nextOffset();
                return true;
            }
            tryRefresh(side);
            if (start <= next && !logs.mayRetry(attempt)) {
                throw new UnreadableException(
                        "cannot read the " + (side == Side.MIRROR ? "mirror" : "source") + " at offset " + next + ": "
                                + (read.problem().isEmpty() ? "nothing is returned" : read.problem()));
            }
            return start > next;
        }
    }
}
