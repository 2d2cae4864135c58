package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What operators ask about brokers and do to them. Changes go into the {@link BrokerPolicy}; {@link Placement}
 * draws the consequences, now and at each later event.
 *
 * <pre>
 *   any action   the id never registered          refused
 *   remove       removed already                  done
 *   any other    removed                          refused
 *   drain        up or down                       it hands over what another can lead; the rest as soon as another can
 *   undrain                                       it leads again where it is preferred and in sync
 *   remove       it holds replicas, or runs       refused
 *   remove       a queued move targets it         refused, unless the move is the autopilot's
 * </pre>
 */
final class BrokerMaintenance {
    /** Replicas come into sync in bursts, and one pass over the partitions serves a whole burst. */
    private static final Duration DRAIN_DELAY = Duration.ofMillis(50);

    private final TopicRules rules;
    private final TierRules tierRules;
    private final PartitionReconciler reconciler;

    BrokerMaintenance(TopicRules rules, TierRules tierRules, PartitionReconciler reconciler) {
        this.tierRules = tierRules;
        this.rules = rules;
        this.reconciler = reconciler;
    }

    /** A drained leader is relieved in a write of its own: the answer to its proposal stays within its leader epoch (I8). */
    static void onIsrChanged(ClusterDraft draft, PartitionState partition) {
        BrokerView view = draft.view();
        if (view.isDrained(partition.leader())
                && new LeaderElection(view).relief(partition, partition.isr()).isPresent()) {
            relieveSoon(draft);
        }
    }

    static void relieveSoon(ClusterDraft draft) {
        draft.command(new Command.StartTimer(Command.TimerKey.drain(), DRAIN_DELAY, new ClusterEvent.DrainDue()));
    }

    /** Brings the partitions into line with the policy. */
    void settle(ClusterDraft draft) {
        reconciler.settle(draft, new TreeSet<>());
    }

    Answer alter(ClusterDraft draft, ClusterEvent.BrokerAltered request) {
        int brokerId = request.brokerId();
        Optional<Answer.Refused> refusal = refusal(draft, request.action(), brokerId);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerPolicy next = draft.policy().after(request.action(), brokerId);
        if (request.effect() == ClusterEvent.Effect.APPLIED) {
            if (!next.equals(draft.policy())) {
                draft.putPolicy(next);
            }
            if (request.action() == BrokerAction.UNDRAIN) {
                PreferredLeaders.elect(draft, preferred -> preferred == brokerId);
            } else if (request.action() == BrokerAction.REMOVE) {
                PendingDeletions.releaseRemoved(draft);
            }
            settle(draft);
        }
        return new Answer.Brokers(List.of(new BrokerCensus(draft).of(brokerId)));
    }

    private static Optional<Answer.Refused> refusal(ClusterDraft draft, BrokerAction action, int brokerId) {
        if (action == BrokerAction.REMOVE && draft.policy().removed().contains(brokerId)) {
            return Optional.empty();
        }
        return BrokerCensus.unknown(draft, brokerId)
                .or(() -> objection(action, new BrokerCensus(draft).of(brokerId))
                        .or(() -> action == BrokerAction.REMOVE ? targeted(draft, brokerId) : Optional.empty())
                        .map(text ->
                                new Answer.Refused(ErrorCode.POLICY_VIOLATION, "broker " + brokerId + " " + text)));
    }

    private static Optional<String> targeted(ClusterDraft draft, int brokerId) {
        return draft.reassignments.now().values().stream()
                .filter(each -> !each.isAutopilots())
                .filter(each ->
                        each.openMoves().stream().anyMatch(move -> move.to().contains(brokerId)))
                .findFirst()
                .map(each -> "is a target of reassignment " + each.id());
    }

    private static Optional<String> objection(BrokerAction action, BrokerStatus broker) {
        if (action == BrokerAction.REMOVE && broker.replicas() > 0) {
            return Optional.of(
                    "still holds " + broker.replicas() + (broker.replicas() == 1 ? " replica" : " replicas"));
        }
        if (action == BrokerAction.REMOVE && broker.state() != BrokerStatus.State.DOWN) {
            return Optional.of("is still running");
        }
        return Optional.empty();
    }

    Answer configure(ClusterDraft draft, ClusterEvent.BrokerConfigsRequested request) {
        Answer answer = ConfigOverrides.after(draft, request.change());
        if (answer instanceof Answer.BrokerConfigs accepted) {
            BrokerPolicy next = draft.policy().withConfigs(request.change().brokerId(), accepted.configs());
            Optional<Answer.Refused> refusal = tierRules.ofDefaults(draft, next);
            if (refusal.isPresent()) {
                return refusal.get();
            }
            if (request.effect() == ClusterEvent.Effect.APPLIED && !next.equals(draft.policy())) {
                MoveRequests.followThrottle(draft, next);
                draft.putPolicy(next);
                rules.applyMinIsr(draft);
                settle(draft);
            }
        }
        return answer;
    }

    /** The epoch keeps a repeated request from deposing the successor too. */
    static void resign(ClusterDraft draft, ClusterEvent.ResignationRequested request) {
        if (request.controllerEpoch() > draft.controllerEpoch()) {
            draft.refuse(
                    request.token(), ErrorCode.INVALID_REQUEST, "the controller's epoch is " + draft.controllerEpoch());
            return;
        }
        // Ahead of the resignation, which would answer NOT_CONTROLLER in its place.
        draft.command(new Command.Reply(request.token(), new Answer.Done()));
        if (request.controllerEpoch() == draft.controllerEpoch() && request.effect() == ClusterEvent.Effect.APPLIED) {
            draft.command(new Command.Resign());
        }
    }
}
