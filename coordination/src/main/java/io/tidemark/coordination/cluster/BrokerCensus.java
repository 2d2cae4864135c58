package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerStatus.State;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.Exclusion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** What each broker holds and leads at one moment of a decision, counted in one pass over the partitions. */
final class BrokerCensus {
    private final BrokerView view;
    private final Exclusion exclusion;
    private final SortedMap<Integer, Tally> tallies = new TreeMap<>();

    private static final class Tally {
        private int replicas;
        private int outOfSync;
        private int excluded;
        private int leaders;
        private final List<TopicPartition> pinned = new ArrayList<>();
    }

    BrokerCensus(ClusterDraft draft) {
        view = draft.view();
        exclusion = SlowDemotion.exclusion(view);
        draft.forEachPartition(this::count);
    }

    /** The refusal of a request that names no broker of the cluster. */
    static Optional<Answer.Refused> unknown(ClusterDraft draft, int brokerId) {
        SortedSet<Integer> known = draft.view().known();
        String why = draft.policy().removed().contains(brokerId) ? " was removed" : " has never registered";
        return known.contains(brokerId)
                ? Optional.empty()
                : Optional.of(new Answer.Refused(
                        ErrorCode.INVALID_REQUEST, "broker " + brokerId + why + "; the brokers are " + known));
    }

    /** Every broker that ever registered, by id. */
    List<BrokerStatus> all() {
        return view.brokers().incarnations().keySet().stream().map(this::of).toList();
    }

    /** One of them. */
    BrokerStatus of(int brokerId) {
        BrokerRegistration last = Objects.requireNonNull(
                        view.brokers().incarnations().get(brokerId))
                .registration();
        Tally tally = tally(brokerId);
        return new BrokerStatus(
                brokerId,
                state(brokerId),
                view.isDrained(brokerId),
                last.client(),
                last.rack(),
                last.brokerEpoch(),
                last.processNonce(),
                tally.replicas,
                tally.outOfSync,
                tally.leaders,
                tally.pinned,
                view.isUnresponsive(brokerId)
                        ? view.impairment(brokerId).orElseThrow().reason()
                        : "",
                view.isSlow(brokerId) ? view.impairment(brokerId).orElseThrow().reason() : "",
                tally.excluded,
                view.brokers().stored().policy().emptied().contains(brokerId));
    }

    private void count(PartitionState partition) {
        for (int replica : partition.replicas()) {
            tally(replica).replicas++;
            if (!partition.inIsr(replica) && !partition.isCatchingUp(replica)) {

                tally(replica).outOfSync++;
            }
        }
        if (SlowDemotion.keepsOut(exclusion, partition)) {
            tally(exclusion.brokerId()).excluded++;
        }
        if (partition.hasLeader()) {
            Tally leader = tally(partition.leader());
            leader.leaders++;
            if (new LeaderElection(view).relief(partition, partition.isr()).isEmpty()) {
                leader.pinned.add(partition.partition());
            }
        }
    }

    private Tally tally(int brokerId) {
        return tallies.computeIfAbsent(brokerId, id -> new Tally());
    }

    private State state(int brokerId) {
        if (view.isLive(brokerId)) {
            return State.LIVE;
        }
        if (view.isShuttingDown(brokerId)) {
            return State.STOPPING;
        }
        if (view.isInQuestion(brokerId)) {
            return State.UNREGISTERED;
        }
        return view.known().contains(brokerId) ? State.DOWN : State.REMOVED;
    }
}
