package io.tidemark.server.quota;

import java.util.concurrent.TimeUnit;

/** How busy one I/O loop is, and the shares of its clients. Its own thread reports its passes; any thread may ask. */
public final class LoopLoad {
    /** A loop that is busy for less of its time is not saturated, so fair shares leave at least that much to heavy clients. */
    static final double SATURATED = 0.5;

    /** A request waits for the pass during which it arrives, and its response for the end of the next. */
    static final long LONG_PASS_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Requests count as waiting if long passes take this part of the time. */
    private static final double IN_LONG_PASSES = 0.1;

    private static final ThreadLocal<LoopLoad> OF_THREAD = ThreadLocal.withInitial(LoopLoad::new);

    private final FairShares shares = new FairShares();
    private long busyNs;
    private long elapsedNs;
    private long inLongPassesNs;
    private volatile boolean makesWait;

    /** That of the calling thread; one that never reports a pass never counts as saturated. */
    public static LoopLoad ofThisThread() {
        return OF_THREAD.get();
    }

    /** The loop has slept for {@code idleNs}, and then handled all that was ready in {@code passNs}. */
    public void passed(long idleNs, long passNs) {
        busyNs += passNs;
        inLongPassesNs += passNs >= LONG_PASS_NS ? passNs : 0;
        elapsedNs += idleNs + passNs;
        if (elapsedNs >= FairShares.PERIOD_NS) {
            makesWait = busyNs >= SATURATED * elapsedNs && inLongPassesNs >= IN_LONG_PASSES * elapsedNs;
            busyNs = 0;
            inLongPassesNs = 0;
            elapsedNs = 0;
        }
    }

    /** Whether the loop was saturated in the last period, and made requests wait. */
    boolean makesWait() {
        return makesWait;
    }

    FairShares shares() {
        return shares;
    }
}
