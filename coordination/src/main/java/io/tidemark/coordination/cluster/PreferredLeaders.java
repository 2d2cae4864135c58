package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.LeaderTransferRequested;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Leaders that change because somebody wants it: an operator names one, or the schedule gives each partition back to the
 * first replica of its assignment. Only a live valid member of the ISR that is not drained is taken; the ISR stays.
 * An operator may also name an eligible replica, which becomes the only member of the ISR, or a broker in its hold-down.
 */
final class PreferredLeaders {
    private PreferredLeaders() {}

    /** An operator's wish. */
    static void onTransfer(ClusterDraft draft, LeaderTransferRequested request) {
        PartitionState current = draft.partition(request.partition());
        if (current == null) {
            draft.refuse(request.token(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no partition " + request.partition());
        } else if (current.leader() == request.toBroker()) {
            draft.reply(request.token(), new Answer.LeaderTransferred(current.leaderEpoch()));
        } else if (draft.view().isDrained(request.toBroker())) {
            draft.refuse(request.token(), ErrorCode.INELIGIBLE_REPLICA, "broker " + request.toBroker() + " is drained");
        } else if (draft.view().isUnresponsive(request.toBroker())) {
            draft.refuse(
                    request.token(), ErrorCode.INELIGIBLE_REPLICA, "broker " + request.toBroker() + " is unresponsive");
        } else if (draft.view().isSlow(request.toBroker())) {
            draft.refuse(request.token(), ErrorCode.INELIGIBLE_REPLICA, "broker " + request.toBroker() + " is slow");
        } else {
            transfer(draft, current, request);
        }
    }

    /** An eligible replica has every committed record, also while the old leader runs: see {@link Demotion}. */
    private static void transfer(ClusterDraft draft, PartitionState current, LeaderTransferRequested request) {
        int target = request.toBroker();
        Optional<List<Member>> isr = electable(draft.view(), current.isr(), target)
                .map(member -> current.isr())
                .or(() -> electable(draft.view(), current.eligible(), target).map(List::of));
        if (isr.isEmpty()) {
            draft.refuse(
                    request.token(),
                    ErrorCode.INELIGIBLE_REPLICA,
                    "broker " + target + " is not a live member of the in-sync set " + current.isrIds() + " of "
                            + request.partition() + ", nor a live eligible replica");
            return;
        }
        PartitionState moved = draft.changes().leader(current, target, isr.get());
        if (StoreHandOver.successor(draft.view(), moved).isPresent()) {
            draft.refuse(
                    request.token(),
                    ErrorCode.INELIGIBLE_REPLICA,
                    "broker " + target + " cannot reach the store of tiered topics");
            return;
        }
        if (request.effect() == ClusterEvent.Effect.APPLIED) {
            draft.put(moved);
            if (!current.inIsr(target)) {
                PartitionReconciler.report(draft, moved, LeaderElection.Kind.ELIGIBLE);
            }
        }
        draft.reply(request.token(), new Answer.LeaderTransferred(moved.leaderEpoch()));
    }

    /** Gives every partition that has a leader and does not move to the first replica, where that may lead. */
    static void elect(ClusterDraft draft) {
        elect(draft, brokerId -> true);
    }

    /** The same for the partitions whose first replica is one of {@code brokers}. */
    static void elect(ClusterDraft draft, IntPredicate brokers) {
        BrokerView view = draft.view();
        draft.forEachPartition(partition -> {
            int preferred = partition.replicas().getFirst();
            if (brokers.test(preferred)
                    && partition.hasLeader()
                    && !partition.movement().isUnderWay()
                    && partition.leader() != preferred
                    && mayLead(view, partition, preferred)) {
                draft.put(draft.changes().leader(partition, preferred, partition.isr()));
            }
        });
    }

    /** Whether a preferred election may choose the broker. */
    static boolean mayLead(BrokerView view, PartitionState partition, int brokerId) {
        return electable(view, partition.isr(), brokerId).isPresent()
                && !view.isDrained(brokerId)
                && !view.lacksStore(partition, brokerId)
                && view.impairment(brokerId).isEmpty();
    }

    private static Optional<Member> electable(BrokerView view, List<Member> members, int brokerId) {
        return members.stream()
                .filter(member -> member.brokerId() == brokerId && view.isElectable(member))
                .findFirst();
    }
}
