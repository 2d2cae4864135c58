package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.List;

/**
 * Records what operators want of reassignments; {@link ReassignmentProgress} acts on it.
 *
 * <pre>
 *                               running or paused        CANCELLING   CANCELLED   COMPLETED
 *   pause, hard pause, resume   that state               refused      refused     refused
 *   throttle                    the new rate             the same     refused     refused
 *   cancel                      CANCELLING, all marked   nothing      nothing     refused
 *   cancel one move             marked if it is open, refused if it is done, else nothing
 * </pre>
 */
final class ReassignmentRequests {
    private ReassignmentRequests() {}

    static void onRequested(ClusterDraft draft, ClusterEvent.ReassignmentRequested request, Takeover takeover) {
        ReassignmentSpec spec = request.spec();
        Reassignment known = draft.reassignments.now().get(spec.id());
        if (known == null) {
            ReassignmentAdmission.refusal(draft, spec, takeover)
                    .ifPresentOrElse(
                            refused -> draft.reply(request.token(), refused), () -> accept(draft, request, takeover));
        } else if (!known.isAutopilots() && withoutOrigins(known.spec()).equals(withoutOrigins(spec))) {
            reply(draft, request.token(), List.of(known));
        } else {
            draft.refuse(
                    request.token(),
                    ErrorCode.INVALID_REQUEST,
                    "reassignment " + spec.id() + " exists with other moves");
        }
    }

    private static void accept(ClusterDraft draft, ClusterEvent.ReassignmentRequested request, Takeover takeover) {
        List<PartitionMove> moves =
                request.spec().moves().stream().map(takeover::rebased).toList();
        Reassignment accepted = Reassignment.accepted(request.spec().withMoves(moves), request.nowMs());
        if (request.effect() == Effect.APPLIED) {
            takeover.take(moves);
            store(draft, accepted);
        }
        reply(draft, request.token(), List.of(accepted));
    }

    /** What a repeated request has in common with the stored one, whose origins a {@link Takeover} may have changed. */
    private static List<PartitionMove> withoutOrigins(ReassignmentSpec spec) {
        return spec.moves().stream()
                .map(move -> new PartitionMove(
                        move.topicId(), move.partition(), move.partitionEpoch(), List.of(), move.to()))
                .toList();
    }

    static void onAltered(ClusterDraft draft, ClusterEvent.ReassignmentAltered request) {
        Reassignment known = draft.reassignments.now().get(request.id());
        ReassignmentAction action = request.action();
        if (known == null) {
            refuseUnknown(draft, request.token(), request.id());
        } else if (action instanceof ReassignmentAction.CancelMove one) {
            cancelMove(draft, request, known, one.partition());
        } else if (action instanceof ReassignmentAction.Throttle throttle && throttle.bytesPerSecond() < 0) {
            draft.refuse(request.token(), ErrorCode.INVALID_REQUEST, "the throttle is negative");
        } else if (allows(known.state(), action)) {
            adopt(draft, request, altered(known, action));
        } else {
            draft.refuse(
                    request.token(),
                    ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
                    "reassignment " + known.id() + " is " + known.state());
        }
    }

    static void onAsked(ClusterDraft draft, ClusterEvent.ReassignmentsAsked request) {
        Reassignment known = draft.reassignments.now().get(request.id());
        if (request.id().isEmpty()) {
            reply(
                    draft,
                    request.token(),
                    draft.reassignments.now().values().stream()
                            .filter(each -> request.withAutopilot() || !each.isAutopilots())
                            .toList());
        } else if (known != null) {
            reply(draft, request.token(), List.of(known));
        } else {
            refuseUnknown(draft, request.token(), request.id());
        }
    }

    private static boolean allows(State state, ReassignmentAction action) {
        if (action instanceof ReassignmentAction.Cancel) {
            return state != State.COMPLETED;
        }
        return !state.hasEnded() && (state != State.CANCELLING || action instanceof ReassignmentAction.Throttle);
    }

    private static Reassignment altered(Reassignment known, ReassignmentAction action) {
        if (action instanceof ReassignmentAction.Throttle throttle) {
            Reassignment next = known.withThrottle(throttle.bytesPerSecond());
            return known.isAutopilots() ? next.withNote(known.note().withFixedThrottle()) : next;
        }
        if (action instanceof ReassignmentAction.Cancel) {
            return known.state().hasEnded()
                    ? known
                    : known.with(State.CANCELLING, known.marks()).cancelling(move -> true);
        }
        if (action instanceof ReassignmentAction.Resume) {
            return known.state() == State.WAITING ? known : known.with(State.RUNNING, known.marks());
        }
        // Under a soft pause moves would go on copying outside their window.
        boolean hard = action instanceof ReassignmentAction.HardPause
                || !known.spec().window().isAlways();
        return known.with(hard ? State.HARD_PAUSED : State.PAUSED, known.marks());
    }

    private static void cancelMove(
            ClusterDraft draft,
            ClusterEvent.ReassignmentAltered request,
            Reassignment known,
            TopicPartition partition) {
        int index = known.spec().moves().stream()
                .map(PartitionMove::partition)
                .toList()
                .indexOf(partition);
        if (index < 0 || known.marks().get(index) == Mark.DONE) {
            draft.refuse(
                    request.token(),
                    ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
                    "reassignment " + known.id() + " has no open move of " + TopicRules.brief(partition.toString()));
            return;
        }
        adopt(draft, request, known.cancelling(move -> move.partition().equals(partition)));
    }

    private static void adopt(ClusterDraft draft, ClusterEvent.ReassignmentAltered request, Reassignment next) {
        if (request.effect() == Effect.APPLIED) {
            boolean cancels = request.action() instanceof ReassignmentAction.Cancel
                    || request.action() instanceof ReassignmentAction.CancelMove;
            store(draft, cancels ? AutopilotRequests.overruled(draft, next) : next);
        }
        reply(draft, request.token(), List.of(next));
    }

    /** Writes and logs the reassignment, unless it is unchanged. */
    static void store(ClusterDraft draft, Reassignment next) {
        if (!next.equals(draft.reassignments.now().get(next.id()))) {
            draft.putReassignment(next);
            draft.notice(
                    Notice.Kind.REASSIGNMENT_ORDERED,
                    "reassignment " + next.id() + " is " + next.state() + ", open moves "
                            + next.openMoves().size() + ", throttle "
                            + next.spec().throttleBytesPerSecond() + " B/s");
        }
    }

    private static void reply(ClusterDraft draft, long token, Collection<Reassignment> reassignments) {
        draft.reply(token, new Answer.Reassignments(ReassignmentReport.of(draft, reassignments)));
    }

    private static void refuseUnknown(ClusterDraft draft, long token, String id) {
        draft.refuse(token, ErrorCode.UNKNOWN_REASSIGNMENT, "no reassignment " + TopicRules.brief(id));
    }
}
