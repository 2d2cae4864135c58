package io.tidemark.replication.fetch.internal;

import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchSessions;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * Which consumers' sessions watch which partition. Unlike a watch in a purgatory, one of these lasts from fetch to fetch, so an idle
 * partition costs a fetch nothing. Thread-safe.
 */
public final class PartitionWatches {
    private final Function<TopicPartition, Optional<Partition>> replicas;
    private final Purgatory<Object, DelayedOperation> waiting;
    private final Clock clock;
    private final FetchSessions followers;

    /** A list is replaced, never changed, so that {@link #changed} needs no lock for it. */
    private final ConcurrentMap<TopicPartition, List<Runnable>> watchers = new ConcurrentHashMap<>();

    /** @param waiting where the fetches wait, each under its session as the only key */
    public PartitionWatches(
            Function<TopicPartition, Optional<Partition>> replicas,
            Purgatory<Object, DelayedOperation> waiting,
            Clock clock,
            FetchSessions followers) {
        this.followers = followers;
        this.replicas = replicas;
        this.waiting = waiting;
        this.clock = clock;
    }

    /** For one session, which must close it. */
    public <T> WatchedPartitions<T> open() {
        return new WatchedPartitions<>(this, replicas, waiting, clock);
    }

    /** Runs the listener after each {@link #changed} of the partition, on that thread. It may still run just after the cancellation. */
    public Cancellable watch(TopicPartition partition, Runnable listener) {
        add(partition, listener);
        return () -> remove(partition, listener);
    }

    /** A consumer may get another result from the partition now. The caller has published the change, and holds no lock. */
    public void changed(TopicPartition partition) {
        List<Runnable> found = watchers.get(partition);
        if (found != null) {
            found.forEach(Runnable::run);
        }
    }

    /** How many partitions are watched by any session. */
    public int size() {
        return watchers.size();
    }

    boolean redirects(Partition replica, ConsumerFetch.Entry entry) {
        return followers.preferredReplica(replica, entry) >= 0;
    }

    void add(TopicPartition partition, Runnable watcher) {
        watchers.compute(partition, (same, before) -> {
            List<Runnable> after = before == null ? new ArrayList<>(1) : new ArrayList<>(before);
            after.add(watcher);
            return List.copyOf(after);
        });
    }

    void remove(TopicPartition partition, Runnable watcher) {
        watchers.computeIfPresent(partition, (same, before) -> {
            List<Runnable> after = new ArrayList<>(before);
            after.remove(watcher);
            return after.isEmpty() ? null : List.copyOf(after);
        });
    }
}
