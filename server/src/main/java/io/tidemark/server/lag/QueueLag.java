package io.tidemark.server.lag;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import java.util.Map;
import java.util.Objects;

/**
 * How far a queue is behind in one partition. Pure.
 *
 * @param lag its records are the unfinished ones and those never delivered
 */
public record QueueLag(QueueProgress progress, Lag lag) {
    /** @param measured has the position of each progress that has started */
    public static QueueLag of(QueueProgress progress, Map<Position, Lag> measured) {
        if (!progress.hasStarted()) {
            return new QueueLag(progress, Lag.unknown(ErrorCode.NONE));
        }
        Lag span = Objects.requireNonNull(measured.get(progress.position()));
        if (span.error() != ErrorCode.NONE) {
            return new QueueLag(progress, span);
        }
        long next = progress.nextOffset();
        // Retention may have taken unfinished records, which a leader notices only when it delivers.
        long unfinished = Math.min(progress.totals().unfinished(), inLog(span, progress.startOffset(), next));
        long records = unfinished + inLog(span, next, Long.MAX_VALUE);
        long ageMs = records == 0 ? 0 : span.ageMs();
        return new QueueLag(
                progress, new Lag(ErrorCode.NONE, span.logStartOffset(), span.highWatermark(), records, ageMs));
    }

    public TopicId topicId() {
        return progress.topicId();
    }

    /** -1 until the partition's leader has chosen it. */
    public long startOffset() {
        return progress.startOffset();
    }

    /** {@link Lag#UNKNOWN} without a start offset, or without the leader's figures. */
    public long records() {
        return lag.records();
    }

    private static long inLog(Lag log, long from, long until) {
        return Math.max(0, Math.min(until, log.highWatermark()) - Math.max(from, log.logStartOffset()));
    }
}
