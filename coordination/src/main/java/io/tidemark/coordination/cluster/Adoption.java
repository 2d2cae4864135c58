package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.AdoptionRequested;
import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.KeepEverything;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Creates a topic that ZooKeeper does not know, or the partitions that a known one lacks, from the stray replicas that brokers
 * have listed. Replicas are where the copies are, the longest log leads, and the logs that equal it are in sync. The leader
 * of a tiered partition is in sync alone, since it may have to continue from the end of the tier.
 */
final class Adoption {
    /** Clients, and brokers that are down, may know of later leader epochs than the listed copies do. None may be used twice. */
    static final int EPOCH_MARGIN = 1_000;

    /** Brokers take partition epoch 0 for a partition without a past, and would set their copies aside. */
    private static final int FIRST_PARTITION_EPOCH = 1;

    private static final int MISSING_SHOWN = 20;

    private final TopicRules rules;
    private final TopicChange topics;
    private final TopicSize size;

    Adoption(TopicRules rules, TopicChange topics, TopicSize size) {
        this.rules = rules;
        this.topics = topics;
        this.size = size;
    }

    /** Lets a broker that is about to remove stray replicas see assignments that have not reached it yet. */
    static void onAssignmentAsked(ClusterDraft draft, ClusterEvent.AssignmentAsked asked) {
        List<Integer> assigned = withId(draft, asked.topicId()).stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .map(VersionedState::state)
                .filter(state -> state.isReplica(asked.brokerId()))
                .map(state -> state.partition().partition())
                .toList();
        draft.reply(asked.token(), new Answer.AssignedPartitions(assigned));
    }

    void onRequest(ClusterDraft draft, AdoptionRequested request) {
        TopicAdoption wanted = request.adoption();
        SortedMap<TopicId, StrayCopies> found = StrayCopies.of(wanted.name(), request.lists());
        wanted.topicId().ifPresent(id -> found.keySet().removeIf(other -> !other.equals(id)));
        Topic existing = draft.topics().get(wanted.name());
        if (found.isEmpty()
                && existing != null
                && TopicNames.isInternal(wanted.name())
                && wanted.topicId().map(existing.id()::equals).orElse(true)) {
            // Brokers adopt these themselves, and one of them may have been first.
            draft.reply(request.token(), nothingAdopted(existing));
            return;
        }
        Optional<Answer.Refused> refusal = listRefusal(draft.view(), request)
                .or(() -> choiceRefusal(wanted, found.keySet()))
                .or(() -> idRefusal(draft, wanted.name(), found.firstKey()));
        if (refusal.isPresent()) {
            draft.reply(request.token(), refusal.get());
            return;
        }
        SortedMap<String, String> configs = KeepEverything.overrides();
        configs.putAll(KafkaConfigs.nearest(wanted.configs()));
        Topic topic = withId(draft, found.firstKey())
                .orElse(new Topic(wanted.name(), found.firstKey(), 0, 0, configs, new TreeMap<>()));
        draft.reply(request.token(), adopt(draft, request, topic, Objects.requireNonNull(found.get(topic.id()))));
    }

    private Answer adopt(ClusterDraft draft, AdoptionRequested request, Topic topic, StrayCopies copies) {
        if (copies.partitions() <= topic.partitions().size()) {
            return nothingAdopted(topic);
        }
        int partitions = Math.max(copies.partitions(), request.adoption().minPartitions());
        SortedMap<Integer, String> racks = new TreeMap<>();
        request.lists()
                .forEach(list -> racks.put(
                        list.brokerId(),
                        Objects.requireNonNull(draft.registrations.now().get(list.brokerId()))
                                .rack()));
        TopicSpec spec = new TopicSpec(topic.name(), partitions, copies.replicationFactor(), topic.configs());
        Optional<Answer.Refused> refusal = topics.refusalToAdopt(draft, spec, racks.keySet())
                .or(() -> topic.partitions().isEmpty() ? new CapacityCheck(draft).ofTopic(spec) : Optional.empty())
                .or(() -> epochRefusal(draft, topic, copies))
                .or(() -> contentRefusal(request.adoption(), topic, copies, partitions));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        SortedMap<Integer, VersionedState> added = new TreeMap<>();
        List<AdoptedTopic.Partition> adopted = new ArrayList<>();
        int leaderEpoch =
                Math.max((int) firstEpoch(draft, topic, copies), topic.mirror().firstOwnEpoch());
        for (int number = topic.partitions().size(); number < partitions; number++) {
            List<Integer> replicas = copies.holders(number, draft.rules());
            if (replicas.isEmpty()) {
                replicas = Assignment.spread(racks, List.of(), 1, spec.replicationFactor(), number)
                        .getFirst();
            }
            AdoptedTopic.Partition partition = new AdoptedTopic.Partition(
                    number,
                    replicas,
                    leaderEpoch,
                    copies.end(number, replicas.getFirst()).endOffset());
            adopted.add(partition);
            added.put(number, new VersionedState(firstState(draft, topic, partition, copies), 0));
        }
        if (request.effect() == Effect.APPLIED) {
            size.write(draft, spec, topic, added);
        }
        return new Answer.TopicAdopted(new AdoptedTopic(topic.id(), topic.configs(), adopted));
    }

    /**
     * A power loss can erase an earlier adoption's epoch from the listed disks, and another restore the adoption itself. Each restore raises
     * the controller epoch by a thousand or more, so with its thousands a later adoption still gets a higher epoch.
     */
    private static long firstEpoch(ClusterDraft draft, Topic topic, StrayCopies copies) {
        long gap = (1L + draft.controllerEpoch() / EPOCH_MARGIN) * EPOCH_MARGIN;
        // The backup's topic of that name may have been at the clock's floor, and some clients ignore lower epochs.
        boolean mayReplace = topic.partitions().isEmpty() && !TopicNames.isInternal(topic.name());
        int used =
                mayReplace ? Math.max(copies.highestEpoch(), ClockFloors.epoch(draft.wallMs())) : copies.highestEpoch();
        return used + (draft.rules().keeps(SafetyRule.ADOPTION_LEAVES_GAP) ? gap : 1);
    }

    private static Optional<Answer.Refused> epochRefusal(ClusterDraft draft, Topic topic, StrayCopies copies) {
        return firstEpoch(draft, topic, copies) > Integer.MAX_VALUE - EPOCH_MARGIN
                ? refused(ErrorCode.INVALID_REQUEST, "no leader epoch is left above " + copies.highestEpoch())
                : Optional.empty();
    }

    private static Answer nothingAdopted(Topic topic) {
        return new Answer.TopicAdopted(new AdoptedTopic(topic.id(), topic.configs(), List.of()));
    }

    private PartitionState firstState(
            ClusterDraft draft, Topic topic, AdoptedTopic.Partition adopted, StrayCopies copies) {
        List<Integer> replicas = adopted.replicas();
        LogEnd longest = copies.end(adopted.partition(), replicas.getFirst());
        List<Member> isr = replicas.stream()
                .filter(broker -> copies.end(adopted.partition(), broker).compareTo(longest) == 0)
                .map(draft.view()::entry)
                .toList();
        TierState tier = TierChange.ofNewPartition(draft, topic, adopted.leaderEpoch());
        return TierChange.afterLoss(new PartitionState(
                topic.id(),
                new TopicPartition(topic.name(), adopted.partition()),
                replicas.getFirst(),
                adopted.leaderEpoch(),
                FIRST_PARTITION_EPOCH,
                replicas,
                tier.isTiered() ? isr.subList(0, 1) : isr,
                List.of(),
                rules.effectiveMinIsr(draft, topic.configs(), replicas.size()),
                draft.controllerEpoch(),
                Movement.NONE,
                tier,
                MirrorSteps.ofRecoveredPartition(topic.mirror())));
    }

    /** A list counts only under the registration that made it: a broker that has restarted since may have lost records. */
    private static Optional<Answer.Refused> listRefusal(BrokerView view, AdoptionRequested request) {
        SortedSet<Integer> unlisted = view.known();
        for (BrokerStrays list : request.lists()) {
            if (!view.isLive(list.brokerId()) || !view.isCurrent(list.brokerId(), list.brokerEpoch())) {
                return refused(
                        ErrorCode.STALE_BROKER_EPOCH,
                        "broker " + list.brokerId()
                                + " has stopped or registered again since it listed its replicas; retry");
            }
            unlisted.remove(list.brokerId());
        }
        if (unlisted.isEmpty() || request.adoption().ignoreDownBrokers()) {
            return Optional.empty();
        }
        return refused(
                ErrorCode.POLICY_VIOLATION,
                "brokers " + unlisted
                        + " did not list their replicas and may have the latest records; start, upgrade or remove them, or use --ignore-down-brokers");
    }

    private static Optional<Answer.Refused> choiceRefusal(TopicAdoption wanted, Set<TopicId> ids) {
        String name = TopicRules.brief(wanted.name());
        if (ids.isEmpty()) {
            return refused(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "no broker has a stray replica of topic " + name
                            + wanted.topicId().map(id -> " with id " + id).orElse(""));
        }
        return ids.size() == 1
                ? Optional.empty()
                : refused(
                        ErrorCode.INVALID_REQUEST,
                        "the brokers hold several topics named " + name + "; choose one with --topic-id: " + ids);
    }

    private static Optional<Answer.Refused> idRefusal(ClusterDraft draft, String name, TopicId id) {
        if (draft.pendingDeletions().containsKey(id)
                || (draft.purges().containsKey(id) && withId(draft, id).isEmpty())
                || draft.deletions.now().values().stream()
                        .anyMatch(each -> each.topic().id().equals(id))) {
            return refused(ErrorCode.POLICY_VIOLATION, "the topic with id " + id + " was deleted");
        }
        return identityRefusal(draft, name, id);
    }

    /** Against a name that another id has, or an id that another name has. */
    static Optional<Answer.Refused> identityRefusal(ClusterDraft draft, String name, TopicId id) {
        Topic namesake = draft.topics().get(name);
        if (namesake != null && !namesake.id().equals(id)) {
            return refused(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "topic " + name + " exists with id " + namesake.id()
                            + "; delete that one first, which keeps the replicas of id " + id);
        }
        return withId(draft, id)
                .filter(topic -> !topic.name().equals(name))
                .flatMap(topic -> refused(ErrorCode.TOPIC_ALREADY_EXISTS, "id " + id + " is that of another topic"));
    }

    private static Optional<Answer.Refused> contentRefusal(
            TopicAdoption wanted, Topic topic, StrayCopies copies, int partitions) {
        if (!topic.partitions().isEmpty() && !wanted.configs().isEmpty()) {
            return refused(
                    ErrorCode.INVALID_CONFIG,
                    "topic " + topic.name() + " exists and keeps its settings; change them with topic alter");
        }
        List<Integer> missing = IntStream.range(topic.partitions().size(), partitions)
                .filter(number -> !copies.has(number))
                .limit(MISSING_SHOWN)
                .boxed()
                .toList();
        if (missing.isEmpty() || wanted.createMissingPartitions()) {
            return Optional.empty();
        }
        return refused(
                ErrorCode.POLICY_VIOLATION,
                "no broker has a copy of partitions " + missing
                        + "; use --create-missing-partitions to create them empty"
                        + (missing.getFirst() < copies.partitions()
                                ? ""
                                : ", or --partitions " + copies.partitions() + " if the topic never had them"));
    }

    private static Optional<Topic> withId(ClusterDraft draft, TopicId id) {
        return draft.topics().values().stream()
                .filter(topic -> topic.id().equals(id))
                .findFirst();
    }

    private static Optional<Answer.Refused> refused(ErrorCode error, String message) {
        return Optional.of(new Answer.Refused(error, message));
    }
}
