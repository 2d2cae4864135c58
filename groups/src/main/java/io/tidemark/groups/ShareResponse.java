package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.TopicPartition;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The results that only queues have. */
public sealed interface ShareResponse extends Response {
    /**
     * The leader may deliver from this state.
     *
     * @param claim a random token, which each save must carry
     * @param isMemoryLow whether the coordinator asks for few unfinished records
     */
    record Claimed(long claim, ShareState state, SharePolicy policy, boolean isMemoryLow) implements ShareResponse {}

    /** The state is committed. The policy may have changed since the claim. */
    record Saved(SharePolicy policy, boolean isMemoryLow) implements ShareResponse {}

    /** The leader must drop its state: another leader, a seek or a deletion came between, or the queue never had the topic. */
    record Fenced() implements ShareResponse {}

    /** The saved states, in the topics that exist. */
    record States(SortedMap<TopicPartition, ShareState> states) implements ShareResponse {}

    /** One outcome for each topic of the request. */
    record TopicResults(SortedMap<String, GroupError> errors) implements ShareResponse {}

    /** The response to {@link GroupEvent.Describe} for a queue. */
    record ShareDescription(GroupState state, int epoch, SortedMap<String, Member> members) implements ShareResponse {}

    /**
     * A state with held, dead or delayed runs, which needs a leader even if no member fetches.
     *
     * @param leaderEpoch of its claim; -1 if it has none
     */
    record Unattended(String group, PartitionId partition, int leaderEpoch) {}

    /** A member in a description. */
    record Member(
            Client client,
            @Nullable String rackId,
            int epoch,
            SortedSet<String> topics,
            SortedSet<PartitionId> assignment) {}
}
