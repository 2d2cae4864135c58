package io.tidemark.server.share;

import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Guards all that one broker knows of one queue. Only bookkeeping runs under it: reads, calls and responses follow when it is released, on
 * the same thread. So no thread holds two of them, or one while it runs a callback.
 */
final class QueueLock {
    static final long NEVER = Long.MAX_VALUE;

    private final ShareHost host;
    private final Set<Settling> unsettled = new LinkedHashSet<>();
    private List<Runnable> effects = new ArrayList<>();
    private long nowMs;
    private int depth;

    /** Something that works out from its state what to do next. */
    interface Settling {
        void settle();
    }

    QueueLock(ShareHost host) {
        this.host = host;
    }

    /** Runs the step under the lock, and then all that it has caused. The other methods may be called only within a step. */
    void run(Runnable step) {
        runNested(0, step);
    }

    /** As {@link #run}, for a step that may have so many others below it on the stack. */
    void runNested(int stepsBelow, Runnable step) {
        List<Runnable> due;
        synchronized (this) {
            nowMs = host.nowMs();
            depth = stepsBelow;
            step.run();
            while (!unsettled.isEmpty()) {
                Settling next = unsettled.iterator().next();
                unsettled.remove(next);
                next.settle();
            }
            due = effects;
            effects = new ArrayList<>();
        }
        runAll(due.iterator());
    }

    /** One member's callback that throws must not take the reads and saves of the others with it. */
    private static void runAll(Iterator<Runnable> due) {
        try {
            while (due.hasNext()) {
                due.next().run();
            }
        } catch (RuntimeException e) {
            runAll(due);
            throw e;
        }
    }

    int depth() {
        return depth;
    }

    /** When this step began. */
    long nowMs() {
        return nowMs;
    }

    /** Has it settle before the lock is released, in the order of these calls. No object is entered while it is in the middle of a change. */
    void touch(Settling changed) {
        unsettled.add(changed);
    }

    void afterwards(Runnable effect) {
        effects.add(effect);
    }

    Alarm alarmFor(Settling owner) {
        return new Alarm(owner);
    }

    /** A timer that settles its owner. It is only ever set earlier, so a deadline that keeps receding costs nothing. */
    final class Alarm {
        private final Settling owner;
        private long dueMs = NEVER;
        private Cancellable timer = () -> {};

        private Alarm(Settling owner) {
            this.owner = owner;
        }

        void noLaterThan(long timeMs) {
            if (timeMs < dueMs) {
                timer.cancel();
                dueMs = timeMs;
                timer = host.scheduler().schedule(Duration.ofMillis(timeMs - nowMs), () -> run(this::ring));
            }
        }

        void cancel() {
            timer.cancel();
            dueMs = NEVER;
        }

        private void ring() {
            cancel();
            touch(owner);
        }
    }
}
