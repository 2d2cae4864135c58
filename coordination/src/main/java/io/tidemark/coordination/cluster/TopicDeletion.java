package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.DeletionApplied;
import io.tidemark.coordination.cluster.ClusterEvent.DeletionsApplied;
import io.tidemark.coordination.cluster.ClusterEvent.TopicDeletionRequested;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Topics that go. The topic node is marked, brokers are told by topic id, and when every reachable broker that had a
 * replica has carried it out the nodes are removed and the request is answered: then the name is free. Holders that are out
 * of reach are recorded in {@link PendingDeletions} before the nodes go, and get the deletion when they return. A tiered
 * topic leaves a {@linkplain TierPurges purge}, for which the deletion does not wait.
 */
final class TopicDeletion {
    private TopicDeletion() {}

    static void onRequest(ClusterDraft draft, TopicDeletionRequested request) {
        Deletion underWay = draft.deletions.now().get(request.topic());
        Topic topic = draft.topics().get(request.topic());
        Topic named = underWay == null ? topic : underWay.topic();
        if (named != null && !request.id().map(named.id()::equals).orElse(true)) {
            draft.refuse(
                    request.token(),
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + request.topic() + " has another id now: " + named.id());
        } else if (named != null && request.effect() != ClusterEvent.Effect.APPLIED) {
            Optional<Answer.Refused> refusal = underWay == null ? refusal(draft, named) : Optional.empty();
            draft.reply(request.token(), refusal.isPresent() ? refusal.get() : new Answer.Done());
        } else if (underWay != null) {
            List<Long> waiting = new ArrayList<>(underWay.waiting());
            waiting.add(request.token());
            draft.deletions.change().put(request.topic(), new Deletion(underWay.topic(), underWay.pending(), waiting));
        } else if (topic != null) {
            refusal(draft, topic)
                    .ifPresentOrElse(
                            refused -> draft.reply(request.token(), refused),
                            () -> begin(draft, topic, request.token()));
        } else {
            draft.refuse(request.token(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic " + request.topic());
        }
    }

    private static Optional<Answer.Refused> refusal(ClusterDraft draft, Topic topic) {
        return PendingDeletions.refusal(draft).or(() -> TierPurges.refusal(draft, topic));
    }

    private static void begin(ClusterDraft draft, Topic topic, long token) {
        Topic marked = topic.withTopicVersion(topic.topicVersion() + 1);
        draft.beginDeletion(new Deletion(marked, holders(marked), List.of(token)), topic.topicVersion());
        TierPurges.record(draft, topic);
        finishWherePossible(draft);
    }

    static void onApplied(ClusterDraft draft, DeletionApplied applied) {
        onApplied(draft, new DeletionsApplied(applied.brokerId(), applied.brokerEpoch(), List.of(applied.topicId())));
    }

    static void onApplied(ClusterDraft draft, DeletionsApplied applied) {
        BrokerRegistration told = draft.reachable().get(applied.brokerId());
        if (told == null || told.brokerEpoch() != applied.brokerEpoch()) {
            return;
        }
        SortedSet<TopicId> ids = new TreeSet<>(applied.topicIds());
        ids.forEach(id -> PendingDeletions.confirm(draft, id, applied.brokerId()));
        for (Deletion deletion : List.copyOf(draft.deletions.now().values())) {
            if (ids.contains(deletion.topic().id())) {
                SortedSet<Integer> pending = new TreeSet<>(deletion.pending());
                pending.remove(applied.brokerId());
                replace(draft, deletion, pending);
            }
        }
        finishWherePossible(draft);
    }

    /** After the start of a term: who has yet to carry out the deletions that an earlier controller began. */
    static void resume(ClusterDraft draft) {
        for (Deletion deletion : List.copyOf(draft.deletions.now().values())) {
            TierPurges.record(draft, deletion.topic());
            replace(draft, deletion, holders(deletion.topic()));
        }
        PendingDeletions.releaseRemoved(draft);
    }

    /** Removes the nodes of each topic that no reachable broker has yet to delete. */
    static void finishWherePossible(ClusterDraft draft) {
        if (draft.deletions.now().isEmpty()) {
            return;
        }
        SortedMap<Integer, BrokerRegistration> reachable = draft.reachable();
        for (Deletion deletion : List.copyOf(draft.deletions.now().values())) {
            SortedSet<Integer> pending = new TreeSet<>(deletion.pending());
            pending.retainAll(reachable.keySet());
            PendingDeletions.add(
                    draft,
                    deletion.command(),
                    deletion.pending().stream()
                            .filter(id -> !pending.contains(id))
                            .toList());
            if (pending.isEmpty()) {
                draft.finishDeletion(deletion);
            } else if (!pending.equals(deletion.pending())) {
                replace(draft, deletion, pending);
            }
        }
    }

    private static void replace(ClusterDraft draft, Deletion deletion, SortedSet<Integer> pending) {
        draft.deletions
                .change()
                .put(deletion.topic().name(), new Deletion(deletion.topic(), pending, deletion.waiting()));
    }

    /** The replicas, and former replicas that a reassignment has not yet seen delete their copies. */
    private static SortedSet<Integer> holders(Topic topic) {
        SortedSet<Integer> holders = new TreeSet<>();
        for (VersionedState each : topic.partitions().values()) {
            holders.addAll(each.state().replicas());
            holders.addAll(each.state().movement().deleting());
        }
        return holders;
    }
}
