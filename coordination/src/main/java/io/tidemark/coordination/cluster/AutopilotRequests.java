package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.AutopilotOrder;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.coordination.internal.ReassignmentNote;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Decides what the autopilot asks for, and takes back the moves that it may no longer make (A1). */
final class AutopilotRequests {
    private AutopilotRequests() {}

    static Answer view(ClusterDraft draft) {
        // A broker that never had replicas becomes gone without any event.
        EmptiedBrokers.review(draft);
        AutopilotTimes times = draft.times();
        List<AutopilotView.Run> runs = draft.reassignments.now().values().stream()
                .sorted(Comparator.comparingLong(Reassignment::acceptedAtMs))
                .map(each -> new AutopilotView.Run(
                        ReassignmentReport.status(draft, each),
                        each.note().knownDuty(),
                        each.note().reason(),
                        each.note().endedAtMs(),
                        each.note().throttleFixed()))
                .toList();
        return new Answer.Autopilot(new AutopilotView(
                draft.controllerEpoch(),
                times.settings(),
                new AutopilotHolds(draft).all(),
                times.down(),
                times.gone(),
                runs));
    }

    static Answer answer(ClusterDraft draft, ClusterEvent.AutopilotOrdered request) {
        AutopilotOrder order = request.order();
        Reassignment known = draft.reassignments.now().get(order.id());
        if (request.controllerEpoch() != draft.controllerEpoch()) {
            return refused(
                    "the controller's epoch is " + draft.controllerEpoch() + ", not " + request.controllerEpoch());
        }
        if (order instanceof AutopilotOrder.Start start) {
            return known == null ? start(draft, start) : refused("reassignment " + order.id() + " exists");
        }
        if (known == null || !known.isAutopilots() || known.state().hasEnded()) {
            return refused("the autopilot has no open reassignment " + order.id());
        }
        if (order instanceof AutopilotOrder.Cancel cancel) {
            Set<TopicPartition> named = new TreeSet<>(cancel.partitions());
            ReassignmentRequests.store(draft, known.cancelling(move -> named.contains(move.partition())));
        } else if (order instanceof AutopilotOrder.Throttle throttle
                && !known.note().throttleFixed()) {
            if (throttle.bytesPerSecond() < 0) {
                return refused("the throttle is negative");
            }
            ReassignmentRequests.store(draft, known.withThrottle(throttle.bytesPerSecond()));
        }
        return new Answer.Done();
    }

    /** The reassignment with those moves cancelled that the mode, a drain or a removal forbids. */
    static Reassignment withdrawn(ClusterDraft draft, Reassignment open, Duty duty) {
        if (!isAllowed(draft, duty)) {
            return open.with(State.CANCELLING, open.marks()).cancelling(move -> true);
        }
        BrokerPolicy policy = draft.policy();
        return open.cancelling(move -> !Collections.disjoint(policy.drained(), move.adding())
                || !Collections.disjoint(policy.removed(), move.adding())
                || (duty == Duty.REBUILD && !Collections.disjoint(policy.drained(), move.removing())));
    }

    /** To be stored when an operator cancels moves. If they are the autopilot's it holds still, or it would plan them again at once. */
    static Reassignment overruled(ClusterDraft draft, Reassignment cancelled) {
        if (!cancelled.isAutopilots()
                || cancelled.equals(draft.reassignments.now().get(cancelled.id()))) {
            return cancelled;
        }
        draft.timesAre(draft.times().overruled());
        return cancelled.withNote(cancelled.note().overruledAt(draft.wallMs()));
    }

    private static boolean isAllowed(ClusterDraft draft, Duty duty) {
        return draft.times().settings().mode().runs(duty) || !draft.rules().keeps(SafetyRule.ADVICE_CHANGES_NOTHING);
    }

    private static Answer start(ClusterDraft draft, AutopilotOrder.Start start) {
        Optional<String> objection = objection(draft, start);
        if (objection.isPresent()) {
            return refused(objection.get());
        }
        // One partition whose in-sync set keeps changing must not starve a repair. Tuning's moves only help together.
        ReassignmentSpec spec =
                start.duty().isRepair() ? ReassignmentAdmission.withoutStaleMoves(draft, start.spec()) : start.spec();
        Optional<Answer.Refused> refusal = ReassignmentAdmission.refusalOfAutopilot(draft, spec);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        ReassignmentRequests.store(
                draft,
                Reassignment.accepted(spec, start.nowMs()).withNote(ReassignmentNote.of(start.duty(), start.reason())));
        if (start.duty() == Duty.REBUILD) {
            draft.timesAre(draft.times().rebuilding(spec.moves()));
        }
        return new Answer.Done();
    }

    private static Optional<String> objection(ClusterDraft draft, AutopilotOrder.Start start) {
        if (!isAllowed(draft, start.duty())) {
            return Optional.of("autopilot.mode is "
                    + draft.times().settings().mode().name().toLowerCase(Locale.ROOT));
        }
        Set<Integer> gone = draft.times().gone();
        return new AutopilotHolds(draft)
                .of(start.duty()).stream()
                        .map(Hold::reason)
                        .findFirst()
                        .or(() -> start.spec().moves().stream()
                                .flatMap(move -> move.removing().stream())
                                .filter(broker -> start.duty() == Duty.REBUILD && !gone.contains(broker))
                                .findFirst()
                                .map(broker -> "broker " + broker + " is not gone"));
    }

    private static Answer refused(String message) {
        return new Answer.Refused(ErrorCode.POLICY_VIOLATION, message);
    }
}
