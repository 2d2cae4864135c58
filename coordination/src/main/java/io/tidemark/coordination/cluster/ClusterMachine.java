package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterState.Phase;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRules;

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
 *   <li>reassignments: {@link ReassignmentRequests}, {@link ReassignmentProgress}.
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
    }

    /** The safety rules in force. */
    public SafetyRules rules() {
        return safety;
    }

    /** Decides without a clock: generations of tiers have no floor. */
    public Decision decide(ClusterState state, ClusterEvent event) {
        return decide(state, event, 0);
    }

    /**
     * Decides what {@code event} leads to. Bad input gets an error response; an exception is a bug.
     *
     * @param wallMs the earliest that the time may be: what it raises cannot be lowered again (I26)
     */
    public Decision decide(ClusterState state, ClusterEvent event, long wallMs) {
        ClusterDraft draft = new ClusterDraft(state, safety, wallMs);
        if (event instanceof ClusterEvent.Request request) {
            answer(draft, request);
        } else if (!onBrokerEvent(draft, event) && draft.phase() == Phase.RUNNING) {
            onClusterEvent(draft, event);
        }
        if (draft.phase() == Phase.RUNNING && (draft.hasWrites() || !onlyLooks(event))) {
            ReassignmentProgress.schedule(draft);
        }
        return draft.decide();
    }

    /** Whether the event can unblock a move only by a write. Broker events may do so without one. */
    private static boolean onlyLooks(ClusterEvent event) {
        return event instanceof ClusterEvent.Request || event instanceof ClusterEvent.ReassignmentsDue;
    }

    /** Handles a broker event, which may also come before the first election. Returns false for other events. */
    private boolean onBrokerEvent(ClusterDraft draft, ClusterEvent event) {
        if (event instanceof ClusterEvent.BrokersChanged changed) {
            brokers.onBrokersChanged(draft, changed.registrations());
        } else if (event instanceof ClusterEvent.IdentifyAnswered answer) {
            brokers.onIdentified(draft, answer);
        } else if (event instanceof ClusterEvent.GraceElapsed elapsed) {
            brokers.onGraceElapsed(draft, elapsed);
        } else if (event instanceof ClusterEvent.BrokersImpaired impaired) {
            brokers.onImpairments(draft, impaired);
        } else if (event instanceof ClusterEvent.BrokerStorageFailed failed) {
            brokers.onStorageFailed(draft, failed);
        } else if (event instanceof ClusterEvent.BrokerDied died) {
            brokers.onDied(draft, died);
        } else {
            return false;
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
        if (draft.phase() != Phase.RUNNING) {
            draft.refuse(request.token(), ErrorCode.NOT_CONTROLLER, "the controller is still starting");
        } else if (request instanceof ClusterEvent.IsrProposed proposed) {
            IsrChange.onProposal(draft, proposed);
        } else if (request instanceof ClusterEvent.DamageReported report) {
            DamagedReplicas.onReport(draft, report);
        } else if (request instanceof ClusterEvent.ControlledShutdownRequested shutdown) {
            brokers.onShutdown(draft, shutdown);
        } else if (request instanceof ClusterEvent.BrokerRequest aboutBrokers) {
            maintenance.answer(draft, aboutBrokers);
        } else if (request instanceof ClusterEvent.ProducerIdsRequested ids) {
            ProducerIdBlocks.onRequest(draft, ids);
        } else if (request instanceof ClusterEvent.TopicCreationRequested creation) {
            topics.onCreate(draft, creation);
        } else if (request instanceof ClusterEvent.PartitionsRequested more) {
            topics.onAddPartitions(draft, more);
        } else if (request instanceof ClusterEvent.ElectionRequested election) {
            RequestedElections.onRequest(draft, election);
        } else if (request instanceof ClusterEvent.TopicDeletionRequested deletion) {
            TopicDeletion.onRequest(draft, deletion);
        } else if (request instanceof ClusterEvent.AdoptionRequested adopted) {
            adoption.onRequest(draft, adopted);
        } else if (request instanceof ClusterEvent.AssignmentAsked asked) {
            Adoption.onAssignmentAsked(draft, asked);
        } else if (request instanceof ClusterEvent.TopicConfigsRequested configs) {
            topics.onConfigs(draft, configs);
        } else if (request instanceof ClusterEvent.LeaderTransferRequested transfer) {
            PreferredLeaders.onTransfer(draft, transfer);
        } else {
            answerOnTiers(draft, request);
        }
    }

    private void answerOnTiers(ClusterDraft draft, ClusterEvent.Request request) {
        if (request instanceof ClusterEvent.TierRestoreRequested restore) {
            draft.reply(request.token(), restoration.answer(draft, restore));
        } else if (request instanceof ClusterEvent.TierPurged purged) {
            TierPurges.onPurged(draft, purged);
        } else {
            answerOnMirrors(draft, request);
        }
    }

    private void answerOnMirrors(ClusterDraft draft, ClusterEvent.Request request) {
        if (request instanceof ClusterEvent.MirrorRequested requested) {
            draft.reply(request.token(), mirrors.answer(draft, requested));
        } else if (request instanceof ClusterEvent.MirrorsReported reported) {
            reported.reports().forEach(report -> MirrorReports.apply(draft, report));
            draft.reply(request.token(), new Answer.Done());
        } else {
            answerOnReassignments(draft, request);
        }
    }

    private static void answerOnReassignments(ClusterDraft draft, ClusterEvent.Request request) {
        if (request instanceof ClusterEvent.ReassignmentRequested requested) {
            ReassignmentRequests.onRequested(draft, requested);
        } else if (request instanceof ClusterEvent.ReassignmentAltered altered) {
            ReassignmentRequests.onAltered(draft, altered);
        } else if (request instanceof ClusterEvent.ReassignmentsAsked asked) {
            ReassignmentRequests.onAsked(draft, asked);
        } else if (request instanceof ClusterEvent.MovesRequested moves) {
            MoveRequests.onRequested(draft, moves);
        }
    }
}
