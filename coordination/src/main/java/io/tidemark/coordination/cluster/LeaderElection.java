package io.tidemark.coordination.cluster;

import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses a new leader for a partition from its recorded state. The first rule that applies decides. Within a rule,
 * replicas rank in assignment order, with drained and impaired brokers last, and just before them those that lack a tiered
 * partition's store. A slow broker still serves, so it ranks before all of these.
 *
 * <ol>
 *   <li>A live member of the ISR with a valid entry.
 *   <li>A live eligible member with a valid entry. It becomes the whole ISR.
 *   <li>No leader while a {@link RecoveryElection} is possible: all entries are void and all their brokers are live.
 *   <li>If the topic allows unclean elections, any live replica. It becomes the whole ISR, with its current incarnation
 *       (I14).
 *   <li>No leader.
 * </ol>
 *
 * <p>There is no unclean election while an in-sync or eligible broker is {@linkplain BrokerView#isInQuestion in
 * question}, because it may be back in a moment.
 */
final class LeaderElection {
    private final BrokerView view;

    LeaderElection(BrokerView view) {
        this.view = view;
    }

    /** How a leader was found. */
    enum Kind {
        CLEAN,
        ELIGIBLE,
        UNCLEAN,
        NOBODY
    }

    /** Whether the topic lets a replica lead that may lack acknowledged records. */
    enum Unclean {
        ALLOWED,
        FORBIDDEN
    }

    /**
     * @param isr the ISR that the leader starts with
     */
    record Outcome(Kind kind, int leader, List<Member> isr) {}

    /** Elects a leader for {@code partition}, given the remaining members {@code isr} of its ISR. */
    Outcome elect(PartitionState partition, List<Member> isr, Unclean unclean) {
        Optional<Member> inSync = preferred(partition, isr);
        if (inSync.isPresent()) {
            return new Outcome(Kind.CLEAN, inSync.get().brokerId(), isr);
        }
        List<Member> eligible = EligibleSet.after(partition, isr);
        Optional<Member> outside = preferred(partition, eligible);
        if (outside.isPresent()) {
            return new Outcome(Kind.ELIGIBLE, outside.get().brokerId(), List.of(outside.get()));
        }
        if (unclean == Unclean.ALLOWED && isHopeless(isr, eligible)) {
            Optional<Integer> any =
                    partition.replicas().stream().filter(view::isLive).min(byPreference(partition));
            if (any.isPresent()) {
                return new Outcome(Kind.UNCLEAN, any.get(), List.of(view.entry(any.get())));
            }
        }
        return new Outcome(Kind.NOBODY, PartitionState.NO_LEADER, isr);
    }

    /** The first electable member in assignment order; drained and impaired brokers come last. */
    Optional<Member> preferred(PartitionState partition, List<Member> members) {
        return partition.replicas().stream()
                .flatMap(replica -> members.stream().filter(member -> member.brokerId() == replica))
                .filter(view::isElectable)
                .min(Comparator.comparing(Member::brokerId, byPreference(partition)));
    }

    /** The successor if the leader were drained: another electable member that is neither drained nor, unless only slow, impaired. */
    Optional<Member> relief(PartitionState partition, List<Member> isr) {
        return preferred(
                partition,
                isr.stream()
                        .filter(member -> member.brokerId() != partition.leader() && !view.isDrained(member.brokerId()))
                        .filter(member -> !mayFail(member.brokerId()))
                        .toList());
    }

    private boolean mayFail(int brokerId) {
        return view.impairment(brokerId).isPresent() && !view.isSlow(brokerId);
    }

    private Comparator<Integer> byPreference(PartitionState partition) {
        return Comparator.<Integer, Boolean>comparing(view::isUnresponsive)
                .thenComparing(this::mayFail)
                .thenComparing(view::isDrained)
                .thenComparing(id -> view.lacksStore(partition, id))
                .thenComparing(view::isSlow)
                .thenComparingInt(partition.replicas()::indexOf);
    }

    private boolean isHopeless(List<Member> isr, List<Member> eligible) {
        boolean allHere = Stream.concat(isr.stream(), eligible.stream()).allMatch(each -> view.isLive(each.brokerId()));
        boolean anyInQuestion =
                Stream.concat(isr.stream(), eligible.stream()).anyMatch(each -> view.isInQuestion(each.brokerId()));
        return !allHere && !anyInQuestion;
    }
}
