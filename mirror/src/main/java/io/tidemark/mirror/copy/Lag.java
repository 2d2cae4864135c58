package io.tidemark.mirror.copy;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** How old the newest end of the source is that a mirror has committed. Two samples bound the memory, and at most double the age. Pure. */
final class Lag {
    private @Nullable Sample newest;

    /** The oldest sample that is not committed yet. */
    private @Nullable Sample awaited;

    private @Nullable Sample committed;
    private boolean isEndConfirmed;

    private record Sample(long endOffset, long atNs) {}

    /** @param atNs before the source was asked */
    void onSourceEnd(long endOffset, long atNs) {
        isEndConfirmed = endOffset == sourceEnd();
        sample(endOffset, atNs);
    }

    /** The source has said that its end is the same as before. */
    void onUnchanged(long atNs) {
        if (newest != null) {
            sample(newest.endOffset(), atNs);
        }
    }

    private void sample(long endOffset, long atNs) {
        newest = new Sample(endOffset, atNs);
        if (awaited == null) {
            awaited = newest;
        }
    }

    void onCommitted(long highWatermark) {
        if (newest != null && highWatermark >= newest.endOffset()) {
            committed = newest;
            awaited = null;
        } else if (awaited != null && highWatermark >= awaited.endOffset()) {
            committed = awaited;
            awaited = newest;
        }
    }

    /** -1 until it is known. */
    long sourceEnd() {
        return newest == null ? -1 : newest.endOffset();
    }

    /** Whether two responses in a row have given that end. No CRC covers it. */
    boolean isEndConfirmed() {
        return isEndConfirmed;
    }

    /** All that the source had at this time is committed. */
    OptionalLong caughtUpNs() {
        return committed == null ? OptionalLong.empty() : OptionalLong.of(committed.atNs());
    }
}
