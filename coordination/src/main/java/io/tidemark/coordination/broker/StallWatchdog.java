package io.tidemark.coordination.broker;

import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds threads and disks of this broker that have work and make no progress. One that is slow but completes something is not stalled.
 * Thread-safe.
 *
 * <p>Time is counted in checks, each scheduled by the one before, so a pause of the whole process counts as a single check.
 */
public final class StallWatchdog {
    /** Checks within one timeout. */
    public static final int CHECKS = 6;

    private static final Logger LOG = LoggerFactory.getLogger(StallWatchdog.class);

    private final List<Watched> watched = new CopyOnWriteArrayList<>();
    private final List<Watched> urgent = new CopyOnWriteArrayList<>();
    private volatile Optional<String> stall = Optional.empty();
    private volatile Part diskProbe = () -> false;

    /** A thread or a disk. */
    @FunctionalInterface
    public interface Part {
        /** Whether work has been pending since the previous call and none was completed. Never blocks. */
        boolean isWaiting();
    }

    private static final class Watched {
        private final String name;
        private final Part part;
        private int checks;

        Watched(String name, Part part) {
            this.name = name;
            this.part = part;
        }
    }

    /** @param name for operators, such as "log directory /data" */
    public void watch(String name, Part part) {
        watched.add(new Watched(name, part));
    }

    /**
     * Watches the thread behind {@code executor} with a heartbeat task, one at a time.
     *
     * @param progress a number that changes whenever that thread completes other work
     */
    public void watchThread(String name, Executor executor, ToLongFunction<Thread> progress) {
        watchHeartbeat(name, new Heartbeat(executor, progress, new AtomicReference<>()));
    }

    /** Watches a part that acknowledgements wait on, for {@link #checkUrgent} only. Not part of the API. */
    public void watchUrgent(String name, Part part) {
        urgent.add(new Watched(name, part));
    }

    /** As {@link #watchThread}, and for {@link #checkUrgent} too. Not part of the API. */
    public void watchUrgentThread(String name, Executor executor, ToLongFunction<Thread> progress) {
        AtomicReference<Thread> thread = new AtomicReference<>();
        watchHeartbeat(name, new Heartbeat(executor, progress, thread));
        watchUrgent("thread " + name, new Heartbeat(executor, progress, thread));
    }

    /**
     * Checks the parts that acknowledgements wait on. Call from one thread. Not part of the API.
     *
     * @return what has made no progress in that many of these checks; empty if all is well
     */
    public Optional<String> checkUrgent(int checks) {
        return check(urgent, checks);
    }

    /** Whether the last {@link #checkUrgent} would have found a part with that limit too. Not part of the API. */
    public boolean hasUrgentStall(int checks) {
        return urgent.stream().anyMatch(each -> each.checks >= checks);
    }

    /** Sets what {@link #probeDisks} calls. Not part of the API. */
    public void probeDisksWith(Part probe) {
        diskProbe = probe;
    }

    /** Starts a write to the disks, or returns true if the last such write has not ended. Never blocks. Not part of the API. */
    public boolean probeDisks() {
        return diskProbe.isWaiting();
    }

    private void watchHeartbeat(String name, Heartbeat heartbeat) {
        // The first heartbeat finds out which thread it is, so it must run before any long task.
        heartbeat.send();
        watch("thread " + name, heartbeat);
    }

    /**
     * Checks until the scheduler is closed.
     *
     * @param scheduler that runs nothing that can block
     * @param onChange is given the new value of {@link #stall}
     */
    public void start(Scheduler scheduler, Duration timeout, Consumer<Optional<String>> onChange) {
        scheduler.schedule(timeout.dividedBy(CHECKS), () -> {
            Optional<String> found = check(watched, CHECKS);
            if (!found.equals(stall)) {
                found.ifPresentOrElse(
                        text -> LOG.warn("this broker is stalled: {}", text),
                        () -> LOG.info("this broker is no longer stalled"));
                stall = found;
                onChange.accept(found);
            }
            start(scheduler, timeout, onChange);
        });
    }

    /** What has made no progress for a whole timeout; empty if all is well. */
    public Optional<String> stall() {
        return stall;
    }

    private static Optional<String> check(List<Watched> parts, int limit) {
        // The threads of a pool share a name.
        Set<String> stalled = new LinkedHashSet<>();
        for (Watched each : parts) {
            each.checks = each.part.isWaiting() ? each.checks + 1 : 0;
            if (each.checks >= limit) {
                stalled.add(each.name);
            }
        }
        return stalled.isEmpty() ? Optional.empty() : Optional.of("no progress in " + String.join(", ", stalled));
    }

    private static final class Heartbeat implements Part {
        private final Executor executor;
        private final ToLongFunction<Thread> progress;
        private final AtomicReference<Thread> thread;
        private volatile boolean queued;
        private long lastProgress;

        Heartbeat(Executor executor, ToLongFunction<Thread> progress, AtomicReference<Thread> thread) {
            this.executor = executor;
            this.progress = progress;
            this.thread = thread;
        }

        @Override
        public boolean isWaiting() {
            Thread known = thread.get();
            long before = lastProgress;
            lastProgress = known == null ? 0 : progress.applyAsLong(known);
            if (queued) {
                return lastProgress == before;
            }
            send();
            return false;
        }

        void send() {
            queued = true;
            try {
                executor.execute(() -> {
                    thread.set(Thread.currentThread());
                    queued = false;
                });
            } catch (RejectedExecutionException e) {
                // It was closed on the way to a stop.
                queued = false;
            }
        }
    }
}
