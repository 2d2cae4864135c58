package io.tidemark.groups.assign;

import io.tidemark.model.TopicId;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Distributes partitions over the members of a group. Pure: the same input gives the same result. */
public interface Assignor {
    /**
     * One member of the group.
     *
     * @param instanceId of a static member
     * @param topics that it subscribes to
     * @param previous its last target assignment; may name topics and partitions that are gone
     */
    record Member(
            @Nullable String instanceId, SortedSet<TopicId> topics, SortedMap<TopicId, SortedSet<Integer>> previous) {}

    /** As clients name it in {@code group.remote.assignor}. */
    String name();

    /**
     * Gives each partition of a subscribed topic to exactly one of its subscribers.
     *
     * @param members by member id
     * @param partitionCounts of the topics that exist
     * @return an entry for every member, without empty sets of partitions
     */
    SortedMap<String, SortedMap<TopicId, SortedSet<Integer>>> assign(
            SortedMap<String, Member> members, SortedMap<TopicId, Integer> partitionCounts);
}
