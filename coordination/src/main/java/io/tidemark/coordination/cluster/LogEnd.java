package io.tidemark.coordination.cluster;

import io.tidemark.model.internal.LogHistory;
import java.util.Comparator;
import java.util.Optional;

/**
 * How far a log goes; the greater one holds more of what was agreed on.
 *
 * @param lastEpoch leader epoch of the last batch, -1 for an empty or absent log
 * @param endOffset log end offset
 * @param epochCeiling its broker has had no role in a higher leader epoch; -1 if it does not say
 * @param history empty if its broker does not say. Not part of the API
 */
public record LogEnd(int lastEpoch, long endOffset, int epochCeiling, Optional<LogHistory> history)
        implements Comparable<LogEnd> {
    /** An empty or absent log. */
    public static final LogEnd EMPTY = new LogEnd(-1, 0);

    private static final Comparator<LogEnd> ORDER =
            Comparator.comparingInt(LogEnd::lastEpoch).thenComparingLong(LogEnd::endOffset);

    /** As an older broker reports it. */
    public LogEnd(int lastEpoch, long endOffset) {
        this(lastEpoch, endOffset, -1, Optional.empty());
    }

    /** For notices. */
    @Override
    public String toString() {
        return "LogEnd[lastEpoch=" + lastEpoch + ", endOffset=" + endOffset
                + history.flatMap(LogHistory::commit)
                        .map(commit -> ", " + commit)
                        .orElse("")
                + history.filter(known -> known.restartEpoch() > lastEpoch)
                        .map(known -> ", restartEpoch=" + known.restartEpoch())
                        .orElse("")
                + (history.filter(LogHistory::isDamaged).isPresent() ? ", damaged" : "") + "]";
    }

    @Override
    public int compareTo(LogEnd other) {
        return ORDER.compare(this, other);
    }
}
