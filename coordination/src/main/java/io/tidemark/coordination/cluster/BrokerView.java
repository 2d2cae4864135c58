package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of each broker at the time of a decision, and what that state allows. A broker's <em>places</em> are its
 * leaderships and ISR memberships.
 *
 * <pre>
 *                      keeps its places   is elected, admitted   listed and pushed to
 *   registered         yes                yes                    yes
 *   drained            in in-sync sets    leads as a last resort yes
 *   impaired           see Demotion       leads as a last resort yes
 *   in question        yes                no                     yes
 *   shutting down      what nobody else   no                     yes
 *                      can take
 *   storage failed,    no                 no                     until its node goes
 *   died
 *   restarted          no                 yes                    yes
 *   lost               no                 no                     no
 * </pre>
 *
 * @param restarted registered brokers whose process differs from the last one recorded. The old process's places are
 *     lost, whatever the new one can prove about its logs (KAFKA-7235)
 */
record BrokerView(ClusterState.Brokers brokers, SortedSet<Integer> restarted) {

    /** Whether the broker is registered and is not shutting down, failed or dead. */
    boolean isLive(int brokerId) {
        return brokers.registrations().containsKey(brokerId) && departure(brokerId) == null;
    }

    /** Whether the process that held the broker's leaderships and ISR memberships is gone. */
    boolean isLost(int brokerId) {
        Departure.Reason departure = departure(brokerId);
        return restarted.contains(brokerId)
                || (departure != null && departure.isLoss())
                || !(brokers.registrations().containsKey(brokerId) || isInQuestion(brokerId));
    }

    /** Whether the broker has no ZooKeeper node but is not yet considered lost. */
    boolean isInQuestion(int brokerId) {
        return brokers.questions().containsKey(brokerId);
    }

    /** Whether the broker is shutting down. Until it stops, it serves only what no other broker can. */
    boolean isShuttingDown(int brokerId) {
        return departure(brokerId) == Departure.Reason.SHUTTING_DOWN;
    }

    /** Whether the broker is drained: it leads only where no other can, and gets no new replicas. */
    boolean isDrained(int brokerId) {
        return brokers.stored().policy().drained().contains(brokerId);
    }

    /** What is wrong with the broker's registered process, if anything. */
    Optional<Impairment> impairment(int brokerId) {
        Impairment impairment = brokers.impairments().get(brokerId);
        if (impairment == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(brokers.registrations().get(brokerId))
                .filter(registration -> registration.processNonce() == impairment.processNonce())
                .map(registration -> impairment);
    }

    /** Whether the broker is registered and confirmed to be unable to serve. */
    boolean isUnresponsive(int brokerId) {
        return isAt(brokerId, Impairment.Level.UNRESPONSIVE);
    }

    /** Whether the broker is demoted as slow: see {@link SlowDemotion}. */
    boolean isSlow(int brokerId) {
        return isAt(brokerId, Impairment.Level.SLOW);
    }

    /** Whether the broker is neither unresponsive nor suspected of it. */
    boolean responds(int brokerId) {
        return !isUnresponsive(brokerId) && !isAt(brokerId, Impairment.Level.SUSPECT);
    }

    private boolean isAt(int brokerId, Impairment.Level level) {
        return impairment(brokerId).filter(found -> found.level() == level).isPresent();
    }

    StoreReport store(int brokerId) {
        return brokers.stores().getOrDefault(brokerId, StoreReport.NONE);
    }

    /** Whether the partition is tiered, and the broker cannot reach the store or lately could not. */
    boolean lacksStore(PartitionState partition, int brokerId) {
        return partition.tier().isTiered() && store(brokerId).state() != StoreReport.State.OK;
    }

    /** Ids of the brokers that ever registered and were not removed; a copy. */
    SortedSet<Integer> known() {
        SortedSet<Integer> ids = new TreeSet<>(brokers.incarnations().keySet());
        ids.removeAll(brokers.stored().policy().removed());
        return ids;
    }

    /** Whether the entry has the broker's current incarnation, and so refers to its current logs (I11). */
    boolean isValid(Member entry) {
        Incarnation recorded = brokers.incarnations().get(entry.brokerId());
        return recorded != null && recorded.number() == entry.incarnation();
    }

    /** Whether the entry allows its broker to lead: the broker is live and the entry is valid. */
    boolean isElectable(Member entry) {
        return isLive(entry.brokerId()) && isValid(entry);
    }

    /** In how many racks those of the brokers are that are registered. */
    long countRacks(List<Integer> brokerIds) {
        return brokerIds.stream()
                .flatMap(id -> Stream.ofNullable(brokers.registrations().get(id)))
                .map(BrokerRegistration::rack)
                .distinct()
                .count();
    }

    /** Whether {@code brokerEpoch} is that of the broker's current registration. */
    boolean isCurrent(int brokerId, long brokerEpoch) {
        BrokerRegistration registration = brokers.registrations().get(brokerId);
        return registration != null && registration.brokerEpoch() == brokerEpoch;
    }

    /** An ISR entry for a live broker, with its current incarnation. */
    Member entry(int brokerId) {
        Incarnation recorded = brokers.incarnations().get(brokerId);
        if (recorded == null) {
            throw new IllegalStateException("broker " + brokerId + " is live and has no incarnation");
        }
        return recorded.member();
    }

    private Departure.@Nullable Reason departure(int brokerId) {
        Departure departure = brokers.departures().get(brokerId);
        return departure != null && isCurrent(brokerId, departure.brokerEpoch()) ? departure.reason() : null;
    }
}
