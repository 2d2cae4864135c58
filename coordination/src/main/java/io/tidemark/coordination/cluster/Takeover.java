package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Makes the autopilot give up the partitions that another caller wants, and no others (A5). Its moves end in the decision that accepts the
 * caller's, so a partition never has two open moves, and the autopilot cannot take it back in between. Used by one decision.
 */
final class Takeover {
    private final ClusterDraft draft;
    private final ReplicaChange replicas;
    private final SortedMap<TopicPartition, Yielding> yielding = new TreeMap<>();

    /** @param end the next step if the move were cancelled */
    private record Yielding(String id, PartitionMove move, MoveSteps.Next end) {
        boolean changesReplicas() {
            return !end.replicas().isEmpty();
        }
    }

    Takeover(ClusterDraft draft, ReplicaChange replicas) {
        this.draft = draft;
        this.replicas = replicas;
        for (Reassignment each : autopilots()) {
            MoveSteps steps = new MoveSteps(draft, each);
            for (PartitionMove move : each.openMoves()) {
                MoveSteps.Next end = steps.next(move, Mark.CANCELLING, draft.partition(move.partition()));
                if (end.action() != MoveSteps.Action.COPY && draft.rules().keeps(SafetyRule.OPERATOR_GOES_FIRST)) {
                    yielding.put(move.partition(), new Yielding(each.id(), move, end));
                }
            }
        }
    }

    /** Whether the autopilot has an open move of the partition, and I21 lets it end now. */
    boolean frees(TopicPartition partition) {
        return yielding.containsKey(partition);
    }

    /** Whether the caller planned from the origin of a move that is under way, whose writes have raised the partition epoch. */
    boolean isFromOrigin(PartitionMove wanted) {
        Yielding other = yielding.get(wanted.partition());
        return other != null
                && other.changesReplicas()
                && wanted.from().equals(other.move().from());
    }

    /** An older command takes a replica that is being added for a lasting one, and so plans a target that is too long. */
    Optional<Answer.Refused> miscounted(PartitionMove wanted) {
        return Optional.ofNullable(yielding.get(wanted.partition()))
                .filter(other -> other.changesReplicas()
                        && wanted.from().size() > other.move().from().size()
                        && wanted.to().size() == wanted.from().size())
                .map(other -> new Answer.Refused(
                        ErrorCode.REASSIGNMENT_IN_PROGRESS,
                        "the plan counts a replica that the autopilot is adding to " + wanted.partition()
                                + ", and would raise the replication factor: plan with a newer command, or after: tidemark reassign cancel "
                                + other.id()));
    }

    /** The move from where the autopilot leaves the partition. */
    PartitionMove rebased(PartitionMove wanted) {
        Yielding other = yielding.get(wanted.partition());
        return other == null || !other.changesReplicas()
                ? wanted
                : new PartitionMove(
                        wanted.topicId(),
                        wanted.partition(),
                        wanted.partitionEpoch(),
                        other.end().replicas(),
                        wanted.to());
    }

    /** The brokers that need room for the move, which is reserved already where the autopilot was adding the partition. */
    List<Integer> needRoom(PartitionMove wanted) {
        Yielding other = yielding.get(wanted.partition());
        return wanted.adding().stream()
                .filter(id -> other == null || !other.move().adding().contains(id))
                .toList();
    }

    /** Ends the autopilot's moves of these partitions. Call before the caller's are stored. */
    void take(List<PartitionMove> moves) {
        Set<TopicPartition> wanted = new TreeSet<>();
        moves.forEach(move -> wanted.add(move.partition()));
        for (Reassignment each : autopilots()) {
            if (each.openMoves().stream().anyMatch(move -> wanted.contains(move.partition()))) {
                // If the controller dies between these writes, the next one must not begin the moves again.
                endAll(draft.putReassignmentFirst(each.cancelling(move -> wanted.contains(move.partition()))), wanted);
            }
        }
    }

    private void endAll(Reassignment cancelling, Set<TopicPartition> wanted) {
        List<Mark> marks = new ArrayList<>(cancelling.marks());
        for (int index = 0; index < marks.size(); index++) {
            TopicPartition partition = cancelling.spec().moves().get(index).partition();
            if (!marks.get(index).hasEnded() && wanted.contains(partition)) {
                marks.set(index, end(Objects.requireNonNull(yielding.get(partition))));
            }
        }
        ReassignmentRequests.store(draft, cancelling.with(cancelling.state(), marks));
    }

    /** Pending deletions stay in the partition's state, and the caller's move waits for them. */
    private Mark end(Yielding other) {
        if (other.end().action() == MoveSteps.Action.ABANDON) {
            return Mark.TOPIC_DELETED;
        }
        PartitionState state =
                Objects.requireNonNull(draft.partition(other.move().partition()));
        List<Integer> last = state.replicas();
        if (other.changesReplicas()) {
            last = other.end().replicas();
            replicas.arrive(draft, state, last);
        }
        return last.equals(other.move().to()) ? Mark.DONE : Mark.CANCELLED;
    }

    private List<Reassignment> autopilots() {
        return draft.reassignments.now().values().stream()
                .filter(each -> each.isAutopilots() && !each.state().hasEnded())
                .toList();
    }
}
