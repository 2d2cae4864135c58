package io.tidemark.replication.fetch;

import io.tidemark.replication.internal.DiskTimer;
import io.tidemark.replication.internal.Pace;
import io.tidemark.replication.internal.ReadPath;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Times the reads of one pass, for their directories and for the pass's own budget of waiting. Used by one thread. */
final class ReadTime {
    /** Stricter than a directory's allowance: thousands of reads from a fast disk add up. */
    private static final long ALLOWED_NS = Duration.ofMillis(1).toNanos() / 10;

    private @Nullable ReadPath current;
    private DiskTimer.@Nullable Stopwatch stopwatch;
    private @Nullable ReadPath spentBy;
    private long lostNs;

    /** @param path null for a read that needs no disk */
    void start(@Nullable ReadPath path) {
        current = path;
        stopwatch = path == null ? null : path.timer().start();
    }

    /** @param batches null if the read has failed */
    void stop(@Nullable ByteBuffer batches) {
        stop(batches == null ? 0 : batches.remaining());
    }

    void stop(int sizeBytes) {
        if (stopwatch == null) {
            return;
        }
        long excessNs = Pace.waitedNs(stopwatch.stop(sizeBytes), sizeBytes) - ALLOWED_NS;
        lostNs += Pace.weightNs(Math.max(0, excessNs));
        if (spentBy == null && lostNs >= Pace.MAX_LOST_NS) {
            spentBy = current;
        }
    }

    /** Whether the reads have taken as long as one wait for a disk. */
    boolean hasWaited() {
        return lostNs >= Pace.MAX_LOST_NS / 3;
    }

    /** The path whose read used up the budget; null while some is left. */
    @Nullable
    ReadPath spentBy() {
        return spentBy;
    }
}
