package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.TopicPartition;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A request about a queue (a share group, KIP-932). Queues are listed, described and deleted as other groups are. */
public sealed interface ShareRequest extends GroupEvent.GroupRequest {
    /**
     * Gets {@link Response.Assigned}.
     *
     * @param epoch 0 joins, -1 leaves
     * @param topics null means unchanged
     * @param isNative whether it comes from Tidemark's client, which is assigned all partitions
     */
    record ShareHeartbeat(
            long token,
            String group,
            String memberId,
            int epoch,
            Client client,
            @Nullable String rackId,
            @Nullable SortedSet<String> topics,
            boolean isNative)
            implements ShareRequest {}

    /** From a partition's leader, which fences all earlier claims: gets {@link ShareResponse.Claimed} or {@link ShareResponse.Fenced}. */
    record Claim(long token, String group, PartitionId partition, int leaderEpoch) implements ShareRequest {}

    /**
     * From the leader that has the claim: gets {@link ShareResponse.Saved} or {@link ShareResponse.Fenced}.
     *
     * @param sequence rises from 1 within a claim; one that is not above the stored one writes nothing
     */
    record Save(long token, String group, PartitionId partition, long claim, long sequence, ShareState state)
            implements ShareRequest {}

    /** Gets {@link ShareResponse.States}. */
    record ReadStates(long token, String group) implements ShareRequest {}

    /** Sets where a queue without members continues, and creates a missing one: gets {@link Response.PartitionResults}. */
    record Seek(long token, String group, SortedMap<TopicPartition, Long> offsets) implements ShareRequest {}

    /** Deletes the progress of a queue without members in these topics: gets {@link ShareResponse.TopicResults}. */
    record DeleteStates(long token, String group, SortedSet<String> topics) implements ShareRequest {}
}
