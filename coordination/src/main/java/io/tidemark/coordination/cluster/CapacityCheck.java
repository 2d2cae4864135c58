package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicNames;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/** Refuses new replicas, partitions and topics for which the brokers or the cluster have no room. Used by one decision. */
final class CapacityCheck {
    /** A refusal names no more brokers, so that it stays readable. */
    private static final int NAMED_BROKERS = 3;

    private static final String REMEDY = "add brokers, delete topics, free disk space, or raise a broker's limit"
            + " (file descriptors, heap, max.partitions.per.broker)";

    private final SortedMap<Integer, BrokerRegistration> registrations;
    private final ClusterUsage usage;

    CapacityCheck(ClusterDraft draft) {
        registrations = draft.registrations.now();
        usage = ClusterUsage.of(draft);
    }

    /** How many more replicas a registered broker takes. */
    int room(int brokerId) {
        return capacity(brokerId).room(usage.replicasOn(brokerId));
    }

    /**
     * Against a new topic and its partitions. An internal topic is never refused: no group can read without it, and it is created only once.
     *
     * @param brokers among which the controller chooses, unless the request has an assignment
     */
    Optional<Answer.Refused> ofCreation(TopicSpec wanted, Set<Integer> brokers) {
        return TopicNames.isInternal(wanted.name())
                ? Optional.empty()
                : ofTopic(wanted).or(() -> ofPartitions(wanted, wanted.partitions(), brokers));
    }

    /** How many replicas of a topic that {@link #ofCreation} admits each broker takes: any number, if the topic does not fit otherwise. */
    IntUnaryOperator roomFor(TopicSpec wanted, Set<Integer> brokers) {
        return ofPlacement(wanted.partitions(), wanted.replicationFactor(), brokers)
                        .isEmpty()
                ? this::room
                : brokerId -> wanted.partitions();
    }

    /** Against so many more partitions with that mirror state. */
    Optional<Answer.Refused> ofMirrors(MirrorState mirror, int count) {
        return mirror.mode() == MirrorState.Mode.NONE ? Optional.empty() : of(ClusterLimit.MIRROR_PARTITIONS, count);
    }

    /** Against a new topic, apart from its partitions. */
    Optional<Answer.Refused> ofTopic(TopicSpec wanted) {
        return of(ClusterLimit.TOPICS, 1)
                .or(() -> of(ClusterLimit.TOPIC_NAME_BYTES, ClusterUsage.nameBytes(wanted.name())))
                .or(() -> of(ClusterLimit.TOPIC_OVERRIDE_BYTES, ClusterUsage.overrideBytes(wanted.configs())));
    }

    /**
     * Against new partitions of the wanted topic.
     *
     * @param brokers among which the controller chooses, unless the request has an assignment
     */
    Optional<Answer.Refused> ofPartitions(TopicSpec wanted, int count, Set<Integer> brokers) {
        int factor = wanted.replicationFactor();
        return of(ClusterLimit.PARTITIONS, count)
                .or(() -> of(ClusterLimit.REPLICAS, (long) count * factor))
                .or(() -> wanted.assignment().isEmpty()
                        ? ofPlacement(count, factor, brokers)
                        : ofBrokers(wanted.assignment()));
    }

    /** Against a new replica on each registered broker in each of the lists. */
    Optional<Answer.Refused> ofBrokers(List<List<Integer>> added) {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        added.forEach(brokers -> brokers.forEach(id -> counts.merge(id, 1, Integer::sum)));
        return counts.entrySet().stream()
                .filter(each -> each.getValue() > room(each.getKey()))
                .findFirst()
                .map(each -> refused(describe(each.getKey()) + ", and cannot take " + each.getValue()
                        + " more: choose other brokers, " + REMEDY));
    }

    /** Against so much more of one limit. */
    Optional<Answer.Refused> of(ClusterLimit limit, long added) {
        return usage.excess(limit, added).map(CapacityCheck::refused);
    }

    /** A broker holds at most one replica of each partition, so more room than that does not help. */
    private Optional<Answer.Refused> ofPlacement(int partitions, int replicationFactor, Set<Integer> brokers) {
        long needed = (long) partitions * replicationFactor;
        long usable =
                brokers.stream().mapToLong(id -> Math.min(partitions, room(id))).sum();
        if (usable >= needed) {
            return Optional.empty();
        }
        String fullest = brokers.stream()
                .filter(id -> room(id) < partitions)
                .sorted(Comparator.comparingInt(this::room))
                .limit(NAMED_BROKERS)
                .map(this::describe)
                .collect(Collectors.joining("; "));
        return Optional.of(refused("the brokers have room for " + usable + " of the " + needed + " new replicas ("
                + fullest + "): ask for fewer, " + REMEDY));
    }

    private String describe(int brokerId) {
        BrokerCapacity capacity = capacity(brokerId);
        return !capacity.hasDiskSpace()
                ? "broker " + brokerId + " is low on disk space"
                : "broker " + brokerId + " has " + usage.replicasOn(brokerId) + " of at most " + capacity.maxReplicas()
                        + " replicas";
    }

    private BrokerCapacity capacity(int brokerId) {
        return Objects.requireNonNull(registrations.get(brokerId)).capacity();
    }

    private static Answer.Refused refused(String message) {
        return new Answer.Refused(ErrorCode.POLICY_VIOLATION, message);
    }
}
