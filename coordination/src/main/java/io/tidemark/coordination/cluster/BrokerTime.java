package io.tidemark.coordination.cluster;

import java.time.Duration;

/**
 * How long one broker has been down in this term (A3). Times are monotonic milliseconds.
 *
 * @param sinceMs when it last went down or came up
 * @param earlierMs its time down before that, since it was last up for a settle time or drained
 * @param startedMs when this controller first saw the process
 * @param rebuilding whether it has been down ever since a rebuild of it was open
 */
record BrokerTime(boolean down, long sinceMs, long earlierMs, long processNonce, long startedMs, boolean rebuilding) {
    /** Of a broker that this controller has not seen before. */
    static BrokerTime first(long processNonce, long nowMs) {
        return new BrokerTime(false, nowMs, 0, processNonce, nowMs, false);
    }

    long downMs(long nowMs) {
        return earlierMs + (down ? nowMs - sinceMs : 0);
    }

    BrokerTime wentDown(long nowMs, Duration settle) {
        long kept = nowMs - sinceMs < settle.toMillis() ? earlierMs : 0;
        return new BrokerTime(true, nowMs, kept, processNonce, startedMs, false);
    }

    BrokerTime up(long nonce, long nowMs) {
        boolean same = nonce == processNonce;
        return same && !down
                ? this
                : new BrokerTime(false, nowMs, downMs(nowMs), nonce, same ? startedMs : nowMs, false);
    }

    /** A drain stops the count and clears the sum, whether the broker runs or not. */
    BrokerTime drained(long nonce, long nowMs) {
        return new BrokerTime(false, nowMs, 0, nonce, nonce == processNonce ? startedMs : nowMs, false);
    }

    BrokerTime beingRebuilt() {
        return new BrokerTime(down, sinceMs, earlierMs, processNonce, startedMs, down);
    }
}
