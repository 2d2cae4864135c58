package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.AutopilotOrder;
import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ElectionType;
import io.tidemark.model.PartitionState;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicConfigOptions;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What happens to the cluster, as the controller hears of it. */
public sealed interface ClusterEvent {

    /** This event as a timer delivers it at that wall time: the machine has no clock. */
    default ClusterEvent firedAt(long wallMs) {
        return this;
    }

    /** A request of a broker or an operator, which is answered by exactly one {@link Command.Reply} with its token. */
    sealed interface Request extends ClusterEvent {
        long token();
    }

    /** Whether a request changes something, or is only answered as if it did. */
    enum Effect {
        APPLIED,
        /** Validate only. */
        SAID
    }

    /**
     * The broker nodes as read; the first event of a controller's term, and again at each change. The machine itself finds
     * who is new, who vanished and who registered again (same id, other broker epoch; KAFKA-7235).
     */
    record BrokersChanged(SortedMap<Integer, BrokerRegistration> registrations) implements ClusterEvent {
        public BrokersChanged {
            registrations = Collections.unmodifiableSortedMap(new TreeMap<>(registrations));
        }
    }

    /**
     * The outcome of {@link Command.Identify}.
     *
     * @param brokerEpoch of the registration that was asked about
     * @param processNonce who answered, or nothing: refused, silent, or another cluster's or broker's process
     */
    record IdentifyAnswered(int brokerId, long brokerEpoch, OptionalLong processNonce) implements ClusterEvent {}

    /** A broker that is alive without a node had one session timeout to register again. */
    record GraceElapsed(int brokerId, long brokerEpoch) implements ClusterEvent {}

    /** All registered brokers that cannot serve, or lately could not, by id. */
    record BrokersImpaired(SortedMap<Integer, Impairment> impairments) implements ClusterEvent {
        public BrokersImpaired {
            impairments = Collections.unmodifiableSortedMap(new TreeMap<>(impairments));
        }
    }

    /** What the registered brokers report about the store of tiered topics, by id. Not part of the API. */
    record StoresReported(SortedMap<Integer, StoreReport> reports) implements ClusterEvent {
        public StoresReported {
            reports = Collections.unmodifiableSortedMap(new TreeMap<>(reports));
        }
    }

    /** A broker said that its disk failed and that it halts. */
    record BrokerStorageFailed(int brokerId, long brokerEpoch) implements ClusterEvent {}

    /**
     * A broker's process was proven to have ended: nobody listens at its address any more (fast
     * detection).
     *
     * @param brokerEpoch of the registration that the process had
     */
    record BrokerDied(int brokerId, long brokerEpoch) implements ClusterEvent {}

    /**
     * A broker carried out a push that named a deleted topic, be it the full state or changes; one event for each topic.
     *
     * @param brokerEpoch under which it was told
     */
    record DeletionApplied(int brokerId, long brokerEpoch, TopicId topicId) implements ClusterEvent {}

    /** {@link DeletionApplied} for all topics of one push, of which a broker that was down may get thousands. */
    record DeletionsApplied(int brokerId, long brokerEpoch, List<TopicId> topicIds) implements ClusterEvent {
        public DeletionsApplied {
            topicIds = List.copyOf(topicIds);
        }
    }

    /**
     * The outcome of {@link Command.DescribeLogEnds}.
     *
     * @param brokerEpoch of the registration that was asked
     * @param ends log ends of the partitions asked for, absent logs as {@link LogEnd#EMPTY}; null when there was no
     *     answer, or one under another broker epoch
     */
    record LogEndsAnswered(
            long round,
            int brokerId,
            long brokerEpoch,
            @Nullable SortedMap<TopicPartition, LogEnd> ends) implements ClusterEvent {}

    /** A broker carried out a push with these states, each of which told it to delete its copy. */
    record CopiesDeleted(int brokerId, List<PartitionState> told) implements ClusterEvent {
        public CopiesDeleted {
            told = List.copyOf(told);
        }
    }

    /** Something has changed that reassignments may have waited for, be it only the time of day. */
    record ReassignmentsDue(long nowMs) implements ClusterEvent {
        @Override
        public ClusterEvent firedAt(long wallMs) {
            return new ReassignmentsDue(wallMs);
        }
    }

    /** Time to ask again for log ends that were not answered. */
    record RecoveryRetryDue() implements ClusterEvent {}

    /** Time to give leadership back to preferred leaders. */
    record PreferredElectionDue() implements ClusterEvent {}

    /** Time to move the leaderships of drained brokers to replicas that have come into sync. */
    record DrainDue() implements ClusterEvent {}

    /** An operator's request about brokers. */
    sealed interface BrokerRequest extends Request {}

    /** Answered by {@link Answer.Brokers} with this one, as it is after the request. */
    record BrokerAltered(long token, int brokerId, BrokerAction action, Effect effect) implements BrokerRequest {}

    /** Answered by {@link Answer.Brokers} with all that ever registered. */
    record BrokersAsked(long token) implements BrokerRequest {}

    /** Whether these brokers can be stopped together. Answered by {@link Answer.StopObstacles}. */
    record StopAsked(long token, List<Integer> brokerIds) implements BrokerRequest {
        public StopAsked {
            brokerIds = List.copyOf(brokerIds);
        }
    }

    /** Changes overrides of brokers' settings. Answered by {@link Answer.BrokerConfigs}. */
    record BrokerConfigsRequested(long token, ConfigChange change, Effect effect) implements BrokerRequest {}

    /** Raises the storage format to at least {@code format}. Answered by {@link Answer.FormatUpgraded}. */
    record FormatUpgradeRequested(long token, int format, Effect effect) implements BrokerRequest {}

    /** Ends the term of that controller epoch, if it has not ended yet. Answered by {@link Answer.Done}. */
    record ResignationRequested(long token, int controllerEpoch, Effect effect) implements BrokerRequest {
        public ResignationRequested(long token, int controllerEpoch) {
            this(token, controllerEpoch, Effect.APPLIED);
        }
    }

    /** A leader wants another in-sync set. Answered by {@link Answer.IsrState} or {@link Answer.Refused}. */
    record IsrProposed(long token, int proposerId, long proposerEpoch, IsrProposal proposal) implements Request {}

    /**
     * A broker's copy of a partition is damaged. Answered by {@link Answer.Done} when it is counted on no more, or hears soon
     * that another leader epoch has begun.
     *
     * @param leaderEpoch in which it leads or follows
     */
    record DamageReported(
            long token, int brokerId, long brokerEpoch, TopicId topicId, TopicPartition partition, int leaderEpoch)
            implements Request {}

    /** A broker is about to stop. Answered by {@link Answer.ShutdownProgress}. */
    record ControlledShutdownRequested(long token, int brokerId, long brokerEpoch) implements Request {}

    /** A broker needs producer ids. Answered by {@link Answer.ProducerIdBlock}. */
    record ProducerIdsRequested(long token, int brokerId, long brokerEpoch) implements Request {}

    /**
     * Answered by {@link Answer.TopicCreated}.
     *
     * @param topicId a fresh random one; attempts of the same creation share its low half
     * @param random chooses where the round-robin assignment starts
     */
    record TopicCreationRequested(long token, TopicSpec spec, TopicId topicId, long random, Effect effect)
            implements Request {
        /** One that is applied. */
        public TopicCreationRequested(long token, TopicSpec spec, TopicId topicId, long random) {
            this(token, spec, topicId, random, Effect.APPLIED);
        }
    }

    /**
     * Answered by {@link Answer.PartitionsAdded}.
     *
     * @param total partitions that the topic is to have
     * @param assignment for each new partition its brokers; empty if the controller is to choose
     */
    record PartitionsRequested(long token, String topic, int total, List<List<Integer>> assignment, Effect effect)
            implements Request {
        public PartitionsRequested {
            assignment = assignment.stream().map(List::copyOf).toList();
        }
    }

    /**
     * Answered by {@link Answer.Done} when the topic's nodes are gone and its name is free.
     *
     * @param id that the topic must have; empty for whichever has the name
     */
    record TopicDeletionRequested(long token, String topic, Optional<TopicId> id, Effect effect) implements Request {
        public TopicDeletionRequested(long token, String topic, Optional<TopicId> id) {
            this(token, topic, id, Effect.APPLIED);
        }

        public TopicDeletionRequested(long token, String topic) {
            this(token, topic, Optional.empty());
        }
    }

    /**
     * Answered by {@link Answer.TopicAdopted}.
     *
     * @param lists the stray replicas of each broker that could be asked
     */
    record AdoptionRequested(long token, TopicAdoption adoption, List<BrokerStrays> lists, Effect effect)
            implements Request {
        public AdoptionRequested {
            lists = List.copyOf(lists);
        }
    }

    /** Brings a topic back from its objects in the bucket. Answered by {@link Answer.TierRestored}. */
    record TierRestoreRequested(long token, TierRestore wanted, Effect effect) implements Request {}

    /** Every partition of a pending purge is purged, or fenced by a higher generation. Answered by {@link Answer.Done}. */
    record TierPurged(long token, TierPurge purge) implements Request {}

    /** From the leaders of tiered partitions. Answered by {@link Answer.Done}, also if some of them are stale. */
    record TiersReported(long token, List<TierReport> reports) implements Request {
        public TiersReported {
            reports = List.copyOf(reports);
        }
    }

    /**
     * Changes a link or its topics. Answered by {@link Answer.Done}. The patterns of a link must have been checked already.
     *
     * @param topicId a fresh random one, for a new topic
     * @param random chooses where the assignment of a new topic starts
     */
    record MirrorRequested(long token, MirrorChange change, TopicId topicId, long random, Effect effect)
            implements Request {}

    /** From the leaders of mirrors. Answered by {@link Answer.Done}, also if some of them are stale. */
    record MirrorsReported(long token, List<MirrorReport> reports) implements Request {
        public MirrorsReported {
            reports = List.copyOf(reports);
        }
    }

    /** Which partitions of a topic are assigned to a broker. Answered by {@link Answer.AssignedPartitions}. */
    record AssignmentAsked(long token, int brokerId, TopicId topicId) implements Request {}

    /**
     * Changes a topic's overrides. Answered by {@link Answer.TopicConfigs}.
     *
     * @param set overrides to set
     * @param unset overrides to take away
     */
    record TopicConfigsRequested(
            long token,
            String topic,
            SortedMap<String, String> set,
            SortedSet<String> unset,
            Effect effect,
            TopicConfigOptions options)
            implements Request {

        public TopicConfigsRequested {
            set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
            unset = Collections.unmodifiableSortedSet(new TreeSet<>(unset));
        }

        /** Only sets and unsets. */
        public TopicConfigsRequested(
                long token, String topic, SortedMap<String, String> set, SortedSet<String> unset, Effect effect) {
            this(token, topic, set, unset, effect, TopicConfigOptions.NONE);
        }

        /** Sets overrides and takes none away. */
        public TopicConfigsRequested(long token, String topic, SortedMap<String, String> set) {
            this(token, topic, set, new TreeSet<>(), Effect.APPLIED);
        }
    }

    /** An operator wants another leader. Answered by {@link Answer.LeaderTransferred}. */
    record LeaderTransferRequested(long token, TopicPartition partition, int toBroker, Effect effect)
            implements Request {
        /** One that is applied. */
        public LeaderTransferRequested(long token, TopicPartition partition, int toBroker) {
            this(token, partition, toBroker, Effect.APPLIED);
        }
    }

    /** An operator wants leaders elected. Answered by {@link Answer.Elections}. */
    record ElectionRequested(long token, ElectionType type, SortedSet<TopicPartition> partitions, Effect effect)
            implements Request {
        public ElectionRequested {
            partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
        }
    }

    /**
     * An operator wants partitions moved: all of them are accepted or none. The same id with the same moves may be asked for
     * again. Answered by {@link Answer.Reassignments} with this one.
     *
     * @param nowMs wall time, milliseconds since the epoch
     */
    record ReassignmentRequested(long token, ReassignmentSpec spec, long nowMs, Effect effect) implements Request {}

    /**
     * Starts, redirects or cancels the move of each partition on its own. Answered by {@link Answer.MoveResults}.
     *
     * @param random names the reassignment, if one is started
     * @param nowMs wall time, milliseconds since the epoch
     */
    record MovesRequested(long token, String owner, List<PartitionTarget> targets, long random, long nowMs)
            implements Request {
        public MovesRequested {
            targets = List.copyOf(targets);
        }
    }

    /** An operator steers a reassignment. Answered by {@link Answer.Reassignments} with this one. */
    record ReassignmentAltered(long token, String id, ReassignmentAction action, Effect effect) implements Request {}

    /**
     * Answered by {@link Answer.Reassignments}.
     *
     * @param id empty for all that are under way or remembered
     * @param withAutopilot whether all includes the autopilot's. Callers that do not know of it would wait for its moves
     */
    record ReassignmentsAsked(long token, String id, boolean withAutopilot) implements Request {
        public ReassignmentsAsked(long token, String id) {
            this(token, id, false);
        }
    }

    /** Answered by {@link Answer.Autopilot}. Not part of the API. */
    record AutopilotAsked(long token) implements Request {}

    /**
     * Answered by {@link Answer.Done}. Not part of the API.
     *
     * @param controllerEpoch of the view that the order was planned from
     */
    record AutopilotOrdered(long token, int controllerEpoch, AutopilotOrder order) implements Request {}
}
