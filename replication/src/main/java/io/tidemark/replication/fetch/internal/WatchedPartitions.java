package io.tidemark.replication.fetch.internal;

import io.tidemark.core.purgatory.Completion;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of one consumer's session, and which of them are marked: may have news since they were last read. A fetch waits here,
 * takes the marks and reads those partitions, so it costs in proportion to them.
 *
 * <p>Thread-safe. No change is lost (I19): it is published before it sets the mark, and a mark is taken before the read.
 *
 * @param <T> the session's handle of a partition; needs equals and hashCode
 */
public final class WatchedPartitions<T> {
    private final PartitionWatches all;
    private final Function<TopicPartition, Optional<Partition>> replicas;
    private final Purgatory<Object, DelayedOperation> waiting;
    private final Clock clock;

    // Guarded by this.
    private final Map<T, Watch> watches = new LinkedHashMap<>();
    private Set<Watch> marked = new LinkedHashSet<>();
    private @Nullable Wait wait;
    private boolean closed;

    WatchedPartitions(
            PartitionWatches all,
            Function<TopicPartition, Optional<Partition>> replicas,
            Purgatory<Object, DelayedOperation> waiting,
            Clock clock) {
        this.all = all;
        this.replicas = replicas;
        this.waiting = waiting;
        this.clock = clock;
    }

    /** Watches the entry's partition, or replaces the handle's entry, which must be of the same partition. Either way it is marked. */
    public synchronized void put(T handle, ConsumerFetch.Entry entry) {
        if (closed) {
            return;
        }
        Watch watch = watches.get(handle);
        if (watch == null) {
            watch = new Watch(handle, entry);
            watches.put(handle, watch);
            all.add(entry.partition(), watch);
        } else if (!watch.backlog.entry().equals(entry)) {
            watch.backlog = new Backlog(entry);
        }
        marked.add(watch);
    }

    /** Does nothing if the handle is not watched. */
    public synchronized void remove(T handle) {
        Watch watch = watches.remove(handle);
        if (watch != null) {
            marked.remove(watch);
            watch.end();
        }
    }

    /** For a partition that a read has not finished. Does nothing if the handle is not watched. */
    public synchronized void mark(T handle) {
        Watch watch = watches.get(handle);
        if (watch != null) {
            marked.add(watch);
        }
    }

    /** The marked partitions, which are then unmarked. */
    public synchronized List<T> takeMarked() {
        List<T> taken = new ArrayList<>(marked.size());
        marked.forEach(watch -> taken.add(watch.handle));
        // Clearing would cost in proportion to the most marks that the set ever had.
        marked = new LinkedHashSet<>();
        return taken;
    }

    /**
     * Waits until {@code minBytes} are readable or a partition has an error, a divergence or a preferred replica, and not at all if nothing is watched. One
     * wait at a time.
     *
     * @param done given the milliseconds that are left of {@code maxWaitMs}, on any thread, with no lock held; {@link #close} cancels it
     */
    public void await(Isolation isolation, int minBytes, int maxWaitMs, IntConsumer done) {
        Wait started = new Wait(isolation, minBytes, maxWaitMs, done);
        List<Watch> toCount;
        synchronized (this) {
            if (closed) {
                return;
            }
            started.satisfied = watches.isEmpty() || minBytes <= 0 || maxWaitMs <= 0;
            wait = started;
            toCount = List.copyOf(marked);
        }
        for (int i = 0; i < toCount.size() && !started.satisfied; i++) {
            started.count(toCount.get(i));
        }
        if (started.satisfied) {
            started.onComplete(Completion.SATISFIED);
        } else {
            waiting.checkAndMaybeWatch(started, List.of(this));
        }
    }

    /** Ends all watches and the wait. Idempotent. */
    public void close() {
        Wait cancelled;
        synchronized (this) {
            closed = true;
            watches.values().forEach(Watch::end);
            watches.clear();
            marked.clear();
            cancelled = wait;
        }
        if (cancelled != null) {
            waiting.cancel(cancelled);
        }
    }

    private final class Watch implements Runnable {
        private final T handle;
        private volatile Backlog backlog;

        /** Guarded by the session. A signal may still reach a watch that has just ended. */
        private boolean ended;

        Watch(T handle, ConsumerFetch.Entry entry) {
            this.handle = handle;
            this.backlog = new Backlog(entry);
        }

        void end() {
            ended = true;
            all.remove(backlog.entry().partition(), this);
        }

        /** The partition has changed. */
        @Override
        public void run() {
            Wait current;
            synchronized (WatchedPartitions.this) {
                if (ended) {
                    return;
                }
                marked.add(this);
                current = wait;
            }
            if (current != null && !current.satisfied) {
                current.count(this);
                if (current.satisfied) {
                    waiting.signal(WatchedPartitions.this);
                }
            }
        }
    }

    /** Keeps a running sum, so that a change costs the same however many partitions have records. */
    private final class Wait extends DelayedOperation {
        private final Isolation isolation;
        private final int minBytes;
        private final long deadlineNs;
        private final IntConsumer done;
        private volatile boolean satisfied;

        // Guarded by the session.
        private final Map<Watch, Long> counted = new HashMap<>();
        private long totalBytes;

        Wait(Isolation isolation, int minBytes, int maxWaitMs, IntConsumer done) {
            super(Duration.ofMillis(maxWaitMs));
            this.isolation = isolation;
            this.minBytes = minBytes;
            this.deadlineNs = clock.monotonicNs() + TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
            this.done = done;
        }

        void count(Watch watch) {
            Backlog backlog = watch.backlog;
            Optional<Partition> replica = replicas.apply(backlog.entry().partition());
            long bytes = replica.isEmpty() || all.redirects(replica.get(), backlog.entry())
                    ? Backlog.URGENT
                    : backlog.bytes(replica.get(), isolation);
            if (bytes >= minBytes) {
                satisfied = true;
            } else if (bytes > 0) {
                add(watch, bytes);
            }
        }

        /** Two threads may count one partition at once; the greater amount is the later one. */
        private void add(Watch watch, long bytes) {
            synchronized (WatchedPartitions.this) {
                long before = counted.getOrDefault(watch, 0L);
                if (bytes > before) {
                    counted.put(watch, bytes);
                    totalBytes += bytes - before;
                }
                if (totalBytes >= minBytes) {
                    satisfied = true;
                }
            }
        }

        @Override
        protected boolean isSatisfied() {
            return satisfied;
        }

        @Override
        protected void onComplete(Completion completion) {
            boolean isWanted;
            synchronized (WatchedPartitions.this) {
                wait = null;
                isWanted = !closed;
            }
            if (isWanted) {
                done.accept((int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNs - clock.monotonicNs())));
            }
        }
    }
}
