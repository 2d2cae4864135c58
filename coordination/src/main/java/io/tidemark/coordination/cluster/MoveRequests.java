package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.core.config.ReplicationThrottle;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Moves that are requested partition by partition, as Kafka's AlterPartitionReassignments does. The new moves of one request become
 * one reassignment, which runs them all at once at the rate of {@link ReplicationThrottle}.
 *
 * <pre>
 *   target                   no open move                  an open move
 *   none                     NO_REASSIGNMENT_IN_PROGRESS   cancelled, unless it has arrived
 *   that of the open move                                  nothing to do
 *   the current replicas     nothing to do                 as any other
 *   any other                a new move                    cancelled; REASSIGNMENT_IN_PROGRESS until it has ended
 * </pre>
 *
 * A partition never has two open moves, so a change of target keeps I21, and the first release can finish what is stored.
 * Any target replaces a move of the autopilot at once ({@link Takeover}).
 */
final class MoveRequests {
    /** Marks the reassignments whose throttle follows the brokers' overrides. */
    private static final String ID_PREFIX = "kafka-moves-";

    private final ClusterDraft draft;
    private final Takeover takeover;
    private final SortedMap<TopicPartition, OpenMove> open = new TreeMap<>();
    private final SortedSet<TopicPartition> cancelled = new TreeSet<>();
    private final SortedMap<Integer, PartitionMove> newMovesByPosition = new TreeMap<>();

    private record OpenMove(String reassignment, PartitionMove move, Mark mark) {}

    private MoveRequests(ClusterDraft draft, Takeover takeover) {
        this.draft = draft;
        this.takeover = takeover;
        for (Reassignment each : running(draft)) {
            for (int index = 0; index < each.marks().size(); index++) {
                PartitionMove move = each.spec().moves().get(index);
                if (!each.marks().get(index).hasEnded()) {
                    open.put(
                            move.partition(),
                            new OpenMove(each.id(), move, each.marks().get(index)));
                }
            }
        }
    }

    static void onRequested(ClusterDraft draft, ClusterEvent.MovesRequested request, Takeover takeover) {
        List<PartitionTarget> targets = request.targets();
        if (targets.size() > ReassignmentSpec.MAX_MOVES
                || targets.stream().map(PartitionTarget::partition).distinct().count() < targets.size()) {
            draft.refuse(
                    request.token(),
                    ErrorCode.INVALID_REQUEST,
                    "a request may name at most " + ReassignmentSpec.MAX_MOVES + " partitions, each once");
            return;
        }
        MoveRequests moves = new MoveRequests(draft, takeover);
        List<Optional<Answer.Refused>> refusals = new ArrayList<>();
        targets.forEach(target -> refusals.add(moves.decide(refusals.size(), target)));
        moves.storeCancellations();
        moves.start(request)
                .ifPresent(refused ->
                        moves.newMovesByPosition.keySet().forEach(at -> refusals.set(at, Optional.of(refused))));
        draft.reply(request.token(), new Answer.MoveResults(refusals));
    }

    /** Applies a change of the brokers' rates; call before {@code next} is stored. Other changes keep an operator's own throttle. */
    static void followThrottle(ClusterDraft draft, BrokerPolicy next) {
        for (Reassignment each : running(draft)) {
            if (each.id().startsWith(ID_PREFIX)) {
                long rate = throttle(next, each.spec().moves());
                if (rate != throttle(draft.policy(), each.spec().moves())) {
                    ReassignmentRequests.store(draft, each.withThrottle(rate));
                }
            }
        }
    }

    private Optional<Answer.Refused> decide(int position, PartitionTarget target) {
        TopicPartition partition = target.partition();
        PartitionState state = draft.partition(partition);
        if (state == null) {
            return refused(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "unknown partition " + TopicRules.brief(partition.toString()));
        }
        OpenMove current = open.get(partition);
        if (target.replicas().isEmpty()) {
            if (current == null || hasArrived(state, current.move())) {
                return refused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, partition + " is not being reassigned");
            }
            cancelled.add(partition);
            return Optional.empty();
        }
        if (!takeover.frees(partition) && isSatisfied(state, current, target.replicas())) {
            return Optional.empty();
        }
        List<Integer> origin = current == null || !state.movement().isUnderWay()
                ? state.replicas()
                : current.move().from();
        PartitionMove move =
                new PartitionMove(state.topicId(), partition, state.partitionEpoch(), origin, target.replicas());
        Optional<Answer.Refused> badTarget = ReassignmentAdmission.badTarget(draft.view(), takeover.rebased(move));
        if (badTarget.isPresent()) {
            return badTarget;
        }
        if (current == null || takeover.frees(partition)) {
            newMovesByPosition.put(position, move);
            return Optional.empty();
        }
        cancelled.add(partition);
        return refused(
                ErrorCode.REASSIGNMENT_IN_PROGRESS,
                "the move of " + partition + " in reassignment " + current.reassignment()
                        + " is being cancelled; retry");
    }

    private static boolean isSatisfied(PartitionState state, @Nullable OpenMove current, List<Integer> target) {
        return current == null
                ? state.replicas().equals(target)
                : current.mark() == Mark.OPEN
                        && current.move().topicId().equals(state.topicId())
                        && current.move().to().equals(target);
    }

    /** Only the deletion of old copies is left. */
    private static boolean hasArrived(PartitionState state, PartitionMove move) {
        return !state.movement().isUnderWay() && state.replicas().equals(move.to());
    }

    private void storeCancellations() {
        for (Reassignment each : running(draft)) {
            Reassignment next = each.cancelling(move -> cancelled.contains(move.partition()));
            ReassignmentRequests.store(draft, AutopilotRequests.overruled(draft, next));
        }
    }

    /** Starts all new moves, or returns the limit that they exceed together. */
    private Optional<Answer.Refused> start(ClusterEvent.MovesRequested request) {
        List<PartitionMove> moves = List.copyOf(newMovesByPosition.values());
        if (moves.isEmpty()) {
            return Optional.empty();
        }
        long number = request.random();
        while (draft.reassignments.now().containsKey(id(number))) {
            number++;
        }
        ReassignmentSpec spec =
                new ReassignmentSpec(id(number), request.owner(), throttle(draft.policy(), moves), moves.size(), moves);
        Optional<Answer.Refused> refusal = ReassignmentAdmission.refusal(draft, spec, takeover);
        if (refusal.isEmpty()) {
            takeover.take(moves);
            ReassignmentSpec rebased =
                    spec.withMoves(moves.stream().map(takeover::rebased).toList());
            ReassignmentRequests.store(draft, Reassignment.accepted(rebased, request.nowMs()));
        }
        return refusal.flatMap(limit -> refused(ErrorCode.POLICY_VIOLATION, limit.message()));
    }

    private static String id(long number) {
        return ID_PREFIX + HexFormat.of().toHexDigits(number);
    }

    private static long throttle(BrokerPolicy policy, List<PartitionMove> moves) {
        SortedSet<Integer> brokers = new TreeSet<>();
        for (PartitionMove move : moves) {
            brokers.addAll(move.from());
            brokers.addAll(move.to());
        }
        return ReplicationThrottle.of(policy, brokers);
    }

    private static List<Reassignment> running(ClusterDraft draft) {
        return draft.reassignments.now().values().stream()
                .filter(each -> !each.state().hasEnded())
                .toList();
    }

    private static Optional<Answer.Refused> refused(ErrorCode error, String message) {
        return Optional.of(new Answer.Refused(error, message));
    }
}
