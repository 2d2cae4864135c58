package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The topics of the cluster. All shards can share one instance.
 *
 * @param isGone whether a topic that is not among them was deleted; after a restore of ZooKeeper it may be only missing, and return.
 *     Thread-safe
 * @param format the cluster's {@link StorageFormat}, as far as this broker knows; it only rises
 */
public record Topics(SortedMap<String, Topic> byName, Predicate<TopicId> isGone, Links links, int format) {
    /** Of a cluster that has the latest format. */
    public Topics(SortedMap<String, Topic> byName, Predicate<TopicId> isGone, Links links) {
        this(byName, isGone, links, StorageFormat.LATEST);
    }

    /** Of a cluster without links. */
    public Topics(SortedMap<String, Topic> byName, Predicate<TopicId> isGone) {
        this(byName, isGone, Links.NONE);
    }

    /** Of a cluster that misses none. */
    public Topics(SortedMap<String, Topic> byName) {
        this(byName, id -> true);
    }

    /**
     * What groups need to know of a topic.
     *
     * @param mirror null unless it is a mirror, or was promoted
     */
    public record Topic(
            TopicId id, int partitionCount, @Nullable Mirror mirror) {
        public Topic(TopicId id, int partitionCount) {
            this(id, partitionCount, null);
        }
    }

    /**
     * Of a topic whose offsets a link copies.
     *
     * @param resets where its partitions are being truncated, by number
     */
    public record Mirror(String link, boolean isPromoted, SortedMap<Integer, Long> resets) {
        Offset bounded(TopicPartition partition, Offset offset) {
            long end = resets.getOrDefault(partition.partition(), Long.MAX_VALUE);
            return offset.offset() <= end
                    ? offset
                    : new Offset(end, -1, offset.metadata(), offset.commitTimeMs(), offset.topicId(), offset.link());
        }
    }

    public Topics withFormat(int next) {
        return next == format ? this : new Topics(byName, isGone, links, next);
    }

    /** Null unless the topic has this link. */
    @Nullable
    Mirror mirror(String name, String link) {
        Topic topic = byName.get(name);
        Mirror mirror = topic == null ? null : topic.mirror();
        return mirror != null && mirror.link().equals(link) ? mirror : null;
    }

    /** Where a reset of its mirror truncates the partition; the largest long if none does. */
    long resetOf(String name, PartitionId partition) {
        Topic topic = byName.get(name);
        Mirror mirror = topic != null && topic.id().equals(partition.topic()) ? topic.mirror() : null;
        return mirror == null ? Long.MAX_VALUE : mirror.resets().getOrDefault(partition.partition(), Long.MAX_VALUE);
    }

    /** Whether the offset was committed for the topic that has this name now. */
    boolean isCurrent(String name, Offset offset) {
        Topic topic = byName.get(name);
        return topic != null && topic.id().equals(offset.topicId());
    }

    /** Whether the offset was committed for a topic that is absent now, and may return. */
    boolean isMissing(String name, Offset offset) {
        return !isCurrent(name, offset) && !isGone.test(offset.topicId());
    }

    boolean contains(TopicPartition partition) {
        Topic topic = byName.get(partition.topic());
        return topic != null && partition.partition() < topic.partitionCount();
    }

    /** Of those of the topics that exist. */
    SortedMap<TopicId, Integer> partitionCounts(Collection<String> names) {
        SortedMap<TopicId, Integer> counts = new TreeMap<>();
        for (String name : names) {
            Topic topic = byName.get(name);
            if (topic != null) {
                counts.put(topic.id(), topic.partitionCount());
            }
        }
        return counts;
    }
}
