package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Ownership;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Moves a KIP-848 member toward its target: it gives up partitions, confirms that, and only then enters the target's epoch. */
final class Reconciliation {
    private Reconciliation() {}

    /** The member's ownership after this heartbeat. {@code isOwned} says whether any member held a partition before it. */
    static Ownership next(
            ConsumerMember member,
            int targetEpoch,
            ConsumerHeartbeat request,
            Predicate<PartitionId> isOwned,
            SafetyRules rules) {
        Ownership next = step(member, targetEpoch, request, isOwned, rules);
        long grantedAt = member.ownership().grantedAt();
        SortedSet<PartitionId> owned = request.owned();
        // Also if the response only repeats the assignment: the earlier one may have been lost.
        boolean grants = request.sequence() > grantedAt
                && !(owned == null ? member.ownership().assigned().keySet() : owned)
                        .containsAll(next.assigned().keySet());
        return next.withGrantedAt(grants ? request.sequence() : grantedAt);
    }

    /** Whether the member may have taken up partitions since it sent this heartbeat, which then says nothing about what it reads. */
    static boolean isOutdated(Ownership current, ConsumerHeartbeat request, SafetyRules rules) {
        return request.sequence() > 0
                && request.sequence() <= current.grantedAt()
                && rules.keeps(SafetyRule.LATE_HEARTBEAT_RELEASES_NOTHING);
    }

    private static Ownership step(
            ConsumerMember member,
            int targetEpoch,
            ConsumerHeartbeat request,
            Predicate<PartitionId> isOwned,
            SafetyRules rules) {
        Ownership current = member.ownership();
        SortedSet<PartitionId> owned = isOutdated(current, request, rules) ? null : request.owned();
        if (mayHoldAny(owned, current.revoking())) {
            return current;
        }
        if (current.epoch() == targetEpoch
                && current.revoking().isEmpty()
                && current.assigned().keySet().equals(member.target())) {
            return current;
        }
        SortedMap<PartitionId, Integer> assigned = new TreeMap<>();
        SortedMap<PartitionId, Integer> revoking = new TreeMap<>();
        current.assigned()
                .forEach((partition, since) ->
                        (member.target().contains(partition) ? assigned : revoking).put(partition, since));
        if (mayHoldAny(owned, revoking) && rules.keeps(SafetyRule.REVOCATION_IS_CONFIRMED)) {
            return new Ownership(current.epoch(), current.previousEpoch(), assigned, revoking);
        }
        for (PartitionId partition : member.target()) {
            if (!isOwned.test(partition)
                    || current.revoking().containsKey(partition)
                    || !rules.keeps(SafetyRule.ASSIGNED_WHEN_RELEASED)) {
                assigned.putIfAbsent(partition, targetEpoch);
            }
        }
        // The request's epoch is the last one that the member is known to have, however many responses are lost.
        int previousEpoch = current.epoch() == targetEpoch ? current.previousEpoch() : request.epoch();
        return new Ownership(targetEpoch, previousEpoch, assigned, Collections.emptySortedMap());
    }

    /**
     * A guest's ownership after a join. Any change gives it a new epoch, if need be one above the target's: its heartbeats report only that
     * number, so nothing else would show that it has missed the change, as after a join that arrived late.
     */
    static Ownership ofGuest(
            ConsumerMember guest, int targetEpoch, SortedSet<PartitionId> owned, Predicate<PartitionId> isOwned) {
        Ownership current = guest.ownership();
        SortedMap<PartitionId, Integer> held = new TreeMap<>(current.assigned());
        held.putAll(current.revoking());
        SortedSet<PartitionId> available = new TreeSet<>(guest.target());
        available.removeIf(partition -> isOwned.test(partition) && !held.containsKey(partition));
        // It reads the others from their committed offsets again, so its earlier generations may no longer commit them.
        held.keySet().retainAll(owned);
        SortedMap<PartitionId, Integer> revoking = new TreeMap<>(held);
        revoking.keySet().removeAll(available);
        boolean isSame = available.equals(current.assigned().keySet()) && revoking.equals(current.revoking());
        int epoch = isSame ? targetEpoch : Math.max(targetEpoch, current.epoch() + 1);
        SortedMap<PartitionId, Integer> assigned = new TreeMap<>();
        available.forEach(partition -> assigned.put(partition, held.getOrDefault(partition, epoch)));
        return new Ownership(epoch, epoch, assigned, revoking);
    }

    private static boolean mayHoldAny(@Nullable SortedSet<PartitionId> owned, Map<PartitionId, Integer> partitions) {
        return !partitions.isEmpty() && (owned == null || owned.stream().anyMatch(partitions::containsKey));
    }

    /** The previous epoch means that a response was lost. It is accepted if the member claims no more than it holds. */
    static boolean acceptsEpoch(Ownership current, ConsumerHeartbeat request) {
        SortedSet<PartitionId> owned = request.owned();
        return request.epoch() == current.epoch()
                || (request.epoch() == current.previousEpoch()
                        && owned != null
                        && owned.stream().allMatch(partition -> current.heldSince(partition, current.epoch())));
    }
}
