package io.tidemark.core.purgatory;

import io.tidemark.core.metrics.PurgatoryMetrics;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.core.runtime.internal.Stripes;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Holds delayed operations until their condition is met, such as an offset being reached, or they time out.
 *
 * <p>No wake-up is lost (I19). A waiter tests its condition and joins its last watch list in one step, under that list's
 * lock, when it is in all the others. A signaller first writes the volatile value that the condition reads, and then calls {@link #signal}, which
 * takes that lock. Whichever comes second sees the other. Each operation completes exactly once, with
 * {@link DelayedOperation#onComplete} called outside all locks, and is removed from every list and the timer at once. A
 * key that nobody watches uses no memory.
 *
 * <p>Thread-safe; never blocks. An exception from a callback goes to the {@link TaskFailureHandler} and stops neither
 * the signaller nor the other waiters.
 *
 * @param <K> the key that operations watch, such as a partition or a fetch session; needs equals and hashCode
 * @param <O> the type of the operations
 */
public final class Purgatory<K, O extends DelayedOperation> {
    private final String name;
    private final TaskFailureHandler failures;
    private final PurgatoryMetrics metrics;
    private final ExpiryTimer[] timers;
    private final ConcurrentHashMap<K, WatchList> lists = new ConcurrentHashMap<>();
    private final LongAdder watched = new LongAdder();

    /**
     * @param name identifies this purgatory in reported failures
     */
    public Purgatory(
            String name, Clock clock, Scheduler scheduler, TaskFailureHandler failures, PurgatoryMetrics metrics) {
        this(name, clock, scheduler, failures, metrics, 1);
    }

    /** @param stripes how many timers, each with its own lock, the submitting threads are spread over */
    public Purgatory(
            String name,
            Clock clock,
            Scheduler scheduler,
            TaskFailureHandler failures,
            PurgatoryMetrics metrics,
            int stripes) {
        this.name = name;
        this.failures = failures;
        this.metrics = metrics;
        this.timers = new ExpiryTimer[stripes];
        Arrays.setAll(
                timers,
                stripe -> new ExpiryTimer(clock, scheduler, operation -> complete(operation, Completion.EXPIRED)));
        metrics.watch(this::watched, this::delayed);
    }

    /**
     * Completes the operation at once if it is satisfied. Otherwise it waits on each distinct key, at most for its
     * timeout. Without keys it waits only for its timeout or its cancellation.
     *
     * @return whether it was completed before this returned, by this thread or another
     */
    public boolean checkAndMaybeWatch(O operation, Collection<? extends K> keys) {
        Invariant.check(operation.watches().isEmpty(), "an operation can be submitted only once");
        List<K> distinct = List.copyOf(keys.size() > 1 ? new LinkedHashSet<K>(keys) : keys);
        List<WatchList.Watch> watches = new ArrayList<>(distinct.size());
        for (int i = 0; i < distinct.size(); i++) {
            K key = distinct.get(i);
            watches.add(new WatchList.Watch(operation, () -> drop(key)));
        }
        operation.watches(watches);
        if (!operation.isSatisfiedOrBroken() && watchAll(distinct, watches)) {
            ExpiryTimer timer = timers[Stripes.ofThisThread(timers.length)];
            operation.timer = timer;
            timer.add(operation);
            // A thread that completed it meanwhile may have missed the watches or the timer entry added afterwards.
            if (operation.isCompleted()) {
                release(operation);
            }
        } else {
            complete(operation, Completion.SATISFIED);
            release(operation);
        }
        return operation.isCompleted();
    }

    /**
     * Adds all watches; returns false if the operation is found satisfied meanwhile. Tests only at the last key, because a test may read
     * the state of every key.
     */
    private boolean watchAll(List<K> keys, List<WatchList.Watch> watches) {
        for (int i = 0; i < keys.size(); i++) {
            WatchList.Outcome outcome = watch(keys.get(i), watches.get(i), i == keys.size() - 1);
            if (outcome == WatchList.Outcome.SATISFIED) {
                return false;
            }
            if (outcome == WatchList.Outcome.COMPLETED) {
                break;
            }
        }
        return true;
    }

    private WatchList.Outcome watch(K key, WatchList.Watch watch, boolean tests) {
        while (true) {
            WatchList list = lists.computeIfAbsent(key, missing -> new WatchList());
            WatchList.Outcome outcome = list.add(watch, tests);
            if (outcome == WatchList.Outcome.ADDED) {
                watched.increment();
                return outcome;
            }
            if (list.isDead()) {
                lists.remove(key, list);
            }
            if (outcome != WatchList.Outcome.DEAD) {
                return outcome;
            }
        }
    }

    /**
     * Completes the operations under {@code key} that are now satisfied. The caller must already have written the value
     * that they test, and must hold no lock that {@link DelayedOperation#onComplete} might need.
     *
     * @return how many this call completed
     */
    public int signal(K key) {
        return completeSelected(key, DelayedOperation::isSatisfiedOrBroken, Completion.SATISFIED);
    }

    /**
     * Fails all operations under {@code key}, as when leadership is lost, the partition stops or the log fails. The
     * caller must ensure that later operations are refused, or that {@link DelayedOperation#isSatisfied()} is true for
     * them.
     *
     * @return how many this call completed
     */
    public int completeAll(K key, ErrorCode error) {
        return completeSelected(key, operation -> true, Completion.failed(error));
    }

    /**
     * Cancels an operation whose caller has gone away.
     *
     * @return whether this call completed it
     */
    public boolean cancel(O operation) {
        return complete(operation, Completion.CANCELLED);
    }

    /** The number of entries in all watch lists. */
    public int watched() {
        return watched.intValue();
    }

    /** The number of waiting operations. */
    public int delayed() {
        return Arrays.stream(timers).mapToInt(ExpiryTimer::size).sum();
    }

    /** The number of watched keys. */
    public int watchedKeys() {
        return lists.size();
    }

    private int completeSelected(K key, Predicate<DelayedOperation> test, Completion completion) {
        WatchList list = lists.get(key);
        if (list == null) {
            return 0;
        }
        int count = 0;
        for (DelayedOperation operation : list.select(test)) {
            count += complete(operation, completion) ? 1 : 0;
        }
        return count;
    }

    private boolean complete(DelayedOperation operation, Completion completion) {
        if (!operation.claimCompletion()) {
            return false;
        }
        release(operation);
        Throwable broken = operation.testFailure();
        Completion actual = broken == null ? completion : Completion.failed(ErrorCode.UNKNOWN_SERVER_ERROR);
        count(actual.ending());
        try {
            operation.onComplete(actual);
        } catch (RuntimeException | Error failure) {
            failures.onTaskFailure(name, failure);
        }
        if (broken != null) {
            failures.onTaskFailure(name, broken);
        }
        return true;
    }

    private void count(Completion.Ending ending) {
        switch (ending) {
            case SATISFIED -> metrics.satisfied();
            case EXPIRED -> metrics.expired();
            case CANCELLED -> metrics.cancelled();
            case FAILED -> metrics.failed();
        }
    }

    private void release(DelayedOperation operation) {
        ExpiryTimer timer = operation.timer;
        if (timer != null) {
            timer.remove(operation);
        }
        for (WatchList.Watch watch : operation.watches()) {
            if (watch.leave()) {
                watched.decrement();
            }
        }
    }

    private void drop(K key) {
        lists.computeIfPresent(key, (same, list) -> list.isDead() ? null : list);
    }
}
