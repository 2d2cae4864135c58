package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterState.Phase;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRules;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * The controller's decision logic: takes a state and an event, and returns a decision. It keeps nothing between calls,
 * so any thread may call it; equal arguments give equal decisions.
 *
 * <p>Each kind of change has its own class:
 *
 * <ul>
 *   <li>brokers: {@link BrokerChange}, {@link Incarnations};
 *   <li>their effect on partitions: {@link Placement}, {@link LeaderElection}, {@link RecoveryElection},
 *       {@link EligibleSet};
 *   <li>leaders' proposals: {@link IsrChange};
 *   <li>corrupt replicas that must be copied again: {@link DamagedReplicas};
 *   <li>operators' requests: {@link TopicChange}, {@link TopicDeletion}, {@link BrokerMaintenance},
 *       {@link PreferredLeaders};
 *   <li>tiered storage: {@link TierRules}, {@link TierChange}, {@link TierPurges}, {@link TierRestoration};
 *   <li>links and mirrors: {@link MirrorRequests}, {@link MirrorReports}, {@link MirrorTopics};
 *   <li>reassignments: {@link ReassignmentRequests}, {@link ReassignmentProgress};
 *   <li>the autopilot: {@link AutopilotRequests}, {@link AutopilotTimes}, {@link AutopilotHolds}, {@link Takeover}.
 * </ul>
 */
public final class ClusterMachine {
    private final SafetyRules safety;
    private final BrokerChange brokers;
    private final BrokerMaintenance maintenance;
    private final RecoveryElection recovery;
    private final TopicChange topics;
    private final Adoption adoption;
    private final TierRestoration restoration;
    private final MirrorRequests mirrors;
    private final ReassignmentProgress reassignments;
    private final ReplicaChange replicas;

    /** One row for each class of request. Only the constructor changes it. */
    private final Map<Class<?>, BiConsumer<ClusterDraft, ClusterEvent.Request>> handlers = new LinkedHashMap<>();

    public ClusterMachine(ClusterSettings settings) {
        safety = settings.rules();
        TopicRules rules = new TopicRules(settings);
        TierRules tierRules = new TierRules(settings.log());
        recovery = new RecoveryElection(settings);
        PartitionReconciler reconciler = new PartitionReconciler(rules, recovery);
        brokers = new BrokerChange(settings, rules, reconciler);
        maintenance = new BrokerMaintenance(rules, tierRules, reconciler);
        topics = new TopicChange(settings, rules, reconciler);
        TopicSize size = new TopicSize(settings.chrootBytes());
        adoption = new Adoption(rules, topics, size);
        restoration = new TierRestoration(rules, tierRules, topics, size, reconciler);
        mirrors = new MirrorRequests(topics);
        reassignments = new ReassignmentProgress(rules);
        replicas = new ReplicaChange(rules);
        addRequestsOfBrokers();
        addRequestsOfOperators();
    }

    /** The safety rules in force. */
    public SafetyRules rules() {
        return safety;
    }

    /** Decides without a clock: generations of tiers have no floor. */
    public Decision decide(ClusterState state, ClusterEvent event) {
        return decide(state, event, 0);
    }

    /** Decides with one clock, which measures the autopilot's times too. */
    public Decision decide(ClusterState state, ClusterEvent event, long wallMs) {
        return decide(state, event, wallMs, wallMs);
    }

    /**
     * Decides what {@code event} leads to. Bad input gets an error response; an exception is a bug.
     *
     * @param wallMs the earliest that the time may be: what it raises cannot be lowered again (I26)
     * @param monotonicMs measures how long brokers are down and holds last (A3)
     */
    public Decision decide(ClusterState state, ClusterEvent event, long wallMs, long monotonicMs) {
        ClusterDraft draft = new ClusterDraft(state, safety, wallMs);
        draft.timesAre(state.times().at(monotonicMs));
        if (event instanceof ClusterEvent.Request request) {
            answer(draft, request);
        } else if (!onBrokerEvent(draft, event) && draft.phase() == Phase.RUNNING) {
            onClusterEvent(draft, event);
        }
        if (draft.phase() != Phase.RUNNING) {
            return draft.decide();
        }
        if (!(event instanceof ClusterEvent.Request)) {
            EmptiedBrokers.review(draft);
        }
        if (draft.hasWrites() || !onlyLooks(event)) {
            ReassignmentProgress.schedule(draft);
        }
        // Proposals come by the thousand, and change nothing that is timed.
        return event instanceof ClusterEvent.IsrProposed ? draft.decide() : timed(draft.decide(), wallMs);
    }

    private Decision timed(Decision decision, long wallMs) {
        ClusterState next = decision.next();
        AutopilotTimes times = next.times().seeing(new ClusterDraft(next, safety, wallMs));
        return new Decision(next.withTimes(times), decision.writes(), decision.commands(), decision.notices());
    }

    /** Whether the event can unblock a move only by a write. Broker events may do so without one. */
    private static boolean onlyLooks(ClusterEvent event) {
        return event instanceof ClusterEvent.Request || event instanceof ClusterEvent.ReassignmentsDue;
    }

    /** Handles a broker event, which may also come before the first election. Returns false for other events. */
    private boolean onBrokerEvent(ClusterDraft draft, ClusterEvent event) {
        switch (event) {
            case ClusterEvent.BrokersChanged changed -> brokers.onBrokersChanged(draft, changed.registrations());
            case ClusterEvent.IdentifyAnswered answer -> brokers.onIdentified(draft, answer);
            case ClusterEvent.GraceElapsed elapsed -> brokers.onGraceElapsed(draft, elapsed);
            case ClusterEvent.BrokersImpaired impaired -> brokers.onImpairments(draft, impaired);
            case ClusterEvent.StoresReported reported -> StoreHandOver.onReports(draft, reported);
            case ClusterEvent.BrokerStorageFailed failed -> brokers.onStorageFailed(draft, failed);
            case ClusterEvent.BrokerDied died -> brokers.onDied(draft, died);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void onClusterEvent(ClusterDraft draft, ClusterEvent event) {
        if (event instanceof ClusterEvent.LogEndsAnswered answer) {
            recovery.onAnswer(draft, answer);
        } else if (event instanceof ClusterEvent.RecoveryRetryDue) {
            recovery.review(draft);
        } else if (event instanceof ClusterEvent.DrainDue) {
            maintenance.settle(draft);
        } else if (event instanceof ClusterEvent.DeletionApplied applied) {
            TopicDeletion.onApplied(draft, applied);
        } else if (event instanceof ClusterEvent.DeletionsApplied applied) {
            TopicDeletion.onApplied(draft, applied);
        } else if (event instanceof ClusterEvent.CopiesDeleted deleted) {
            ReplicaChange.onDeleted(draft, deleted);
        } else if (event instanceof ClusterEvent.ReassignmentsDue due) {
            reassignments.advance(draft, due.nowMs());
        } else if (event instanceof ClusterEvent.PreferredElectionDue) {
            PreferredLeaders.elect(draft);
        }
    }

    private void answer(ClusterDraft draft, ClusterEvent.Request request) {
        if (draft.phase() == Phase.RUNNING) {
            Objects.requireNonNull(handlers.get(request.getClass()), "the request has no handler")
                    .accept(draft, request);
        } else {
            draft.refuse(request.token(), ErrorCode.NOT_CONTROLLER, "the controller is still starting");
        }
    }

    /** The classes of request that have a handler. */
    Set<Class<?>> handledRequests() {
        return Collections.unmodifiableSet(handlers.keySet());
    }

    private void addRequestsOfBrokers() {
        handle(ClusterEvent.IsrProposed.class, IsrChange::onProposal);
        handle(ClusterEvent.DamageReported.class, DamagedReplicas::onReport);
        handle(ClusterEvent.ControlledShutdownRequested.class, brokers::onShutdown);
        handle(ClusterEvent.ProducerIdsRequested.class, ProducerIdBlocks::onRequest);
        reply(ClusterEvent.AutopilotAsked.class, (draft, asked) -> AutopilotRequests.view(draft));
        reply(ClusterEvent.AutopilotOrdered.class, AutopilotRequests::answer);
        handle(ClusterEvent.TierPurged.class, TierPurges::onPurged);
        reply(ClusterEvent.TiersReported.class, (draft, reported) -> {
            reported.reports().forEach(report -> TierChange.onReport(draft, report));
            return new Answer.Done();
        });
        reply(ClusterEvent.MirrorsReported.class, (draft, reported) -> {
            reported.reports().forEach(report -> MirrorReports.apply(draft, report));
            return new Answer.Done();
        });
    }

    private void addRequestsOfOperators() {
        reply(ClusterEvent.BrokerAltered.class, maintenance::alter);
        reply(ClusterEvent.BrokersAsked.class, (draft, asked) -> new Answer.Brokers(new BrokerCensus(draft).all()));
        reply(ClusterEvent.StopAsked.class, (draft, stop) -> StopCheck.answer(draft, new TreeSet<>(stop.brokerIds())));
        reply(ClusterEvent.BrokerConfigsRequested.class, maintenance::configure);
        reply(ClusterEvent.FormatUpgradeRequested.class, FormatUpgrade::answer);
        handle(ClusterEvent.ResignationRequested.class, BrokerMaintenance::resign);

        handle(ClusterEvent.TopicCreationRequested.class, topics::onCreate);
        handle(ClusterEvent.PartitionsRequested.class, topics::onAddPartitions);
        handle(ClusterEvent.TopicConfigsRequested.class, topics::onConfigs);
        handle(ClusterEvent.TopicDeletionRequested.class, TopicDeletion::onRequest);
        handle(ClusterEvent.AdoptionRequested.class, adoption::onRequest);
        handle(ClusterEvent.AssignmentAsked.class, Adoption::onAssignmentAsked);
        reply(ClusterEvent.TierRestoreRequested.class, restoration::answer);
        reply(ClusterEvent.MirrorRequested.class, mirrors::answer);

        handle(ClusterEvent.ElectionRequested.class, RequestedElections::onRequest);
        handle(ClusterEvent.LeaderTransferRequested.class, PreferredLeaders::onTransfer);
        handle(
                ClusterEvent.ReassignmentRequested.class,
                (draft, request) -> ReassignmentRequests.onRequested(draft, request, new Takeover(draft, replicas)));
        handle(ClusterEvent.ReassignmentAltered.class, ReassignmentRequests::onAltered);
        handle(ClusterEvent.ReassignmentsAsked.class, ReassignmentRequests::onAsked);
        handle(
                ClusterEvent.MovesRequested.class,
                (draft, request) -> MoveRequests.onRequested(draft, request, new Takeover(draft, replicas)));
    }

    /** Adds the row of a request whose handler puts the response into the draft itself. */
    private <R extends ClusterEvent.Request> void handle(Class<R> type, BiConsumer<ClusterDraft, R> handler) {
        handlers.put(type, (draft, request) -> handler.accept(draft, type.cast(request)));
    }

    /** Adds the row of a request whose handler returns the response. */
    private <R extends ClusterEvent.Request> void reply(Class<R> type, BiFunction<ClusterDraft, R, Answer> handler) {
        handle(type, (draft, request) -> draft.reply(request.token(), handler.apply(draft, request)));
    }
}
