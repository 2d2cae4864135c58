package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Move;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** What operators are told of reassignments. Pure. */
public final class ReassignmentReport {
    private ReassignmentReport() {}

    /** Those that have not ended, the oldest first. */
    public static List<ReassignmentStatus> underWay(ClusterState state) {
        return of(
                new ClusterDraft(state),
                state.reassignments().values().stream()
                        .filter(each -> !each.state().hasEnded())
                        .toList());
    }

    /** The partitions whose step is {@link Step#SWITCHING_LEADER}. */
    static Set<TopicPartition> switchingLeader(ClusterDraft draft) {
        return draft.reassignments.now().values().stream()
                .filter(each -> !each.state().hasEnded())
                .flatMap(each -> status(draft, each).moves().stream())
                .filter(each -> each.step() == Step.SWITCHING_LEADER)
                .map(each -> each.move().partition())
                .collect(Collectors.toSet());
    }

    static List<ReassignmentStatus> of(ClusterDraft draft, Collection<Reassignment> reassignments) {
        return reassignments.stream()
                .sorted(Comparator.comparingLong(Reassignment::acceptedAtMs))
                .map(each -> status(draft, each))
                .toList();
    }

    static ReassignmentStatus status(ClusterDraft draft, Reassignment reassignment) {
        ReassignmentSpec spec = reassignment.spec();
        MoveSteps steps = new MoveSteps(draft, reassignment);
        List<Move> moves = new ArrayList<>();
        List<Move> open = new ArrayList<>();
        MoveBatch batch = new MoveBatch(draft, spec);
        for (int index = 0; index < spec.moves().size(); index++) {
            PartitionMove move = spec.moves().get(index);
            Mark mark = reassignment.marks().get(index);
            MoveSteps.Next next = switch (mark) {
                case OPEN, CANCELLING -> steps.next(move, mark, draft.partition(move.partition()));
                case DONE -> new MoveSteps.Next(MoveSteps.Action.END_DONE);
                case CANCELLED -> new MoveSteps.Next(MoveSteps.Action.END_CANCELLED);
                case TOPIC_DELETED -> new MoveSteps.Next(MoveSteps.Action.ABANDON);
            };
            moves.add(
                    next.isBlocked()
                            ? new Move(move, Step.BLOCKED, next.obstacle())
                            : told(draft, reassignment, move, next.action()));
            if (!mark.hasEnded()) {
                open.add(moves.get(index));
                batch.count(move, next.action());
            }
        }
        boolean blocked = reassignment.state() == State.RUNNING && !open.isEmpty() && isStuck(open, batch);
        return new ReassignmentStatus(
                spec.id(),
                spec.owner(),
                blocked ? State.BLOCKED : reassignment.state(),
                spec.throttleBytesPerSecond(),
                spec.batchSize(),
                spec.movesPerBroker(),
                spec.window(),
                reassignment.acceptedAtMs(),
                reassignment.blockedSinceMs(),
                moves,
                reassignment.note().duty(),
                reassignment.note().reason(),
                reassignment.note().endedAtMs());
    }

    /** Whether each move is blocked, or queued behind blocked ones. */
    private static boolean isStuck(List<Move> open, MoveBatch batch) {
        return open.stream()
                .allMatch(each ->
                        each.step() == Step.BLOCKED || (each.step() == Step.QUEUED && !batch.hasRoomFor(each.move())));
    }

    private static Move told(ClusterDraft draft, Reassignment of, PartitionMove move, MoveSteps.Action action) {
        return switch (action) {
            case BEGIN -> new Move(move, Step.QUEUED, "");
            case COPY, REVERT -> new Move(move, Step.COPYING, "");
            case COMPLETE -> {
                int leader = Objects.requireNonNull(draft.partition(move.partition()))
                        .leader();
                yield new Move(move, leader == move.to().getFirst() ? Step.IN_SYNC : Step.SWITCHING_LEADER, "");
            }
            case AWAIT_DELETION -> new Move(move, Step.DELETING_OLD, "");
            case END_DONE -> new Move(move, Step.DONE, "");
            case END_CANCELLED ->
                new Move(
                        move,
                        Step.CANCELLED,
                        of.isAutopilots() && of.note().overruledAtMs() == 0
                                ? "withdrawn by the autopilot"
                                : "cancelled by an operator");
            case ABANDON -> new Move(move, Step.CANCELLED, "its topic was deleted");
        };
    }
}
