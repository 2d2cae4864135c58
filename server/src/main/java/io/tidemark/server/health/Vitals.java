package io.tidemark.server.health;

import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.core.io.Files;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Puts the threads and log directories that a broker needs to serve under its {@link StallWatchdog}. Thread-safe. */
public final class Vitals {
    private final StallWatchdog watchdog = new StallWatchdog();
    private final Activity activity = new Activity();

    /** Not started yet. */
    public StallWatchdog watchdog() {
        return watchdog;
    }

    /** The same files, with those log directories watched. */
    public Files watch(Files files, List<Path> logDirectories) {
        Map<Path, Activity.Disk> disks = new LinkedHashMap<>();
        for (Path directory : logDirectories) {
            Activity.Disk disk = activity.new Disk();
            disks.put(directory, disk);
            watchdog.watch("log directory " + directory, disk);
        }
        watchdog.watchUrgent("an append to a log", activity.new Appends());
        return new WatchedFiles(files, activity, disks);
    }

    /**
     * The same loops; those whose name begins with one of the prefixes are watched. They must stay open while the watchdog runs.
     *
     * @param isUrgent whether acknowledgements wait on the watched loop of that name
     */
    public EventLoops watch(EventLoops loops, List<String> prefixes, Predicate<String> isUrgent) {
        return name -> {
            EventLoops.Loop loop = loops.open(name);
            if (prefixes.stream().noneMatch(name::startsWith)) {
                return loop;
            }
            if (isUrgent.test(name)) {
                watchUrgent(name, loop);
            } else {
                watch(name, loop);
            }
            return new CountingLoop(loop);
        };
    }

    /** Watches the thread that runs the executor's tasks. */
    public void watch(String name, Executor executor) {
        watchdog.watchThread(name, executor, activity::completed);
    }

    /** Watches a thread that acknowledgements wait on, by the short limit too. */
    public void watchUrgent(String name, Executor executor) {
        watchdog.watchUrgentThread(name, executor, activity::completed);
    }

    /** The same pool, for work that a watched thread hands over and waits for. */
    public Executor delegated(Executor pool) {
        return task -> pool.execute(() -> {
            activity.worker().worksForOthers();
            task.run();
        });
    }

    /** A heartbeat may wait long behind a backlog; the tasks ahead of it count as progress. */
    private final class CountingLoop implements EventLoops.Loop {
        private final EventLoops.Loop loop;

        CountingLoop(EventLoops.Loop loop) {
            this.loop = loop;
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(() -> {
                task.run();
                activity.worker().end();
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
}
