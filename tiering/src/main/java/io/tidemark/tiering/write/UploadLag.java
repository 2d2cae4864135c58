package io.tidemark.tiering.write;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import java.time.Duration;

/** How many stable bytes of a leader's log wait for their upload, and since when. */
final class UploadLag {
    private long stableBytes;
    private long tailBytes;
    private long sinceNs;

    /**
     * @param stable uploads end there
     * @param tierEndPosition -1 if it is not known. The bytes are then estimated, since a lookup could wait for the disk
     */
    void measure(Log log, long tierEnd, long tierEndPosition, LogEnd stable, long nowNs) {
        if (stableBytes == 0) {
            sinceNs = nowNs;
        }
        long endPosition = log.end().position();
        tailBytes = tierEndPosition >= 0 ? endPosition - tierEndPosition : log.bytesBehindEnd(tierEnd);
        stableBytes = stable.offset() > tierEnd
                ? Math.max(tierEndPosition >= 0 ? 0 : 1, tailBytes - (endPosition - stable.position()))
                : 0;
    }

    /** What is left after an upload that was planned at that time has waited since then at most. */
    void onUploaded(long plannedNs) {
        sinceNs = plannedNs;
    }

    long stableBytes() {
        return stableBytes;
    }

    /** Above the tier end, stable or not. */
    long tailBytes() {
        return tailBytes;
    }

    Duration age(long nowNs) {
        return stableBytes == 0 ? Duration.ZERO : Duration.ofNanos(nowNs - sinceNs);
    }
}
