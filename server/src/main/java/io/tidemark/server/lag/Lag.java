package io.tidemark.server.lag;

import io.tidemark.model.ErrorCode;

/**
 * How far a {@link Position} is behind the high watermark.
 *
 * @param error why the leader gave no figures; all are then {@link #UNKNOWN}
 * @param records offsets from the position, or from the log start if that is later, to the high watermark. As in Kafka, markers and aborted
 *     records count
 * @param ageMs of the first unread record that is no marker, by the leader's clock; 0 if there is none or if its timestamp is in the future, {@link #UNKNOWN}
 *     if it has no timestamp or could not be read in time
 * @param copiedEnd where the committed batches of a link end; {@link #UNKNOWN} in a partition that never was a mirror
 * @param epochEnd where the position's leader epoch ends in the log; {@link #UNKNOWN} if it has none
 */
public record Lag(
        ErrorCode error,
        long logStartOffset,
        long highWatermark,
        long records,
        long ageMs,
        long copiedEnd,
        long epochEnd) {
    public static final long UNKNOWN = -1;

    /** Of a position without an epoch, in a partition that never was a mirror. */
    public Lag(ErrorCode error, long logStartOffset, long highWatermark, long records, long ageMs) {
        this(error, logStartOffset, highWatermark, records, ageMs, UNKNOWN, UNKNOWN);
    }

    public static Lag unknown(ErrorCode error) {
        return new Lag(error, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN);
    }

    Lag withAge(long ageMs) {
        return new Lag(error, logStartOffset, highWatermark, records, ageMs, copiedEnd, epochEnd);
    }
}
