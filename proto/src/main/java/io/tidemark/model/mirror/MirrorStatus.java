package io.tidemark.model.mirror;

import io.tidemark.model.TopicPartition;
import java.time.Duration;

/**
 * A mirror as its leader sees it.
 *
 * @param reason why it does not copy; empty while it does
 * @param sourceEndOffset the source's high watermark when it last responded; -1 if it has not
 * @param age of the newest end of the source that is committed here; at most the time for which this broker has led
 * @param skippedOffsets that the source deleted before they were copied
 */
public record MirrorStatus(
        TopicPartition partition,
        String link,
        State state,
        String reason,
        long highWatermark,
        long sourceEndOffset,
        Duration age,
        long skippedOffsets) {
    /** What the mirror does. */
    public enum State {
        COPYING,
        /** For the source, the controller, replicas or disk space. It goes on by itself. */
        WAITING,
        /** Its link is. */
        PAUSED,
        /** Until an operator acts. */
        STOPPED,
        RESETTING
    }

    /** -1 if the source's end is not known. */
    public long lagOffsets() {
        return sourceEndOffset < 0 ? -1 : Math.max(0, sourceEndOffset - highWatermark);
    }
}
