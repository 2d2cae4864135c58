package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerHead;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.GroupCopy;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The result of a request. Any request can get {@link Failed}. */
public sealed interface Response
        permits Response.Failed,
                Response.Done,
                Response.Located,
                Response.MemberIdRequired,
                Response.Joined,
                Response.Synced,
                Response.Left,
                Response.Assigned,
                Response.PartitionResults,
                Response.Fetched,
                Response.ClassicDescription,
                Response.ConsumerDescription,
                Response.Listed,
                Response.Deleted,
                Response.Copied,
                Response.Forgotten,
                ShareResponse {
    /** The whole request was refused. The message contains no text of the client. */
    record Failed(GroupError error, String message) implements Response {}

    /** Success, with nothing to report. */
    record Done() implements Response {}

    /** The broker that coordinates a group, as far as this broker knows. */
    record Located(int brokerId) implements Response {}

    /** The error MEMBER_ID_REQUIRED: the client must join again with this id. */
    record MemberIdRequired(String memberId) implements Response {}

    /** A member as its leader sees it. */
    record JoinedMember(String memberId, @Nullable String instanceId, Bytes metadata) {}

    /** The member is part of this generation. Only the leader gets the members. */
    record Joined(
            int generation,
            String protocolType,
            String protocol,
            String leader,
            String memberId,
            List<JoinedMember> members,
            boolean skipAssignment)
            implements Response {}

    /** A classic member's assignment. */
    record Synced(String protocolType, String protocol, Bytes assignment) implements Response {}

    /** One outcome for each member, in the order of the request. */
    record Left(List<GroupError> errors) implements Response {}

    /** A KIP-848 member's epoch, and its assignment unless it knows it already. */
    record Assigned(
            String memberId,
            int epoch,
            int sessionTimeoutMs,
            int heartbeatIntervalMs,
            @Nullable SortedSet<PartitionId> assignment)
            implements Response {}

    /** One outcome for each partition of the request. */
    record PartitionResults(SortedMap<TopicPartition, GroupError> errors) implements Response {}

    /**
     * Partitions without an offset are left out.
     *
     * @param refused the named partitions whose topic the caller may not describe; the request layer sets it
     * @param unstable the partitions that are left out because the request wants stable offsets, and an open transaction has one for them
     */
    record Fetched(
            SortedMap<TopicPartition, Offset> offsets,
            SortedSet<TopicPartition> refused,
            SortedSet<TopicPartition> unstable)
            implements Response {
        public Fetched(SortedMap<TopicPartition, Offset> offsets) {
            this(offsets, Collections.emptySortedSet());
        }

        public Fetched(SortedMap<TopicPartition, Offset> offsets, SortedSet<TopicPartition> refused) {
            this(offsets, refused, Collections.emptySortedSet());
        }
    }

    /** A classic group. During a rebalance, protocol and assignments are those of an earlier generation, or empty. */
    record ClassicDescription(
            GroupState state,
            int generation,
            String protocolType,
            String protocol,
            String leader,
            SortedMap<String, ClassicMember> members)
            implements Response {}

    /** A KIP-848 group. */
    record ConsumerDescription(GroupState state, ConsumerHead head, SortedMap<String, ConsumerMember> members)
            implements Response {}

    /** A group in a list. */
    record Listing(String group, GroupType type, String protocolType, GroupState state) {}

    /** All groups of the shard, by name. */
    record Listed(List<Listing> groups) implements Response {}

    /** The outcome for each group: {@link Done} or {@link Failed}. */
    record Deleted(SortedMap<String, Response> results) implements Response {}

    /** What became of a link's offsets. */
    record Copied(GroupCopy.Result result) implements Response {}

    /** @param reading the groups that keep their offsets, because their members read the topics */
    record Forgotten(SortedSet<String> reading) implements Response {}
}
