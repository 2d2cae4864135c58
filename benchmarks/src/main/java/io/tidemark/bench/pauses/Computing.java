package io.tidemark.bench.pauses;

import io.tidemark.runtime.Clock;
import java.time.Duration;

/**
 * A control: a thread that keeps a core as busy as the cleaner does, yields about as often, and has no file, lock or garbage.
 * What appends lose beside it, they lose beside any cleaner that uses a core.
 */
final class Computing implements Disturbance {
    private static final long WORK_NS = 160_000;

    private final AppendedLog appended;
    private final Clock clock;
    private final Duration length;

    Computing(AppendedLog appended, Clock clock, Duration length) {
        this.appended = appended;
        this.clock = clock;
        this.length = length;
    }

    @Override
    public String what() {
        return "a thread only computes (control)";
    }

    @Override
    public AppendedLog log() {
        return appended;
    }

    @Override
    public void prepare() {}

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // The cleaner yields, and this stands for it.
    public void run() {
        long startNs = clock.monotonicNs();
        while (clock.monotonicNs() - startNs < length.toNanos()) {
            compute();
            Thread.yield();
        }
    }

    private void compute() {
        long startNs = clock.monotonicNs();
        long nowNs = startNs;
        while (nowNs - startNs < WORK_NS) {
            nowNs = clock.monotonicNs();
        }
    }
}
