package io.tidemark.replication.internal;

import io.tidemark.core.buffer.internal.TransferTimer;
import java.util.function.IntConsumer;

/**
 * Times the transfers from one log directory's files to sockets, which run on network loops. They do not share the reads' timer, where
 * transfers of cached pages would make up for slow reads. Thread-safe.
 */
public final class Transfers implements TransferTimer {
    private final DiskTimer timer;

    Transfers(DiskTimer timer) {
        this.timer = timer;
    }

    /** Whether a read on that path may return a file range. */
    public boolean areFast(ReadPath path) {
        return !path.timer().isSlow() && !timer.isHeld();
    }

    @Override
    public long nowNs() {
        return timer.nowNs();
    }

    @Override
    public IntConsumer start() {
        return timer.start()::stop;
    }
}
