package io.tidemark.coordination.cluster;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import java.util.Optional;

/**
 * Keeps a {@link TierPurge} until the controller's broker has carried it out. It is written after the deletion mark or the overrides that
 * ask for it, so none exists for a tier that is in use; and before the partitions lose their generation, so none is forgotten.
 */
final class TierPurges {
    /** Their names, of 41 bytes each, share one ZooKeeper response of 1 MiB with those of {@link PendingDeletion#LIMIT} deletions. */
    static final int LIMIT = 5_000;

    private TierPurges() {}

    /** Against deleting the topic's tier while too many purges are pending. */
    static Optional<Answer.Refused> refusal(ClusterDraft draft, Topic topic) {
        return draft.purges().size() >= LIMIT && TierChange.latest(topic).isTiered()
                ? Optional.of(
                        new Answer.Refused(
                                ErrorCode.POLICY_VIOLATION,
                                "the limit of " + LIMIT
                                        + " pending purges of tiered topics is reached; \"tidemark tier status\" shows the state of the store"))
                : Optional.empty();
    }

    /** Against a new generation, which would fence the purge and keep the records that it is to delete. */
    static Optional<Answer.Refused> whilePending(ClusterDraft draft, TopicId topicId) {
        return Optional.ofNullable(draft.purges().get(topicId))
                .map(
                        purge -> new Answer.Refused(
                                ErrorCode.POLICY_VIOLATION,
                                "the objects of topic " + purge.topic()
                                        + " are still being deleted from the bucket; retry when \"tidemark tier status\" no longer lists its purge"));
    }

    /** Records the purge of a topic that has tiered partitions, unless it is pending already. */
    static void record(ClusterDraft draft, Topic topic) {
        TierState tier = TierChange.latest(topic);
        if (tier.isTiered() && !draft.purges().containsKey(topic.id())) {
            draft.createPurge(new TierPurge(
                    topic.id(), topic.name(), topic.partitions().size(), tier.generation(), draft.wallMs()));
        }
    }

    static void onPurged(ClusterDraft draft, ClusterEvent.TierPurged purged) {
        if (purged.purge().equals(draft.purges().get(purged.purge().topicId()))) {
            draft.removePurge(purged.purge());
        }
        draft.reply(purged.token(), new Answer.Done());
    }
}
