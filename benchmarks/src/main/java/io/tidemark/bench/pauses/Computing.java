package io.tidemark.bench.pauses;

import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A control: a thread that keeps a core as busy as the cleaner does, yields and rests about as often, and has no file, lock or garbage.
 * What appends lose beside it, they lose beside any cleaner that uses a core.
 */
final class Computing implements Disturbance {
    private static final long WORK_NS = 160_000;
    private static final int YIELDS_PER_REST = 3;
    private static final long REST_NS = 20_000;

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
            for (int i = 0; i < YIELDS_PER_REST; i++) {
                compute();
                Thread.yield();
            }
            LockSupport.parkNanos(REST_NS);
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
