package io.tidemark.bench.queues;

import java.util.OptionalLong;

/** Finds the first success of a call that began after a kill; the dead broker may have confirmed an earlier one. Thread-safe. */
final class Recovery {
    private long markNs = Long.MAX_VALUE;
    private OptionalLong endNs = OptionalLong.empty();

    synchronized void mark(long nowNs) {
        markNs = nowNs;
        endNs = OptionalLong.empty();
    }

    synchronized void onSuccess(long beganNs, long endedNs) {
        if (beganNs > markNs && endNs.isEmpty()) {
            endNs = OptionalLong.of(endedNs);
        }
    }

    synchronized boolean hasEnded() {
        return endNs.isPresent();
    }

    synchronized double millisSince(long killNs) {
        return (endNs.orElseThrow() - killNs) / 1e6;
    }
}
