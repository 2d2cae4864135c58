package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.cluster.ClusterEvent.TierRestoreRequested;
import io.tidemark.core.config.BatchSizeLimit;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.KeepEverything;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.core.config.TieringKeys;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Brings a topic back from the bucket, under its old id (R9). Its generation and epochs are above all that the bucket has, and each
 * partition has a loss epoch and one in-sync member, so that its leader continues from the tier's end.
 *
 * <pre>
 *   no such topic                                       it is created
 *   its generation is above the bucket's, by a restore  nothing changes: the request was repeated
 *   the bucket's highest writer is its own              nothing changes, unless the operator insists
 *   otherwise                                           it is attached again, and gets the partitions that it lacks
 * </pre>
 */
final class TierRestoration {
    /** Leaves epochs for the elections to come. */
    private static final int HIGHEST_EPOCH = 2_100_000_000;

    private static final long HIGHEST_PRODUCER_ID = Long.MAX_VALUE / 2;

    private final TopicRules rules;
    private final TierRules tierRules;
    private final TopicChange topics;
    private final TopicSize size;
    private final PartitionReconciler reconciler;

    TierRestoration(
            TopicRules rules, TierRules tierRules, TopicChange topics, TopicSize size, PartitionReconciler reconciler) {
        this.rules = rules;
        this.tierRules = tierRules;
        this.topics = topics;
        this.size = size;
        this.reconciler = reconciler;
    }

    /** The numbers with which the partitions begin again. */
    private record Start(int generation, int leaderEpoch) {}

    Answer answer(ClusterDraft draft, TierRestoreRequested request) {
        TierRestore wanted = request.wanted();
        Optional<Answer.Refused> obstacle = rangeRefusal(wanted)
                .or(() -> Adoption.identityRefusal(draft, wanted.name(), wanted.topicId()))
                .or(() -> TierPurges.whilePending(draft, wanted.topicId()))
                .or(() -> deletionRefusal(draft, wanted));
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        Topic topic = draft.topics()
                .getOrDefault(
                        wanted.name(),
                        new Topic(wanted.name(), wanted.topicId(), 0, 0, new TreeMap<>(), new TreeMap<>()));
        if (isAttached(topic, wanted)) {
            return new Answer.TierRestored(false, TierChange.latest(topic).generation(), topic.configs());
        }
        TopicSpec spec = spec(draft, topic, wanted);
        Optional<Answer.Refused> refusal = refusal(draft, topic, spec);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Start start = start(draft, topic, wanted.highest());
        if (request.effect() == Effect.APPLIED) {
            raiseProducerIds(draft, wanted.highest().producerId());
            // Each full push would order the topic's deletion again. The old copies remain as strays.
            Optional.ofNullable(draft.pendingDeletions().get(topic.id())).ifPresent(draft::removePendingDeletion);
            write(draft, topic, spec, start);
        }
        return new Answer.TierRestored(true, start.generation(), spec.configs());
    }

    private static boolean isAttached(Topic topic, TierRestore wanted) {
        TierState tier = TierChange.latest(topic);
        TierRestore.Highest highest = wanted.highest();
        if (topic.partitions().size() < wanted.partitions() || tier.generation() < highest.generation()) {
            return false;
        }
        return tier.generation() > highest.generation()
                ? tier.lossEpoch() >= 0
                : !wanted.force() && highest.leaderEpoch() <= TierChange.highestEpoch(topic);
    }

    private static Start start(ClusterDraft draft, Topic topic, TierRestore.Highest highest) {
        int epoch = Math.max(highest.leaderEpoch(), TierChange.highestEpoch(topic));
        int generation = Math.max(highest.generation(), TierChange.latest(topic).generation());
        if (!draft.rules().keeps(SafetyRule.RESTORE_RAISES_GENERATION)) {
            return new Start(generation, epoch + 1);
        }
        // Clients and stray logs may know later epochs than the bucket does, so the epochs take the clock's floor too.
        int next = TierChange.nextGeneration(draft, Math.max(generation, epoch));
        return new Start(next, next);
    }

    private TopicSpec spec(ClusterDraft draft, Topic topic, TierRestore wanted) {
        VersionedState last = topic.partitions().get(topic.partitions().size() - 1);
        int factor = last == null || wanted.replicationFactor() != 0
                ? wanted.replicationFactor()
                : last.state().replicationFactor();
        int partitions = Math.max(wanted.partitions(), topic.partitions().size());
        return topics.withDefaults(
                draft, new TopicSpec(topic.name(), partitions, factor, configs(draft, topic, wanted)));
    }

    /**
     * Nothing expires until the operator says so: the records may have aged past their retention, and a topic that ZooKeeper remembers may
     * have the short one from before it was tiered. The brokers' disks keep no more than they did.
     */
    private SortedMap<String, String> configs(ClusterDraft draft, Topic topic, TierRestore wanted) {
        SortedMap<String, String> configs = new TreeMap<>(topic.configs());
        configs.putAll(wanted.stored());
        configs.entrySet().removeIf(each -> !StoredSettings.isTopicSetting(each.getKey(), each.getValue()));
        configs.put(TieringKeys.ENABLE, "true");
        SortedMap<String, String> overrides = KafkaConfigs.nearest(wanted.overrides());
        LogConfig before = tierRules.effective(draft.policy(), configs);
        configs.putAll(KeepEverything.overrides());
        configs.putAll(overrides);
        LogConfig after = tierRules.effective(draft.policy(), configs);
        RetentionConfig local = before.tiering().local(before.retention());
        boolean evicts = !after.tiering().copyDisabled();
        configs.put(
                TieringKeys.LOCAL_MS,
                localLimit(evicts, local.maxAgeMs(), after.retention().maxAgeMs()));
        configs.put(
                TieringKeys.LOCAL_BYTES,
                localLimit(evicts, local.maxBytes(), after.retention().maxBytes()));
        configs.putAll(overrides);
        return configs;
    }

    private static String localLimit(boolean evicts, long local, long whole) {
        boolean isShorter = local != RetentionConfig.UNLIMITED && (whole == RetentionConfig.UNLIMITED || local < whole);
        return Long.toString(evicts && isShorter ? local : TieringConfig.AS_RETENTION);
    }

    private Optional<Answer.Refused> refusal(ClusterDraft draft, Topic topic, TopicSpec spec) {
        if (!TieringKeys.isEnabled(spec.configs())) {
            return refused(ErrorCode.INVALID_CONFIG, "a restored topic needs " + TieringKeys.ENABLE + "=true");
        }
        Set<Integer> brokers = TopicChange.racks(draft.view()).keySet();
        CapacityCheck capacity = new CapacityCheck(draft);
        if (topic.partitions().isEmpty()) {
            return topics.refusalToAdopt(draft, spec, brokers).or(() -> capacity.ofCreation(spec, brokers));
        }
        int missing = spec.partitions() - topic.partitions().size();
        long growth = ClusterUsage.overrideBytes(spec.configs()) - ClusterUsage.overrideBytes(topic.configs());
        return TopicRules.refusal(spec.configs())
                .or(() -> BatchSizeLimit.refusal(spec.configs()))
                .flatMap(reason -> refused(ErrorCode.INVALID_CONFIG, reason))
                .or(() -> tierRules.ofEnabling(draft, topic.name(), spec.configs()))
                .or(() -> capacity.of(ClusterLimit.TOPIC_OVERRIDE_BYTES, growth))
                .or(() -> missing == 0
                        ? Optional.empty()
                        : TopicChange.growthRefusal(topic)
                                .or(() -> topics.refusalToAdopt(draft, spec, brokers))
                                .or(() -> capacity.ofPartitions(spec, missing, brokers)));
    }

    private static Optional<Answer.Refused> rangeRefusal(TierRestore wanted) {
        TierRestore.Highest highest = wanted.highest();
        if (wanted.partitions() < 1) {
            return refused(
                    ErrorCode.INVALID_PARTITIONS, "a topic has at least 1 partition, not " + wanted.partitions());
        }
        boolean inRange = highest.generation() > 0
                && Math.max(highest.generation(), highest.leaderEpoch()) < HIGHEST_EPOCH
                && highest.producerId() < HIGHEST_PRODUCER_ID;
        return inRange
                ? Optional.empty()
                : refused(
                        ErrorCode.INVALID_REQUEST,
                        "generation " + highest.generation() + ", leader epoch " + highest.leaderEpoch()
                                + " or producer id " + highest.producerId() + " is out of range");
    }

    private static Optional<Answer.Refused> deletionRefusal(ClusterDraft draft, TierRestore wanted) {
        return draft.deletions.now().values().stream()
                .filter(each -> each.topic().id().equals(wanted.topicId()))
                .findFirst()
                .flatMap(each -> refused(
                        ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + each.topic().name() + " is still being deleted"));
    }

    /**
     * A new producer with the id of a restored one would have its first batches taken for retries. Blocks that brokers already hold need
     * no recall: each term of either cluster began at the clock's floor, a thousand ids further for each millisecond.
     */
    private static void raiseProducerIds(ClusterDraft draft, long highest) {
        long floor = Math.max(highest + 1, ClockFloors.producerId(draft.wallMs()));
        if (floor > draft.producerIds().nextId()) {
            draft.putProducerIds(RestoreFence.NO_BROKER, floor);
        }
    }

    private void write(ClusterDraft draft, Topic topic, TopicSpec spec, Start start) {
        if (topic.partitions().isEmpty()) {
            addPartitions(
                    draft, new Topic(topic.name(), topic.id(), 0, 0, spec.configs(), new TreeMap<>()), spec, start);
            return;
        }
        Scope scope = new Scope(topic.name());
        draft.putConfigs(topic, spec.configs());
        draft.forEachPartition(
                scope, each -> draft.put(TierChange.attached(draft, each, start.generation(), start.leaderEpoch())));
        rules.applyMinIsr(draft, scope);
        reconciler.settle(draft, scope, new TreeSet<>());
        if (spec.partitions() > topic.partitions().size()) {
            addPartitions(draft, Objects.requireNonNull(draft.topics().get(topic.name())), spec, start);
        }
    }

    /** With partition epoch 0, for which brokers set stray copies of the id aside. */
    private void addPartitions(ClusterDraft draft, Topic topic, TopicSpec spec, Start start) {
        BrokerView view = draft.view();
        List<List<Integer>> assignment = Assignment.spreadWithin(
                TopicChange.racks(view),
                topic.partitions().values().stream()
                        .map(each -> each.state().replicas())
                        .toList(),
                spec.partitions() - topic.partitions().size(),
                spec.replicationFactor(),
                topic.id().low(),
                new CapacityCheck(draft)::room);
        SortedMap<Integer, VersionedState> added = new TreeMap<>();
        for (List<Integer> replicas : assignment) {
            int number = topic.partitions().size() + added.size();
            PartitionState state = new PartitionState(
                    topic.id(),
                    new TopicPartition(topic.name(), number),
                    replicas.getFirst(),
                    start.leaderEpoch(),
                    0,
                    replicas,
                    List.of(view.entry(replicas.getFirst())),
                    List.of(),
                    rules.effectiveMinIsr(draft, topic.configs(), replicas.size()),
                    draft.controllerEpoch(),
                    Movement.NONE,
                    new TierState(start.generation(), start.leaderEpoch()),
                    MirrorSteps.ofRecoveredPartition(topic.mirror()));
            added.put(number, new VersionedState(state, 0));
        }
        size.write(draft, spec, topic, added);
    }

    private static Optional<Answer.Refused> refused(ErrorCode error, String message) {
        return Optional.of(new Answer.Refused(error, message));
    }
}
