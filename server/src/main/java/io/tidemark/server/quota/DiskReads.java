package io.tidemark.server.quota;

import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A loop for reads that wait for a disk. It divides its time between the consumers whose fetches complete in its tasks. */
public final class DiskReads implements EventLoops.Loop {
    /** Longer than one read of a busy disk. */
    static final long LONG_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final ThreadLocal<Read> CURRENT = new ThreadLocal<>();

    private final EventLoops.Loop loop;
    private final Clock clock;
    private final FairShares shares = new FairShares();

    private record Read(DiskReads on, long queuedNs, long startNs) {}

    public DiskReads(EventLoops.Loop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** Charges the task that this thread runs, if it is such a read. Returns how long the client's next fetch must wait. */
    static long chargeCurrent(ClientName client) {
        Read read = CURRENT.get();
        if (read == null) {
            return 0;
        }
        long nowNs = read.on().clock.monotonicNs();
        boolean waited = read.startNs() - read.queuedNs() >= LONG_WAIT_NS;
        return read.on().shares.use(client, nowNs - read.startNs(), waited, nowNs);
    }

    @Override
    public void execute(Runnable task) {
        long queuedNs = clock.monotonicNs();
        loop.execute(() -> {
            CURRENT.set(new Read(this, queuedNs, clock.monotonicNs()));
            try {
                task.run();
            } finally {
                CURRENT.remove();
            }
        });
    }

    @Override
    public boolean inLoop() {
        return loop.inLoop();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        return loop.schedule(delay, task);
    }

    @Override
    public Cancellable scheduleEvery(Duration period, Runnable task) {
        return loop.scheduleEvery(period, task);
    }

    @Override
    public void close() {
        loop.close();
    }
}
