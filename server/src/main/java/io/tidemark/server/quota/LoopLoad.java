package io.tidemark.server.quota;

import java.util.concurrent.TimeUnit;

/** How busy one I/O loop is, and the shares of its clients. Its own thread reports its passes; any thread may ask. */
public final class LoopLoad {
    /** A loop that is busy for less of its time is not saturated, so fair shares leave at least that much to heavy clients. */
    static final double SATURATED = 0.5;

    /** A request that arrives during a pass waits for its end. */
    static final long LONG_PASS_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final ThreadLocal<LoopLoad> OF_THREAD = ThreadLocal.withInitial(LoopLoad::new);

    private final FairShares shares = new FairShares();
    private long busyNs;
    private long elapsedNs;
    private boolean isSaturated;
    private volatile boolean makesWait;

    /** That of the calling thread; one that never reports a pass never counts as saturated. */
    public static LoopLoad ofThisThread() {
        return OF_THREAD.get();
    }

    /** The loop has slept for {@code idleNs}, and then handled all that was ready in {@code passNs}. */
    public void passed(long idleNs, long passNs) {
        busyNs += passNs;
        elapsedNs += idleNs + passNs;
        if (elapsedNs >= FairShares.PERIOD_NS) {
            isSaturated = busyNs >= SATURATED * elapsedNs;
            busyNs = 0;
            elapsedNs = 0;
        }
        makesWait = isSaturated && passNs >= LONG_PASS_NS;
    }

    /** Whether the requests of the current pass have waited for a saturated loop. */
    boolean makesWait() {
        return makesWait;
    }

    FairShares shares() {
        return shares;
    }
}
