package io.tidemark.model.internal;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The offsets that a group has at a link's source, for its coordinator here. None is above what its mirror has committed.
 *
 * @param deleted the partitions of which it no longer has an offset there
 * @param isQueue whether the offsets are the first unfinished ones of a share group; it means nothing without offsets
 */
public record GroupCopy(
        String link,
        String group,
        SortedMap<TopicPartition, Position> offsets,
        SortedSet<TopicPartition> deleted,
        Intent intent,
        boolean isQueue) {
    /** The offset of a partition that a queue has at the source, which does not say where it stands. An earlier copy stays; else it is 0. */
    public static final long UNKNOWN_START = -1;

    /** Of a consumer group. */
    public GroupCopy(
            String link,
            String group,
            SortedMap<TopicPartition, Position> offsets,
            SortedSet<TopicPartition> deleted,
            Intent intent) {
        this(link, group, offsets, deleted, intent, false);
    }

    /** @param topicId of the topic here */
    public record Position(TopicId topicId, long offset, int leaderEpoch, String metadata) {}

    /** What follows the copy. */
    public enum Intent {
        /** Further copies. */
        FOLLOW,
        /** The group moves, unless it has members here. */
        MOVE,
        /** The group moves. If it has members here, it keeps the offsets that it has. */
        FORCE
    }

    /** What the coordinator made of a copy. */
    public sealed interface Result {}

    /**
     * The offsets are stored.
     *
     * @param own how many were left out, because the group has committed others here
     * @param withoutMetadata how many are stored without their metadata, which is too large
     */
    public record Stored(int own, int withoutMetadata) implements Result {}

    /** The group had moved before, so nothing is stored. */
    public record HasMoved() implements Result {}

    /** The group has members here, so nothing is stored. */
    public record HasMembers() implements Result {}

    /** Some or none of the offsets are stored, and the group has not moved. */
    public record Failed(String reason) implements Result {}

    /**
     * A group whose members cannot join until it has moved.
     *
     * @param hasCopies whether it has offsets that the link has copied
     * @param onlyCommits whether no member waits, but commits without membership are refused
     */
    public record Waiting(String link, String group, boolean hasCopies, boolean onlyCommits) {
        /** Of a join. */
        public Waiting(String link, String group, boolean hasCopies) {
            this(link, group, hasCopies, false);
        }
    }
}
