package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StopObstacle;
import io.tidemark.model.StopObstacle.Kind;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.Exclusion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/**
 * Whether brokers can be stopped together: each of their partitions keeps its min ISR of live valid members, and
 * is not having its leader switched by a reassignment, and every other broker is live, in sync and not drained. A broker that is
 * not registered counts as down until it is removed or {@linkplain EmptiedBrokers emptied}. A controller that has not settled yet answers no request, so neither this one.
 */
final class StopCheck {
    /** Bounds the size of an answer. */
    private static final int MAX_OBSTACLES = 1_000;

    private StopCheck() {}

    static Answer answer(ClusterDraft draft, SortedSet<Integer> stopping) {
        if (stopping.isEmpty()) {
            return new Answer.Refused(ErrorCode.INVALID_REQUEST, "no broker id was given");
        }
        for (int brokerId : stopping) {
            Optional<Answer.Refused> unknown = BrokerCensus.unknown(draft, brokerId);
            if (unknown.isPresent()) {
                return unknown.get();
            }
        }
        List<StopObstacle> obstacles = new ArrayList<>();
        for (BrokerStatus other : new BrokerCensus(draft).all()) {
            if (!stopping.contains(other.id()) && other.state() != BrokerStatus.State.REMOVED && !other.emptied()) {
                ofBroker(other).ifPresent(obstacles::add);
            }
        }
        BrokerView view = draft.view();
        Exclusion exclusion = SlowDemotion.exclusion(view);
        Set<TopicPartition> switching = ReassignmentReport.switchingLeader(draft);
        draft.forEachPartition(partition -> {
            if (!Collections.disjoint(stopping, partition.replicas())) {
                ofPartition(view, partition, stopping, exclusion).ifPresent(obstacles::add);
                if (switching.contains(partition.partition())) {
                    String name = name(partition);
                    obstacles.add(new StopObstacle(
                            Kind.SWITCHING_LEADER, name, "a reassignment is switching the leader of " + name));
                }
            }
        });
        return new Answer.StopObstacles(obstacles.stream()
                .sorted(Comparator.comparing(StopObstacle::kind))
                .limit(MAX_OBSTACLES)
                .toList());
    }

    private static Optional<StopObstacle> ofBroker(BrokerStatus other) {
        String id = Integer.toString(other.id());
        if (other.state() != BrokerStatus.State.LIVE) {
            return obstacle(
                    Kind.BROKER_DOWN,
                    id,
                    "broker " + id + " is " + other.state().name().toLowerCase(Locale.ROOT));
        }
        if (!other.unresponsive().isEmpty()) {
            return obstacle(Kind.BROKER_DOWN, id, "broker " + id + " " + other.unresponsive());
        }
        if (other.drained()) {
            return obstacle(Kind.BROKER_DRAINED, id, "broker " + id + " is drained");
        }
        if (other.excluded() > 0 && other.excluded() == other.outOfSync()) {
            return obstacle(
                    Kind.BROKER_SLOW,
                    id,
                    "broker " + id + " is slow, so " + other.excluded()
                            + " of its replicas are kept out of sync; they return when the broker to stop is drained");
        }
        return other.outOfSync() == 0
                ? Optional.empty()
                : obstacle(
                        Kind.BROKER_RECOVERING,
                        id,
                        "broker " + id + " has " + other.outOfSync() + " of its replicas out of sync");
    }

    private static Optional<StopObstacle> ofPartition(
            BrokerView view, PartitionState partition, SortedSet<Integer> stopping, Exclusion exclusion) {
        long left = partition.isr().stream()
                .filter(member -> !stopping.contains(member.brokerId()) && view.isElectable(member))
                .count();
        // What the slow broker's return would mend is covered by the obstacle about that broker.
        boolean returns = SlowDemotion.keepsOut(exclusion, partition) && !stopping.contains(exclusion.brokerId());
        if (left + (returns ? 1 : 0) >= partition.effectiveMinIsr()) {
            return Optional.empty();
        }
        String name = name(partition);
        return left == 0
                ? obstacle(Kind.LAST_IN_SYNC, name, name + " would have no replica in sync")
                : obstacle(
                        Kind.UNDER_MIN_ISR,
                        name,
                        name + " would have " + left + " in sync, and acks=all needs " + partition.effectiveMinIsr());
    }

    private static String name(PartitionState partition) {
        return partition.partition().topic() + "/" + partition.partition().partition();
    }

    private static Optional<StopObstacle> obstacle(Kind kind, String subject, String text) {
        return Optional.of(new StopObstacle(kind, subject, text));
    }
}
