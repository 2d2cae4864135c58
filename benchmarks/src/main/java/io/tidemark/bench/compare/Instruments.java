package io.tidemark.bench.compare;

import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.locks.LockSupport;

/** What measuring needs of the machine. */
record Instruments(Clock clock, ProcFs proc, CpuMeter.Machine machine, Settings.Quiet quiet, Profiler profiler) {
    private static final Duration LOOK = Duration.ofMillis(250);

    CpuMeter meter(Collection<Long> cluster, long client) throws IOException {
        return new CpuMeter(proc, clock, machine, cluster, client);
    }

    /** Waits until others leave the cores alone, or no longer than the settings say. */
    void awaitQuiet(Collection<Long> cluster, long client) throws IOException {
        long startNs = clock.monotonicNs();
        double other = quiet.percent() + 1;
        while (other > quiet.percent() && secondsSince(startNs) < quiet.waitSeconds()) {
            CpuMeter meter = meter(cluster, client);
            sleep(LOOK);
            other = meter.usage().otherPercent();
        }
    }

    double secondsSince(long startNs) {
        return (clock.monotonicNs() - startNs) / 1e9;
    }

    void sleep(Duration duration) {
        long untilNs = clock.monotonicNs() + duration.toNanos();
        for (long nowNs = clock.monotonicNs(); nowNs < untilNs; nowNs = clock.monotonicNs()) {
            LockSupport.parkNanos(untilNs - nowNs);
        }
    }
}
