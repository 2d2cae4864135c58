package io.tidemark.client.consumer;

import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer's application and its loop share: positions, fetched records and the last failure. The methods of {@link Fetcher.Sink}
 * take the lock; all others must be called inside {@link #read} or {@link #update}.
 */
final class ReadState implements Fetcher.Sink {
    private final ConsumerConfig config;
    private final ClusterClient cluster;
    private final Runnable pump;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final FetchBuffer buffer = new FetchBuffer();
    /** Ids of the topics of which all partitions are read, by name; empty while not known. */
    private final SortedMap<String, String> followed = new TreeMap<>();
    /** The last deletion that a poll has thrown, by topic. */
    private final SortedMap<String, TopicDeletedException> reported = new TreeMap<>();
    /** The partitions whose truncation a poll has thrown, until their next seek. */
    private final SortedSet<TopicPartition> truncated = new TreeSet<>();
    /** Of assigned partitions, as of their last fetch. */
    private final SortedMap<TopicPartition, Long> highWatermarks = new TreeMap<>();

    private @Nullable RuntimeException failure;
    private boolean isFailureNew;
    private boolean ignoresDeletions;
    private boolean closed;

    /** @param pump makes the fetcher look at the positions again; called on any thread */
    ReadState(ConsumerConfig config, ClusterClient cluster, Runnable pump) {
        this.config = config;
        this.cluster = cluster;
        this.pump = pump;
    }

    /** Runs the action under the lock. */
    <T> T read(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Runs the action under the lock, and wakes a poll that waits. */
    void update(Runnable action) {
        lock.lock();
        try {
            action.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Makes the fetcher look at the positions again. On any thread. */
    void fetchSoon() {
        pump.run();
    }

    FetchBuffer buffer() {
        return buffer;
    }

    /** Drops all positions. In a group a deleted topic is no failure: the coordinator revokes its partitions. */
    void clear(boolean forGroup) {
        followed.clear();
        reported.clear();
        retain(partition -> false);
        ignoresDeletions = forGroup;
    }

    /**
     * Unassigns all other partitions, and clears the failure. That of a remaining partition recurs with its next fetch.
     */
    void retain(Predicate<TopicPartition> kept) {
        buffer.retain(kept);
        highWatermarks.keySet().removeIf(kept.negate());
        truncated.removeIf(kept.negate());
        failure = null;
        // The dropped records may have been why a leader was skipped.
        fetchSoon();
    }

    void assign(SortedMap<TopicPartition, Long> offsets) {
        followed.clear();
        retain(partition -> offsets.containsKey(partition));
        offsets.forEach(this::seek);
    }

    void assign(String topic, String topicId, SortedMap<Integer, Long> offsets, boolean follows) {
        retain(partition -> !partition.topic().equals(topic));
        offsets.forEach((number, offset) -> buffer.seek(new TopicPartition(topic, number), offset, topicId));
        if (follows) {
            followed.put(topic, topicId);
        } else {
            followed.remove(topic);
        }
    }

    /** Adds the partitions of followed topics that have no position yet. */
    void addPartitions(Metadata metadata) {
        followed.replaceAll((topic, topicId) -> topicId.isEmpty() ? metadata.topicId(topic) : topicId);
        followed.forEach((topic, topicId) -> {
            Metadata.Topic known = metadata.topics().get(topic);
            if (known != null && known.topicId().equals(topicId)) {
                known.partitions()
                        .keySet()
                        .forEach(number -> buffer.addFromStart(new TopicPartition(topic, number), topicId));
            }
        });
    }

    /** The topics of which all partitions are read. */
    List<String> followedTopics() {
        return List.copyOf(followed.keySet());
    }

    /**
     * The offset applies to a re-created topic only if a poll has already thrown the deletion. Likewise, a seek to the present position
     * passes over a truncation only if a poll has thrown it.
     */
    void seek(TopicPartition partition, long offset) {
        boolean wasTruncated = truncated.remove(partition);
        TopicDeletedException deletion = reported.get(partition.topic());
        if (deletion != null && deletion.topicId().equals(buffer.topicId(partition))) {
            buffer.seek(partition, offset, deletion.newTopicId());
            followed.replace(partition.topic(), deletion.topicId(), deletion.newTopicId());
        } else if (wasTruncated) {
            buffer.seek(partition, offset);
        } else {
            buffer.seekKeepingEpoch(partition, offset);
        }
        failure = null;
    }

    /** Whether {@link #take} has records or a failure. */
    boolean isReady() {
        return !buffer.isEmpty() || failure != null;
    }

    /** Waits until the condition holds, the time is over or this is closed. Returns false, with the flag set, if interrupted. */
    boolean await(BooleanSupplier condition, long timeoutNs) {
        try {
            long leftNs = timeoutNs;
            while (!condition.getAsBoolean() && !closed && leftNs > 0) {
                leftNs = changed.awaitNanos(leftNs);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    List<ConsumerRecord> take(int maxRecords) {
        RuntimeException broken = failure;
        // Throw a new failure even if records are buffered: busy partitions would otherwise hide a stuck one
        // indefinitely.
        if (broken != null && (isFailureNew || buffer.isEmpty())) {
            isFailureNew = false;
            if (broken instanceof TopicDeletedException deletion) {
                reported.put(deletion.topic(), deletion);
            } else if (broken instanceof LogTruncatedException truncation) {
                truncated.add(truncation.partition());
            }
            throw broken;
        }
        long heldBytes = buffer.heldBytes();
        try {
            return buffer.poll(maxRecords);
        } finally {
            // The fetcher looks at every partition, so wake it only if it may have skipped a leader that now has room.
            if (heldBytes > config.partitionMaxBytes() && buffer.heldBytes() < heldBytes) {
                fetchSoon();
            }
        }
    }

    long lag() {
        return highWatermarks.entrySet().stream()
                .mapToLong(each -> Math.max(0, each.getValue() - buffer.position(each.getKey())))
                .sum();
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns false if it was closed already. */
    boolean close() {
        boolean wasOpen = !closed;
        closed = true;
        changed.signalAll();
        return wasOpen;
    }

    @Override
    public SortedMap<TopicPartition, FetchBuffer.Position> wanted() {
        return read(() -> {
            buffer.bind(cluster.metadata()::topicId);
            return buffer.wanted();
        });
    }

    @Override
    public Fetcher.Limits limits(int leaders, long underWayBytes) {
        return new Fetcher.Limits(config.fetchMaxBytes(), config.partitionMaxBytes());
    }

    @Override
    public void fetched(TopicPartition partition, long version, FetchBuffer.Fetched fetched) {
        update(() -> {
            if (buffer.isCurrent(partition, version)) {
                highWatermarks.put(partition, fetched.highWatermark());
            }
            buffer.fetched(partition, version, fetched);
        });
    }

    /**
     * Like a failure, a reset is ignored while earlier records are buffered. It recurs with the partition's next fetch.
     */
    @Override
    public void reset(TopicPartition partition, long version, long offset) {
        update(() -> {
            if (buffer.isReached(partition, version)) {
                buffer.reset(partition, offset);
            }
        });
        fetchSoon();
    }

    @Override
    public void failed(TopicPartition partition, long version, RuntimeException why) {
        update(() -> {
            if (buffer.isReached(partition, version) && !(ignoresDeletions && why instanceof TopicDeletedException)) {
                isFailureNew |= failure == null;
                failure = why;
            }
        });
    }
}
