package io.tidemark.server.health;

import io.tidemark.coordination.broker.StallWatchdog;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What each thread of a broker is doing and has completed, so that the watchdog can tell slow from stuck. Thread-safe. */
final class Activity {
    private final Map<Thread, Worker> workers = new ConcurrentHashMap<>();
    private final AtomicLong completedForOthers = new AtomicLong();

    /** One thread; written by that thread alone. */
    final class Worker {
        private final AtomicLong completed = new AtomicLong();

        /** Equal to {@link #completed} while this thread appends to a segment. */
        private final AtomicLong appendsAt = new AtomicLong(-1);

        private volatile @Nullable Disk waitsFor;
        private volatile boolean forOthers;

        /** Watched threads wait for this one, so its progress counts as theirs. */
        void worksForOthers() {
            forOthers = true;
        }

        void begin(Disk disk) {
            waitsFor = disk;
        }

        void beginAppend(Disk disk) {
            appendsAt.lazySet(completed.get());
            begin(disk);
        }

        /** A file operation or a task is complete. */
        void end() {
            waitsFor = null;
            completed.incrementAndGet();
            if (forOthers) {
                completedForOthers.incrementAndGet();
            }
        }
    }

    /**
     * One log directory. It is waiting while one and the same file operation is pending and no fsync completes. Other operations
     * prove nothing, because the page cache serves them.
     */
    final class Disk implements StallWatchdog.Part {
        private final AtomicLong fsyncs = new AtomicLong();
        private long fsyncsBefore;
        private Set<Operation> pendingBefore = Set.of();

        void fsynced() {
            fsyncs.incrementAndGet();
        }

        @Override
        public boolean isWaiting() {
            Set<Operation> pending = workers.values().stream()
                    .filter(worker -> equals(worker.waitsFor))
                    .map(worker -> new Operation(worker, worker.completed.get()))
                    .collect(Collectors.toSet());
            long fsyncsNow = fsyncs.get();
            boolean waiting = fsyncsNow == fsyncsBefore && !Collections.disjoint(pending, pendingBefore);
            if (waiting) {
                pending.retainAll(pendingBefore);
            }
            fsyncsBefore = fsyncsNow;
            pendingBefore = pending;
            return waiting;
        }
    }

    /** The appends to segments, on whichever thread they run. They are waiting while one and the same is pending. */
    final class Appends implements StallWatchdog.Part {
        private Set<Operation> pendingBefore = Set.of();

        @Override
        public boolean isWaiting() {
            Set<Operation> pending = workers.values().stream()
                    .map(worker -> new Operation(worker, worker.appendsAt.get()))
                    .filter(append ->
                            append.number() == append.worker().completed.get())
                    .collect(Collectors.toSet());
            boolean waiting = !Collections.disjoint(pending, pendingBefore);
            if (waiting) {
                pending.retainAll(pendingBefore);
            }
            pendingBefore = pending;
            return waiting;
        }
    }

    private record Operation(Worker worker, long number) {}

    /** Of the calling thread. */
    Worker worker() {
        Worker known = workers.get(Thread.currentThread());
        if (known != null) {
            return known;
        }
        workers.keySet().removeIf(thread -> !thread.isAlive());
        return workers.computeIfAbsent(Thread.currentThread(), thread -> new Worker());
    }

    /** File operations and tasks that the thread, or one that works for others, has completed. */
    long completed(Thread thread) {
        Worker own = workers.get(thread);
        return (own == null ? 0 : own.completed.get()) + completedForOthers.get();
    }
}
