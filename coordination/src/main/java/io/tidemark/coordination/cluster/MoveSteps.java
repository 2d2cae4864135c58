package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of one partition's move (I21). It depends only on the partition's state and the move's mark, so
 * a new controller continues where the last one stopped. The first matching row decides:
 *
 * <pre>
 *   partition        when                                                       next
 *   gone                                                                        ABANDON
 *   under way        the autopilot's, and a new replica is in sync              COMPLETE or COPY (2)
 *   under way        cancelled, and the adding replicas can be spared (1)       REVERT
 *   under way        every replica of the target is live and validly in sync    COMPLETE
 *   under way                                                                   COPY, perhaps blocked
 *   at its origin    not cancelled, and the target is another list              BEGIN, perhaps blocked
 *   at rest          a live broker has yet to delete its copy                   AWAIT_DELETION
 *   at its target                                                               END_DONE
 *   at its origin                                                               END_CANCELLED
 * </pre>
 *
 * (1) None of them is in sync or eligible, so no acknowledgement depends on them; or min ISR replicas of the origin are
 * live and validly in sync.
 *
 * <p>(2) Once cancelled, it ends on its {@link BestReplicas}. A rebuild does so at once if they are its target: moves that
 * waited for a second dead broker would fill the batch, while the queued partitions take no writes.
 */
final class MoveSteps {
    private final BrokerView view;
    private final boolean keepsNewCopies;
    private final boolean rebuild;

    MoveSteps(ClusterDraft draft, Reassignment reassignment) {
        view = draft.view();
        keepsNewCopies = reassignment.isAutopilots() && draft.rules().keeps(SafetyRule.REPAIR_KEEPS_NEW_COPY);
        rebuild = reassignment.isRebuild();
    }

    /** The last column of the table. */
    enum Action {
        BEGIN,
        COPY,
        COMPLETE,
        REVERT,
        AWAIT_DELETION,
        END_DONE,
        END_CANCELLED,
        ABANDON;

        /** Whether the move occupies a slot in its batch, as it does while old and new copies both exist. */
        boolean isInBatch() {
            return this == COPY || this == COMPLETE || this == REVERT || this == AWAIT_DELETION;
        }
    }

    /**
     * @param obstacle a human-readable reason why the move is blocked; empty if it is not
     * @param replicas on which COMPLETE or REVERT ends the move
     */
    record Next(Action action, String obstacle, List<Integer> replicas) {
        Next(Action action, String obstacle) {
            this(action, obstacle, List.of());
        }

        Next(Action action) {
            this(action, "");
        }

        boolean isBlocked() {
            return !obstacle.isEmpty();
        }
    }

    /**
     * @param mark the mark of a move that has not ended
     */
    Next next(PartitionMove move, Mark mark, @Nullable PartitionState state) {
        if (state == null || !state.topicId().equals(move.topicId())) {
            return new Next(Action.ABANDON);
        }
        if (state.movement().isUnderWay()) {
            return underWay(move, mark, state);
        }
        boolean arrived = state.replicas().equals(move.to());
        if (!arrived && mark == Mark.OPEN) {
            Optional<String> drained = move.adding().stream()
                    .filter(view::isDrained)
                    .findFirst()
                    .map(broker -> "target broker " + broker + " is drained");
            return new Next(Action.BEGIN, drained.orElseGet(() -> obstacle(state, move.adding())));
        }
        if (state.movement().deleting().stream().anyMatch(view::isLive)) {
            return new Next(Action.AWAIT_DELETION);
        }
        return new Next(arrived ? Action.END_DONE : Action.END_CANCELLED);
    }

    private Next underWay(PartitionMove move, Mark mark, PartitionState state) {
        if (keepsNewCopies && move.adding().stream().anyMatch(state::inIsr)) {
            return withNewCopy(move, mark, state);
        }
        if (mark == Mark.CANCELLING && canSpareAdding(move, state)) {
            return new Next(Action.REVERT, "", move.from());
        }
        if (inSync(state, move.to()) == move.to().size()) {
            return new Next(Action.COMPLETE, "", move.to());
        }
        if (mark == Mark.CANCELLING) {
            boolean isOnlyEligible = state.hasLeader() && move.adding().stream().noneMatch(state::inIsr);
            return new Next(
                    Action.COPY,
                    "acknowledged records depend on the new replicas until " + state.effectiveMinIsr()
                            + " of the origin " + move.from() + " are in sync"
                            + (isOnlyEligible ? remedyBelowMinIsr(state) : ""));
        }
        return new Next(Action.COPY, obstacle(state, move.to()));
    }

    private Next withNewCopy(PartitionMove move, Mark mark, PartitionState state) {
        boolean isTargetInSync = inSync(state, move.to()) == move.to().size();
        boolean mayArrive = rebuild || isTargetInSync;
        String obstacle = mark == Mark.CANCELLING
                ? "acknowledged records may depend on replicas that are down"
                : obstacle(state, move.to());
        Optional<List<Integer>> ending = BestReplicas.of(view, state, move);
        boolean mayEndEarly = rebuild || mark == Mark.CANCELLING;
        if (ending.isEmpty() && mayEndEarly && !obstacle.isEmpty()) {
            return new Next(Action.COPY, obstacle + remedyBelowMinIsr(state));
        }
        return ending.filter(best -> mark == Mark.CANCELLING || (mayArrive && best.equals(move.to())))
                .map(best -> new Next(Action.COMPLETE, "", best))
                .orElse(new Next(
                        Action.COPY, isTargetInSync ? "its target is in fewer racks than its origin" : obstacle));
    }

    /** Below min ISR the replicas that are down stay eligible, so none of them is dropped. */
    private static String remedyBelowMinIsr(PartitionState state) {
        int inSync = state.isr().size();
        return inSync < state.effectiveMinIsr()
                ? "; start a broker of the partition, or lower the topic's min.insync.replicas to " + inSync
                        + " until the move has ended"
                : "";
    }

    private boolean canSpareAdding(PartitionMove move, PartitionState state) {
        boolean countedOn = Stream.concat(state.isr().stream(), state.eligible().stream())
                .anyMatch(member -> !move.from().contains(member.brokerId()));
        return !countedOn || inSync(state, move.from()) >= state.effectiveMinIsr();
    }

    private long inSync(PartitionState state, List<Integer> brokers) {
        return state.isr().stream()
                .filter(member -> brokers.contains(member.brokerId()) && view.isElectable(member))
                .count();
    }

    private String obstacle(PartitionState state, List<Integer> needed) {
        return needed.stream()
                .filter(broker -> !view.isLive(broker))
                .findFirst()
                .map(broker -> "target broker " + broker + " is down")
                .orElse(state.hasLeader() ? "" : "the partition has no leader");
    }
}
