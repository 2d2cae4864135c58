package io.tidemark.core.log.cleaner;

import io.tidemark.runtime.Clock;
import java.time.Duration;

/**
 * When a thread of the cleaner lets its core fall idle, if no throttle makes it. A thread that waits behind a third one on another core is
 * moved to a core that falls idle, but not to one that only {@linkplain ChunkReader#giveWay yields}: without rests, appends on a
 * busy machine wait for whole time slices.
 *
 * <p>A rest takes about 0.1 ms, but many milliseconds where the host has other guests to run. So each is followed by four times its
 * length of work, and rests take a fifth of a pass at most. For one thread.
 */
final class CoreRests {
    private static final Duration REST = Duration.ofNanos(20_000);

    /** About half a millisecond of work. */
    private static final long BYTES_PER_REST = 96 << 10;

    private static final int WORK_PER_REST = 4;

    private final Clock clock;
    private long bytesSinceRest;
    private boolean resting;
    private long restBegunNs;
    private long notBeforeNs;

    CoreRests(Clock clock) {
        this.clock = clock;
        this.notBeforeNs = clock.monotonicNs();
    }

    /** Counts the bytes of a step; answers how long to rest behind it, often not at all. The caller waits so long and no longer. */
    Duration after(long movedBytes) {
        bytesSinceRest += movedBytes;
        if (bytesSinceRest < BYTES_PER_REST || clock.monotonicNs() - notBeforeNs < 0) {
            return Duration.ZERO;
        }
        bytesSinceRest = 0;
        resting = true;
        restBegunNs = clock.monotonicNs();
        return REST;
    }

    /** The thread goes on, after a rest or none. */
    void onResumed() {
        if (resting) {
            resting = false;
            long nowNs = clock.monotonicNs();
            notBeforeNs = nowNs + WORK_PER_REST * (nowNs - restBegunNs);
        }
    }
}
