package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.cluster.ClusterEvent.TopicConfigsRequested;
import io.tidemark.coordination.cluster.ClusterEvent.TopicCreationRequested;
import io.tidemark.core.config.BatchSizeLimit;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.MirrorKeys;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Topics that come and grow, and their configuration. */
final class TopicChange {
    private final ClusterSettings settings;
    private final TopicRules rules;
    private final TierRules tierRules;
    private final TopicSize size;
    private final PartitionReconciler reconciler;

    TopicChange(ClusterSettings settings, TopicRules rules, PartitionReconciler reconciler) {
        this.settings = settings;
        this.rules = rules;
        this.tierRules = new TierRules(settings.log());
        this.size = new TopicSize(settings.chrootBytes());
        this.reconciler = reconciler;
    }

    /** Whether a topic may be called so: {@code [a-zA-Z0-9._-]}, 1 to 249 characters, neither {@code .} nor {@code ..}. */
    static boolean isLegalName(String name) {
        return TopicNames.isLegal(name);
    }

    /** Creates a topic: every replica is in sync from the start, the first assigned leads in leader epoch 0. */
    void onCreate(ClusterDraft draft, TopicCreationRequested request) {
        draft.reply(request.token(), create(draft, request, MirrorState.NONE));
    }

    /** @param mirror of each partition */
    Answer create(ClusterDraft draft, TopicCreationRequested request, MirrorState mirror) {
        TopicSpec wanted = withDefaults(draft, request.spec());
        Topic existing = draft.topics().get(wanted.name());
        if (existing != null && existing.id().low() == request.topicId().low()) {
            // An earlier attempt created it, and its answer was lost.
            return new Answer.TopicCreated(existing.id());
        }

        SortedMap<Integer, String> racks = racks(draft.view());
        CapacityCheck capacity = new CapacityCheck(draft);
        Optional<Answer.Refused> refusal = nameRefusal(draft, wanted.name())
                .or(() -> refusal(draft, wanted, wanted.partitions(), racks.keySet()))
                .or(() -> reported(draft, request.effect(), capacity.ofCreation(wanted, racks.keySet())))
                .or(() -> capacity.ofMirrors(mirror, wanted.partitions()));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (request.effect() == Effect.APPLIED) {
            List<List<Integer>> assignment = wanted.assignment().isEmpty()
                    ? Assignment.spreadWithin(
                            racks,
                            List.of(),
                            wanted.partitions(),
                            wanted.replicationFactor(),
                            request.random(),
                            capacity.roomFor(wanted, racks.keySet()))
                    : wanted.assignment();
            Topic empty = new Topic(wanted.name(), request.topicId(), 0, 0, wanted.configs(), new TreeMap<>());
            warnOfAlike(draft, wanted.name());
            size.write(draft, wanted, empty, newPartitions(draft, empty, assignment, mirror));
        }
        return new Answer.TopicCreated(request.topicId());
    }

    /** Whoever is refused may be an application that creates topics by using them, so the operator must hear of it too. */
    private static Optional<Answer.Refused> reported(
            ClusterDraft draft, Effect effect, Optional<Answer.Refused> excess) {
        if (effect == Effect.APPLIED) {
            excess.ifPresent(refused -> draft.notice(Notice.Kind.CAPACITY_REACHED, refused.message()));
        }
        return excess;
    }

    /**
     * Adds partitions with as many replicas as the topic's last one has. The request names the total, so that its repetition
     * after a controller's death adds nothing more.
     */
    void onAddPartitions(ClusterDraft draft, ClusterEvent.PartitionsRequested request) {
        Topic topic = draft.topics().get(request.topic());
        if (topic == null) {
            draft.refuse(request.token(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic " + request.topic());
        } else if (topic.mirror().isMirror()) {
            draft.refuse(
                    request.token(),
                    ErrorCode.POLICY_VIOLATION,
                    "topic " + topic.name() + " is a mirror: add the partitions at its source");
        } else {
            draft.reply(request.token(), grow(draft, topic, request, MirrorSteps.ofAddedPartition(topic.mirror())));
        }
    }

    /** @param mirror of each new partition */
    Answer grow(ClusterDraft draft, Topic topic, ClusterEvent.PartitionsRequested request, MirrorState mirror) {
        List<List<Integer>> existing = topic.partitions().values().stream()
                .map(each -> each.state().replicas())
                .toList();
        if (request.total() < existing.size()) {
            return new Answer.Refused(
                    ErrorCode.INVALID_PARTITIONS,
                    "topic " + topic.name() + " has " + existing.size() + " partitions; it cannot shrink");
        }
        Optional<Answer.Refused> fenced = growthRefusal(topic);
        if (fenced.isPresent()) {
            return fenced.get();
        }
        int count = request.total() - existing.size();
        if (count == 0 && endsWith(existing, request.assignment())) {
            return new Answer.PartitionsAdded(List.of());
        }
        int factor = Objects.requireNonNull(topic.partitions().get(existing.size() - 1))
                .state()
                .replicationFactor();
        SortedMap<Integer, String> racks = racks(draft.view());
        TopicSpec wanted = new TopicSpec(topic.name(), request.total(), factor, topic.configs(), request.assignment());
        CapacityCheck capacity = new CapacityCheck(draft);
        Optional<Answer.Refused> refusal = refusal(draft, wanted, count, racks.keySet())
                .or(() -> reported(draft, request.effect(), capacity.ofPartitions(wanted, count, racks.keySet())))
                .or(() -> capacity.ofMirrors(mirror, count));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        List<List<Integer>> assignment = request.assignment().isEmpty()
                ? Assignment.spreadWithin(
                        racks, existing, count, factor, topic.id().low(), capacity::room)
                : request.assignment();
        if (request.effect() == Effect.APPLIED) {
            size.write(draft, wanted, topic, newPartitions(draft, topic, assignment, mirror));
        }
        return new Answer.PartitionsAdded(assignment);
    }

    /**
     * Whether a topic of that size and with those settings may exist, if its replicas are on these brokers already. Their
     * capacity is not checked: they hold these logs either way.
     */
    Optional<Answer.Refused> refusalToAdopt(ClusterDraft draft, TopicSpec wanted, Set<Integer> brokers) {
        return nameRefusal(draft, wanted.name())
                .filter(refused -> !draft.topics().containsKey(wanted.name()))
                .or(() -> refusal(draft, wanted, wanted.partitions(), brokers));
    }

    /** Brokers may hold partitions that were added after the backup of a restored ZooKeeper; new ones would overwrite them. */
    static Optional<Answer.Refused> growthRefusal(Topic topic) {
        return topic.partitions().values().stream().anyMatch(each -> RestoreFence.isFenced(each.state()))
                ? refused(
                        ErrorCode.POLICY_VIOLATION,
                        "topic " + topic.name() + " has not recovered from a restore of ZooKeeper yet")
                : Optional.empty();
    }

    private static boolean endsWith(List<List<Integer>> all, List<List<Integer>> last) {
        return all.subList(Math.max(0, all.size() - last.size()), all.size()).equals(last);
    }

    /** Of the brokers that take new replicas. */
    static SortedMap<Integer, String> racks(BrokerView view) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        for (BrokerRegistration broker : view.brokers().registrations().values()) {
            if (view.isLive(broker.id()) && !view.isDrained(broker.id())) {
                racks.put(broker.id(), broker.rack());
            }
        }
        return racks;
    }

    /** Changes a topic's overrides: min ISR may change, and a leader may be allowed that was not. */
    void onConfigs(ClusterDraft draft, TopicConfigsRequested request) {
        Topic topic = draft.topics().get(request.topic());
        if (topic == null) {
            draft.refuse(request.token(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic " + request.topic());
            return;
        }
        Answer answer = TopicOverrides.after(topic, request, draft.policy(), settings.cleanupPolicy());
        if (!(answer instanceof Answer.TopicConfigs accepted)) {
            draft.reply(request.token(), answer);
            return;
        }
        SortedMap<String, String> configs = accepted.configs();
        long growth = ClusterUsage.overrideBytes(configs) - ClusterUsage.overrideBytes(topic.configs());
        Optional<Answer.Refused> refusal = tierRules
                .ofChange(draft, topic, configs)
                .or(() -> TopicRules.ofReadOnly(draft, topic.name(), configs))
                .or(() -> new CapacityCheck(draft).of(ClusterLimit.TOPIC_OVERRIDE_BYTES, growth));
        if (refusal.isPresent()) {
            draft.reply(request.token(), refusal.get());
            return;
        }
        if (request.effect() == Effect.APPLIED && !configs.equals(topic.configs())) {
            draft.putConfigs(topic, configs);
            TierChange.follow(draft, topic.name());
            if (!MirrorKeys.isReadOnly(topic.configs())) {
                ReadOnlyEpochs.begin(draft, topic.name());
            }
            if (TopicRules.differForController(topic.configs(), configs)) {
                Scope scope = new Scope(topic.name());
                rules.applyMinIsr(draft, scope);
                reconciler.settle(draft, scope, new TreeSet<>());
            }
        }
        draft.reply(request.token(), answer);
    }

    TopicSpec withDefaults(ClusterDraft draft, TopicSpec spec) {
        TopicDefaults defaults = draft.topicDefaults(settings.topicDefaults());

        List<List<Integer>> given = spec.assignment();
        int partitions = given.isEmpty() ? defaults.partitions() : given.size();
        int factor = given.isEmpty()
                ? defaults.replicationFactor()
                : given.getFirst().size();
        return new TopicSpec(
                spec.name(),
                spec.partitions() == 0 ? partitions : spec.partitions(),
                spec.replicationFactor() == 0 ? factor : spec.replicationFactor(),
                KafkaConfigs.nearest(spec.configs()),
                given);
    }

    private static Optional<Answer.Refused> nameRefusal(ClusterDraft draft, String name) {
        if (!isLegalName(name)) {
            return refused(
                    ErrorCode.INVALID_TOPIC, "a topic name has 1 to 249 of a-z A-Z 0-9 . _ - and is neither . nor ..");
        }
        if (draft.topics().containsKey(name)) {
            return refused(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + name + " exists");
        }
        if (draft.deletions.now().containsKey(name)) {
            return refused(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + name + " is still being deleted");
        }
        return Optional.empty();
    }

    /** @param count of the wanted topic's partitions that are new */
    private Optional<Answer.Refused> refusal(ClusterDraft draft, TopicSpec wanted, int count, Set<Integer> brokers) {
        int liveBrokers = brokers.size();
        if (wanted.partitions() < 1 || wanted.partitions() > settings.maxPartitionsPerTopic()) {
            return refused(
                    ErrorCode.INVALID_PARTITIONS,
                    "a topic has 1 to " + settings.maxPartitionsPerTopic() + " partitions, not " + wanted.partitions());
        }
        if (wanted.replicationFactor() < 1 || wanted.replicationFactor() > liveBrokers) {
            return refused(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "the replication factor must be at least 1 and at most the " + liveBrokers
                            + " live brokers that are not drained, not " + wanted.replicationFactor());
        }
        Optional<String> tooLarge = size.objection(wanted, draft.format());
        if (tooLarge.isPresent()) {
            return refused(ErrorCode.INVALID_PARTITIONS, tooLarge.get());
        }
        if (!wanted.assignment().isEmpty() && wanted.assignment().size() != count) {
            return refused(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the assignment is for " + wanted.assignment().size() + " partitions, and " + count + " are new");
        }
        return Assignment.objection(wanted.assignment(), wanted.replicationFactor(), brokers)
                .flatMap(reason -> refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, reason))
                .or(() -> TopicRules.refusal(wanted.configs())
                        .or(() -> BatchSizeLimit.refusal(wanted.configs()))
                        .flatMap(reason -> refused(ErrorCode.INVALID_CONFIG, reason)))
                .or(() -> TopicRules.ofReadOnly(draft, wanted.name(), wanted.configs()))
                .or(() -> draft.topics().containsKey(wanted.name())
                        ? Optional.empty()
                        : tierRules.ofEnabling(draft, wanted.name(), wanted.configs()));
    }

    private static Optional<Answer.Refused> refused(ErrorCode error, String message) {
        return Optional.of(new Answer.Refused(error, message));
    }

    private SortedMap<Integer, VersionedState> newPartitions(
            ClusterDraft draft, Topic topic, List<List<Integer>> assignment, MirrorState mirror) {
        SortedMap<Integer, VersionedState> added = new TreeMap<>();
        int least = MirrorSteps.firstLeaderEpoch(mirror, draft.wallMs());
        int leaderEpoch = mirror.isMirror() ? least : Math.max(least, lowestLeaderEpoch(topic));
        for (List<Integer> replicas : assignment) {
            int number = topic.partitions().size() + added.size();
            added.put(number, new VersionedState(first(draft, topic, number, replicas, mirror, leaderEpoch), 0));
        }
        return added;
    }

    /**
     * A restored ZooKeeper may have forgotten a partition that is now added again. The {@link RestoreFence} has raised the topic's other
     * partitions above its epochs, which clients and stray logs still have (I23).
     */
    private static int lowestLeaderEpoch(Topic topic) {
        return topic.partitions().values().stream()
                .mapToInt(each -> each.state().leaderEpoch())
                .min()
                .orElse(0);
    }

    private PartitionState first(
            ClusterDraft draft, Topic topic, int number, List<Integer> replicas, MirrorState mirror, int leaderEpoch) {
        BrokerView view = draft.view();
        List<Member> isr = replicas.stream().map(view::entry).toList();
        return new PartitionState(
                topic.id(),
                new TopicPartition(topic.name(), number),
                replicas.getFirst(),
                leaderEpoch,
                0,
                replicas,
                isr,
                List.of(),
                rules.effectiveMinIsr(draft, topic.configs(), replicas.size()),
                draft.controllerEpoch(),
                Movement.NONE,
                TierChange.ofNewPartition(draft, topic, leaderEpoch),
                mirror);
    }

    private static void warnOfAlike(ClusterDraft draft, String name) {
        draft.topicTable()
                .alike(name)
                .ifPresent(other -> draft.notice(
                        Notice.Kind.TOPIC_NAMES_ALIKE, "topics " + name + " and " + other + " have the same metrics"));
    }
}
