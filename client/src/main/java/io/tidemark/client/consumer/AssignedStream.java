package io.tidemark.client.consumer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.TopicLookup;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.Cancellable;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * Like a {@link RecordStream}, for the partitions of a group member. They may belong to several topics, and are added
 * and removed while the stream runs. If an offset is out of range, it continues at the oldest record. It fails if one
 * of its topics is deleted.
 */
public final class AssignedStream extends DemandStream {
    private final List<String> names;
    private final SortedMap<String, Topic> found = new TreeMap<>();
    private Cancellable refreshes = () -> {};

    /** A topic as it was when the stream started. */
    private record Topic(String id, int partitions, long foundNs) {}

    /** With READ_UNCOMMITTED. */
    public AssignedStream(
            Set<String> topics,
            ClusterClient cluster,
            ToLongFunction<LogRecord> weigher,
            RecordStream.Listener listener) {
        this(topics, Isolation.READ_UNCOMMITTED, cluster, weigher, listener);
    }

    /** @param topics at least one */
    public AssignedStream(
            Set<String> topics,
            Isolation isolation,
            ClusterClient cluster,
            ToLongFunction<LogRecord> weigher,
            RecordStream.Listener listener) {
        super(cluster, weigher, listener, ConsumerConfig.OnOutOfRange.EARLIEST, isolation);
        this.names = List.copyOf(topics);
    }

    /** Runs {@code onFound} when all topics are found; partitions may be added from then on. To be called once. */
    public void start(Runnable onFound) {
        fetcher.start();
        names.forEach(name -> topics.findCurrent(name, result -> {
            if (result instanceof TopicLookup.Found.Missing missing) {
                fail(null, new TidemarkException(missing.error(), missing.message()));
            } else if (!closed && result instanceof TopicLookup.Found.Known known) {
                long nowNs = cluster.clock().monotonicNs();
                found.put(name, new Topic(cluster.metadata().topicId(name), known.partitions(), nowNs));
                if (found.size() == names.size()) {
                    topics.close();
                    refreshes = cluster.watch(this::failIfDeleted);
                    onFound.run();
                }
            }
        }));
    }

    /** The id that the topic had at the start. */
    public String topicId(String topic) {
        return topic(topic).id();
    }

    /**
     * Looks up a start offset. A partition added after the stream started begins at its oldest record, so that no
     * record is skipped.
     */
    public void locate(TopicPartition partition, StartAt start, LongConsumer offset) {
        Topic topic = topic(partition.topic());
        findOffset(
                partition,
                topic.id(),
                partition.partition() < topic.partitions() ? start : StartAt.Edge.EARLIEST,
                offset);
    }

    /** Reads these partitions too, from these offsets. */
    public void add(SortedMap<TopicPartition, Long> starts) {
        starts.forEach((partition, offset) -> buffer.seek(partition, offset, topicId(partition.topic())));
        fetcher.pump();
    }

    /** Delivers nothing more of these partitions. */
    public void remove(Collection<TopicPartition> partitions) {
        Set<TopicPartition> removed = Set.copyOf(partitions);
        buffer.retain(partition -> !removed.contains(partition));
        deliver();
        fetcher.pump();
    }

    /** Idempotent. */
    @Override
    public void close() {
        super.close();
        refreshes.cancel();
        names.forEach(cluster::forgetUnlessKnown);
    }

    private Topic topic(String name) {
        return Objects.requireNonNull(found.get(name), name);
    }

    private void failIfDeleted() {
        found.forEach((name, topic) -> {
            if (closed) {
                return;
            }
            // Another stream over the same cluster may have dropped the name while it was missing.
            cluster.trackUntilMissing(name);
            if (cluster.isDeleted(name, topic.id(), topic.foundNs())) {
                fail(
                        null,
                        new TopicDeletedException(
                                name, topic.id(), cluster.metadata().topicId(name)));
            } else if (cluster.isDisputed(name, topic.id())) {
                cluster.refresh();
            }
        });
    }
}
