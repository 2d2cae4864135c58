package io.tidemark.mirror.copy;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** How old the newest end of the source is that a mirror has committed. Two samples bound the memory, and at most double the age. Pure. */
final class Lag {
    private @Nullable Sample newest;

    /** The oldest sample that is not committed yet. */
    private @Nullable Sample awaited;

    private @Nullable Sample committed;

    private record Sample(long endOffset, long atNs) {}

    /** @param atNs before the source was asked */
    void onSourceEnd(long endOffset, long atNs) {
        newest = new Sample(endOffset, atNs);
        if (awaited == null) {
            awaited = newest;
        }
    }

    /** The source has said that its end is the same as before. */
    void onUnchanged(long atNs) {
        if (newest != null) {
            onSourceEnd(newest.endOffset(), atNs);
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

    /** All that the source had at this time is committed. */
    OptionalLong caughtUpNs() {
        return committed == null ? OptionalLong.empty() : OptionalLong.of(committed.atNs());
    }
}
