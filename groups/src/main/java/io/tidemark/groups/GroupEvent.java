package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.internal.GroupCopy;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The input of a {@link GroupShard}. The caller has authorized each request and routed it to the shard of its groups. */
public sealed interface GroupEvent {
    /** Gets exactly one reply, in this decision or a later one. No two open requests may have the same token. */
    sealed interface Request extends GroupEvent {
        long token();
    }

    /** A request about one group. */
    sealed interface GroupRequest extends Request
            permits Join,
                    Sync,
                    Heartbeat,
                    Leave,
                    ConsumerHeartbeat,
                    CommitOffsets,
                    CommitInTransaction,
                    FetchOffsets,
                    DeleteOffsets,
                    Describe,
                    Validation,
                    ShareRequest {
        String group();
    }

    /** The sender of a request. The member id is empty if it has none; only a static member has an instance id. */
    record Identity(String memberId, @Nullable String instanceId) {
        public static final Identity NONE = new Identity("", null);
    }

    /**
     * JoinGroup: gets {@link Response.Joined} or {@link Response.MemberIdRequired}.
     *
     * @param rebalanceTimeoutMs negative (version 0) means the session timeout
     * @param requiresMemberId from version 4
     * @param canSkipAssignment from version 9
     * @param seesTopics whether the sender may describe all topics that it subscribes to; the coordinator assigns no others
     */
    record Join(
            long token,
            String group,
            Identity member,
            Client client,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            String protocolType,
            List<Protocol> protocols,
            boolean requiresMemberId,
            boolean canSkipAssignment,
            boolean seesTopics)
            implements GroupRequest {
        /** As a transport gives it to the request layer. */
        public Join(
                long token,
                String group,
                Identity member,
                Client client,
                int sessionTimeoutMs,
                int rebalanceTimeoutMs,
                String protocolType,
                List<Protocol> protocols,
                boolean requiresMemberId,
                boolean canSkipAssignment) {
            this(
                    token,
                    group,
                    member,
                    client,
                    sessionTimeoutMs,
                    rebalanceTimeoutMs,
                    protocolType,
                    protocols,
                    requiresMemberId,
                    canSkipAssignment,
                    true);
        }

        /** From a sender that may describe only these topics. */
        public Join seeing(Predicate<String> isVisible) {
            boolean seesAll =
                    TopicSharing.union(protocols.stream().flatMap(each -> Stream.ofNullable(each.topics()))).stream()
                            .allMatch(isVisible);
            return new Join(
                    token,
                    group,
                    member,
                    client,
                    sessionTimeoutMs,
                    rebalanceTimeoutMs,
                    protocolType,
                    protocols,
                    requiresMemberId,
                    canSkipAssignment,
                    seesAll);
        }
    }

    /** SyncGroup: gets {@link Response.Synced}. Only the leader's assignments count. */
    record Sync(
            long token,
            String group,
            Identity member,
            int generation,
            @Nullable String protocolType,
            @Nullable String protocol,
            SortedMap<String, Bytes> assignments)
            implements GroupRequest {}

    /** The classic heartbeat: gets {@link Response.Done}. */
    record Heartbeat(long token, String group, Identity member, int generation) implements GroupRequest {}

    /** LeaveGroup: gets {@link Response.Left}. An instance id alone is enough to remove a static member. */
    record Leave(long token, String group, List<Identity> members) implements GroupRequest {}

    /**
     * The heartbeat of KIP-848: gets {@link Response.Assigned}. Null, or a timeout of -1, means unchanged.
     *
     * @param pattern may come with any heartbeat, which is how new matching topics reach the group; see {@link GroupShard#pattern}
     * @param groupPatterns the present topics of the {@linkplain GroupShard#patterns members' patterns}; used if the sender's subscription changes
     * @param sequence rises with each heartbeat of the member; 0 if its client does not count them
     */
    record ConsumerHeartbeat(
            long token,
            String group,
            Identity member,
            int epoch,
            Client client,
            @Nullable String rackId,
            int rebalanceTimeoutMs,
            @Nullable SortedSet<String> topics,
            @Nullable ResolvedPattern pattern,
            @Nullable String assignor,
            @Nullable SortedSet<PartitionId> owned,
            List<ResolvedPattern> groupPatterns,
            long sequence)
            implements GroupRequest {
        public static final int JOIN = 0;
        public static final int LEAVE = -1;
        public static final int LEAVE_TEMPORARILY = -2;

        /** As Kafka's clients send it. */
        public ConsumerHeartbeat(
                long token,
                String group,
                Identity member,
                int epoch,
                Client client,
                @Nullable String rackId,
                int rebalanceTimeoutMs,
                @Nullable SortedSet<String> topics,
                @Nullable ResolvedPattern pattern,
                @Nullable String assignor,
                @Nullable SortedSet<PartitionId> owned) {
            this(
                    token,
                    group,
                    member,
                    epoch,
                    client,
                    rackId,
                    rebalanceTimeoutMs,
                    topics,
                    pattern,
                    assignor,
                    owned,
                    List.of(),
                    0);
        }
    }

    /** An offset to store. Without a topic id it applies to the topic that has the name now. */
    record Commit(
            long offset,
            int leaderEpoch,
            String metadata,
            @Nullable TopicId topicId) {}

    /**
     * OffsetCommit: gets {@link Response.PartitionResults}. Below version 9, Kafka's clients expect ILLEGAL_GENERATION in place of
     * GROUP_ID_NOT_FOUND.
     *
     * @param epoch the generation or member epoch; negative from a client that is not a member
     */
    record CommitOffsets(
            long token, String group, Identity member, int epoch, SortedMap<TopicPartition, Commit> offsets)
            implements GroupRequest {}

    /**
     * TxnOffsetCommit: gets {@link Response.PartitionResults}. The offsets are pending until the transaction's {@link EndTransaction}.
     *
     * @param number of the transaction, whose coordinator has confirmed that it includes the group
     */
    record CommitInTransaction(CommitOffsets commit, long producerId, long number) implements GroupRequest {
        @Override
        public long token() {
            return commit.token();
        }

        @Override
        public String group() {
            return commit.group();
        }
    }

    /** A marker for all groups of the shard: gets {@link Response.Done}. After any failure it must be repeated. */
    record EndTransaction(long token, TxnMarker marker) implements Request {}

    /**
     * OffsetFetch, of all partitions if they are null: gets {@link Response.Fetched}. Only KIP-848 checks member and epoch.
     *
     * @param requireStable whether a partition with a pending offset is reported as unstable
     */
    record FetchOffsets(
            long token,
            String group,
            Identity member,
            int epoch,
            @Nullable SortedSet<TopicPartition> partitions,
            boolean requireStable)
            implements GroupRequest {
        public FetchOffsets(
                long token, String group, Identity member, int epoch, @Nullable SortedSet<TopicPartition> partitions) {
            this(token, group, member, epoch, partitions, false);
        }
    }

    /** OffsetDelete: gets {@link Response.PartitionResults}. */
    record DeleteOffsets(long token, String group, SortedSet<TopicPartition> partitions) implements GroupRequest {}

    /** Gets {@link Response.ClassicDescription}, {@link Response.ConsumerDescription} or {@link ShareResponse.ShareDescription}. */
    record Describe(long token, String group) implements GroupRequest {}

    /** Gets {@link Response.Listed}. */
    record ListGroups(long token) implements Request {}

    /** Gets {@link Response.Deleted}. */
    record DeleteGroups(long token, SortedSet<String> groups) implements Request {}

    /** Gets the response that a {@link CommitOffsets}, {@link DeleteOffsets}, their counterparts for a queue, or the deletion of the group would get, and writes nothing. */
    record Validation(String group, Request change) implements GroupRequest {
        public Validation {
            if (!(change instanceof CommitOffsets
                    || change instanceof DeleteOffsets
                    || change instanceof ShareRequest.Seek
                    || change instanceof ShareRequest.DeleteStates
                    || change instanceof DeleteGroups)) {
                throw new IllegalArgumentException(
                        "cannot validate " + change.getClass().getSimpleName());
            }
        }

        @Override
        public long token() {
            return change.token();
        }
    }

    /** From a link of this broker, never from a client: gets {@link Response.Copied}. */
    record CopyOffsets(long token, GroupCopy copy) implements Request {}

    /**
     * For topics that have become mirrors: deletes their own offsets in all groups, and that those groups have moved, so that the link copies
     * them. Gets {@link Response.Forgotten}. After any failure it must be repeated.
     */
    record ForgetOffsets(long token, String link, SortedSet<String> topics) implements Request {}

    /** The client no longer waits for this request. If the request is still open, it gets its reply now. */
    record Abandoned(long token) implements GroupEvent {}

    /** Removes what {@link GroupShard#evictable} names. */
    record Evict() implements GroupEvent {}

    /** The deadline of the last decision has come. */
    record Tick() implements GroupEvent {}

    /** Replaces the topics. Each group notices at its next heartbeat. */
    record TopicsChanged(Topics topics) implements GroupEvent {}
}
