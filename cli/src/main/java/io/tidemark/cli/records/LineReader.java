package io.tidemark.cli.records;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lines as bytes: split at line feeds and nowhere else, whatever else they hold. A last line without a line feed counts. A line
 * above the limit ends the reading before it fills the memory. One thread reads; another may count the rest.
 */
final class LineReader {
    private static final int BUFFER_BYTES = 64 << 10;

    private final InputStream in;
    private final int maxLineBytes;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final AtomicLong lines = new AtomicLong();
    private int at;
    private int limit;
    private boolean inLine;
    private volatile boolean ended;
    private volatile boolean abandoned;

    /** The line is longer than the limit. */
    static final class TooLongException extends IOException {
        private static final long serialVersionUID = 1;

        TooLongException(int maxLineBytes) {
            super("it is longer than " + maxLineBytes + " bytes");
        }
    }

    LineReader(InputStream in, int maxLineBytes) {
        this.in = in;
        this.maxLineBytes = maxLineBytes;
    }

    /** The next line without its line feed, or null at the end. */
    synchronized byte @Nullable [] next() throws IOException {
        // A growing array would need up to three times the line's size.
        List<byte[]> parts = new ArrayList<>(1);
        int sizeBytes = 0;
        while ((parts.isEmpty() || inLine) && fill()) {
            int from = at;
            int end = advance();
            if (end - from > maxLineBytes - sizeBytes) {
                throw new TooLongException(maxLineBytes);
            }
            sizeBytes += end - from;
            parts.add(Arrays.copyOfRange(buffer, from, end));
        }
        if (parts.size() <= 1) {
            return parts.isEmpty() ? null : parts.getFirst();
        }
        byte[] line = new byte[sizeBytes];
        int filled = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, line, filled, part.length);
            filled += part.length;
        }
        return line;
    }

    /** How many lines have begun so far. */
    long lines() {
        return lines.get();
    }

    /** Whether {@link #lines} is that of the whole input. */
    boolean isAtEnd() {
        return ended;
    }

    /** Skips the rest of the input to count its lines. A thread does it, because a read from a pipe has no timeout. */
    void countRest(Duration timeout) {
        Thread counter = new Thread(this::skipRest, "tidemark-line-counter");
        counter.setDaemon(true);
        counter.start();
        try {
            counter.join(timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        abandoned = true;
    }

    private synchronized void skipRest() {
        try {
            while (!abandoned && fill()) {
                advance();
            }
        } catch (IOException e) {
            // The count stays a lower bound, as isAtEnd shows.
        }
    }

    /** Returns false at the end of the input. */
    private boolean fill() throws IOException {
        if (at == limit && !ended) {
            int count = in.read(buffer);
            at = 0;
            limit = Math.max(0, count);
            ended = count < 0;
        }
        return !ended;
    }

    /** Moves past the next line feed, or to the end of the buffer; returns where the line's bytes end. */
    private int advance() {
        if (!inLine) {
            lines.incrementAndGet();
        }
        int end = at;
        while (end < limit && buffer[end] != '\n') {
            end++;
        }
        inLine = end == limit;
        at = inLine ? end : end + 1;
        return end;
    }
}
