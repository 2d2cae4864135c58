package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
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

    static void onRequested(ClusterDraft draft, ClusterEvent.ReassignmentRequested request) {
        ReassignmentSpec spec = request.spec();
        Reassignment known = draft.reassignments.now().get(spec.id());
        if (known == null) {
            ReassignmentAdmission.refusal(draft, spec)
                    .ifPresentOrElse(
                            refused -> draft.reply(request.token(), refused),
                            () -> adopt(
                                    draft,
                                    request.token(),
                                    Reassignment.accepted(spec, request.nowMs()),
                                    request.effect()));
        } else if (known.spec().moves().equals(spec.moves())) {
            reply(draft, request.token(), List.of(known));
        } else {
            draft.refuse(
                    request.token(),
                    ErrorCode.INVALID_REQUEST,
                    "reassignment " + spec.id() + " exists with other moves");
        }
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
            adopt(draft, request.token(), altered(known, action), request.effect());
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
            reply(draft, request.token(), draft.reassignments.now().values());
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
            return known.withThrottle(throttle.bytesPerSecond());
        }
        if (action instanceof ReassignmentAction.Cancel) {
            List<Mark> marks =
                    known.marks().stream().map(ReassignmentRequests::cancelled).toList();
            return known.state().hasEnded() ? known : known.with(State.CANCELLING, marks);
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
        List<Mark> marks = new ArrayList<>(known.marks());
        marks.set(index, cancelled(marks.get(index)));
        adopt(draft, request.token(), known.with(known.state(), marks), request.effect());
    }

    private static Mark cancelled(Mark mark) {
        return mark == Mark.OPEN ? Mark.CANCELLING : mark;
    }

    private static void adopt(ClusterDraft draft, long token, Reassignment next, Effect effect) {
        if (effect == Effect.APPLIED) {
            store(draft, next);
        }
        reply(draft, token, List.of(next));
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
