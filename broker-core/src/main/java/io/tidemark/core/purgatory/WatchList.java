package io.tidemark.core.purgatory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operations that watch one key, in a doubly linked list so that a completed one is removed in O(1). Guarded by its
 * monitor, under which the only callback is {@link DelayedOperation#isSatisfied()}.
 *
 * <p>A list that becomes empty is permanently dead: its owner drops it, and a thread that still holds it must get a new
 * one.
 */
final class WatchList {
    /** The result of an attempt to watch. */
    enum Outcome {
        /** The operation is in the list. */
        ADDED,
        /** It is satisfied, and was not added. */
        SATISFIED,
        /** Another thread completed it meanwhile. */
        COMPLETED,
        /** The list is dead. */
        DEAD
    }

    private @Nullable Watch first;
    private @Nullable Watch last;
    private int size;
    private boolean dead;

    /** One operation's entry in one list. */
    static final class Watch {
        final DelayedOperation operation;
        private final Runnable onListEmpty;

        /** Set when the entry is added. The thread that completes the operation reads it without a lock. */
        private volatile @Nullable WatchList list;

        private boolean linked;
        private @Nullable Watch previous;
        private @Nullable Watch following;

        /**
         * @param onListEmpty called without a lock when removing this entry empties its list
         */
        Watch(DelayedOperation operation, Runnable onListEmpty) {
            this.operation = operation;
            this.onListEmpty = onListEmpty;
        }

        /**
         * Leaves the list. Idempotent.
         *
         * @return whether it was in one
         */
        boolean leave() {
            WatchList current = list;
            if (current == null) {
                return false;
            }
            boolean emptied;
            synchronized (current) {
                if (!linked) {
                    return false;
                }
                current.unlink(this);
                emptied = current.dead;
            }
            if (emptied) {
                onListEmpty.run();
            }
            return true;
        }
    }

    /** @param tests whether to test the operation first; atomically, so that no signal is missed in between */
    synchronized Outcome add(Watch watch, boolean tests) {
        if (dead) {
            return Outcome.DEAD;
        }
        if (watch.operation.isCompleted()) {
            return dieIfEmpty(Outcome.COMPLETED);
        }
        if (tests && watch.operation.isSatisfiedOrBroken()) {
            return dieIfEmpty(Outcome.SATISFIED);
        }
        watch.previous = last;
        if (last == null) {
            first = watch;
        } else {
            last.following = watch;
        }
        last = watch;
        watch.linked = true;
        watch.list = this;
        size++;
        return Outcome.ADDED;
    }

    private Outcome dieIfEmpty(Outcome outcome) {
        dead = size == 0;
        return outcome;
    }

    /** The operations that match {@code test}, in the order in which they were added. */
    synchronized List<DelayedOperation> select(Predicate<DelayedOperation> test) {
        List<DelayedOperation> selected = new ArrayList<>(1);
        for (Watch watch = first; watch != null; watch = watch.following) {
            if (test.test(watch.operation)) {
                selected.add(watch.operation);
            }
        }
        return selected;
    }

    synchronized boolean isDead() {
        return dead;
    }

    private void unlink(Watch watch) {
        if (watch.previous == null) {
            first = watch.following;
        } else {
            watch.previous.following = watch.following;
        }
        if (watch.following == null) {
            last = watch.previous;
        } else {
            watch.following.previous = watch.previous;
        }
        watch.previous = null;
        watch.following = null;
        watch.linked = false;
        size--;
        dead = size == 0;
    }
}
