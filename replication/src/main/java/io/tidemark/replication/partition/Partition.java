package io.tidemark.replication.partition;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.LogTransactions;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.UnknownProducers;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.Acks;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.internal.CommitGate;
import io.tidemark.replication.internal.ReadPermit;
import io.tidemark.replication.internal.ReplicaCompaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica on this broker: a log, at most one role, and the high watermark, which outlives roles.
 *
 * <p>This is a thread-safe shell around the pure {@link LeaderRole} and {@link FollowerRole}. One lock guards the role
 * and the high watermark, and only the log is called while it is held. Every method returns what happened, for the
 * caller to act on. A leader's appends and all reads run outside the lock: the log itself refuses the appends of a role
 * that has ended, and a read is checked against the published {@link #view()} before and after the bytes are copied.
 * Consumers read through {@link #consumerReads()}.
 *
 * <p>Every method that writes or reads the log may throw {@link KafkaStorageException}; nothing may be acknowledged
 * after that. A corrupt batch is not a storage failure: a read of it gets CORRUPT_MESSAGE, and the rest of the log is
 * still served (KAFKA-6834).
 */
@SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of every user.
public final class Partition {
    /** The same as {@link ConsumerReads#SKIP_READ}. */
    public static final int SKIP_READ = ConsumerReads.SKIP_READ;

    private final Log log;
    private final LogReads reads;
    private final LeaderAppends appends;
    private final LeaderDeletions deletions;
    private final ConsumerReads consumerReads;
    private final LongAdder servedBytes = new LongAdder();
    private final ReadPermit readPermit;
    private final ReplicaCompaction compaction;
    private final LongSupplier localBrokerEpoch;
    private final Runnable checkpoint;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock, except for its published snapshot. */
    private final LocalReplicaState replica;

    /** When this replica learnt of its leader epoch. Written under the lock, before that epoch is published. */
    private volatile long epochBeganNs;

    /** Creates a replica whose high watermark is not checkpointed. */
    public Partition(
            Log log, int localBrokerId, LongSupplier localBrokerEpoch, ReplicaSettings settings, long highWatermark) {
        this(log, localBrokerId, localBrokerEpoch, settings, highWatermark, () -> {});
    }

    /**
     * Creates a replica without a role.
     *
     * @param localBrokerEpoch supplies this broker's current broker epoch; must be a plain read
     * @param initialHighWatermark from the checkpoint; clamped to the log's start and end
     * @param checkpoint records the high watermark durably; runs without the lock, after a truncation has lowered it
     */
    public Partition(
            Log log,
            int localBrokerId,
            LongSupplier localBrokerEpoch,
            ReplicaSettings settings,
            long initialHighWatermark,
            Runnable checkpoint) {
        this.checkpoint = checkpoint;
        this.log = log;
        this.localBrokerEpoch = localBrokerEpoch;
        this.replica = new LocalReplicaState(log, localBrokerId, settings, initialHighWatermark);
        this.reads = new LogReads(log, replica.tier(), settings.rules());
        this.appends = new LeaderAppends(
                log, reads, replica.tier(), localBrokerId, replica::published, this::onAppended, settings.rules());
        this.deletions = new LeaderDeletions(log, localBrokerId, replica);
        this.compaction = new CompactedReplica(log, replica, this::lockedCutting, settings.rules());
        this.readPermit = new ReadPermit(log.partition(), this::view, replica::isInSync);
        this.consumerReads =
                new ConsumerReads(log, reads, localBrokerId, replica, readPermit, settings.rules(), this::locked);
    }

    public TopicPartition partition() {
        return log.partition();
    }

    public TopicId topicId() {
        return log.topicId();
    }

    public Log log() {
        return log;
    }

    /** Reads batches and offsets for consumers. */
    public ConsumerReads consumerReads() {
        return consumerReads;
    }

    /** Of batches in responses to consumers. A read alone does not count: a fetch that waits repeats it. Not part of the API. */
    public long servedBytes() {
        return servedBytes.sum();
    }

    /** Adds to {@link #servedBytes}. Not part of the API. */
    public void onServed(long bytes) {
        servedBytes.add(bytes);
    }

    /** Where the whole log starts, and what of it is tiered. Not part of the API. */
    public ReplicaTier tier() {
        return replica.tier();
    }

    /** For tiered storage. Not part of the API. */
    public TierEvents tierEvents() {
        return new TierEvents(log, replica, this::lockedCutting);
    }

    /** For a link. Not part of the API. */
    public MirrorEvents mirrorEvents() {
        return new MirrorEvents(replica, appends, deletions, this::lockedCutting);
    }

    /** For fetches and health. Not part of the API. */
    public ReplicaCompaction compaction() {
        return compaction;
    }

    /** For the replica's fetcher. Not part of the API. */
    public ReadPermit readPermit() {
        return readPermit;
    }

    /** For the record of inherited commits. Not part of the API. */
    public CommitGate commitGate() {
        return replica.commitGate();
    }

    /** The published snapshot, against which delayed requests check their conditions. One volatile read. */
    public PartitionView view() {
        return replica.published().view();
    }

    /** The last partition state applied; empty until the controller has sent one for this replica. */
    public Optional<PartitionState> state() {
        return Optional.ofNullable(replica.published().state());
    }

    /**
     * Applies a state from the controller, unless it is no newer than the current one (I9). A greater leader epoch ends
     * the role and starts a new one; in the same epoch the role is updated with the state's sets and numbers.
     */
    public Became become(PartitionState state, long nowNs) {
        Invariant.check(state.topicId().equals(topicId()), () -> "state of another topic for " + partition());
        long brokerEpoch = localBrokerEpoch.getAsLong();
        Supplier<Became> step = () -> locked(() -> {
            PartitionState before = replica.published().state();
            if (before == null || before.leaderEpoch() < state.leaderEpoch()) {
                epochBeganNs = nowNs;
            }
            return replica.become(state, replica.now(nowNs, brokerEpoch));
        });
        return state.mirror().isMirror() ? cutting(step) : step.get();
    }

    /** Whether another broker may have led this partition at or after that time of the monotonic clock. */
    public boolean mayHaveBeenLedElsewhereSince(long sinceNs) {
        LocalReplicaState.Published now = replica.published();
        PartitionState state = now.state();
        if (state == null || now.view().role() != PartitionView.Role.LEADER) {
            return true;
        }
        return state.leaderEpoch() > 0 && state.replicas().size() > 1 && epochBeganNs - sinceNs >= 0;
    }

    /**
     * Stops leading in an epoch that is known to be over, until a push brings a later one. Never blocks.
     *
     * @return false if this replica does not lead in that epoch, or if another thread holds the lock
     */
    public boolean stepDown(int leaderEpoch) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            return replica.stepDown(leaderEpoch);
        } finally {
            lock.unlock();
        }
    }

    /** Whether there is no role and the lock is held, as while a push waits for a hung append. Not part of the API. */
    public boolean isBetweenRoles() {
        return lock.isLocked() && view().role() == PartitionView.Role.NONE;
    }

    /**
     * Appends a producer's batches if this replica leads and, for acks=all, the min-ISR gate is open (I13).
     *
     * @param validatedBatches between position and limit; writable, since offsets and epoch are assigned in place
     * @param clientLeaderEpoch the leader epoch that the client knows, or -1
     */
    public LeaderAppend appendAsLeader(ByteBuffer validatedBatches, int clientLeaderEpoch, Acks acks) {
        return appendAsLeader(validatedBatches, clientLeaderEpoch, acks, UnknownProducers.NEW_ONLY);
    }

    /** Appends as the leader, with the given rule for unknown producers. */
    public LeaderAppend appendAsLeader(
            ByteBuffer validatedBatches, int clientLeaderEpoch, Acks acks, UnknownProducers unknown) {
        return appends.ordinary(validatedBatches, clientLeaderEpoch, acks, unknown);
    }

    /** {@link #appendAsLeader} for a Kafka client. An unknown producer is accepted at any sequence, as in Kafka. */
    public LeaderAppend appendFromKafka(ByteBuffer validatedBatches, int clientLeaderEpoch, Acks acks, long nowNs) {
        return appendAsLeader(validatedBatches, clientLeaderEpoch, acks, UnknownProducers.ANY_SEQUENCE);
    }

    /**
     * Has no effect.
     *
     * @deprecated refusals are remembered for each producer; use {@code ProduceHandler.onRefused}
     */
    @Deprecated
    public void expectRetries(long nowNs) {}

    /**
     * {@link #appendAsLeader} with acks=all, for transactional batches of one producer. With V2 each transaction starts at sequence 0, so an
     * unknown producer must too (KAFKA-18202); with V1 it may start at any.
     *
     * @param number as in {@link LogTransactions#append}
     */
    public LeaderAppend appendTransactional(
            ByteBuffer validatedBatches, int clientLeaderEpoch, TxnProtocol protocol, long number, long nowNs) {
        return appendTransactional(
                validatedBatches, clientLeaderEpoch, protocol, number, 0, UnknownProducers.ANY_SEQUENCE);
    }

    /**
     * Appends transactional batches, with the given rule for unknown V1 producers.
     *
     * @param lostMarkers as in {@link LogTransactions#append}
     */
    public LeaderAppend appendTransactional(
            ByteBuffer validatedBatches,
            int clientLeaderEpoch,
            TxnProtocol protocol,
            long number,
            long lostMarkers,
            UnknownProducers unknown) {
        return appends.transactional(validatedBatches, clientLeaderEpoch, protocol, number, lostMarkers, unknown);
    }

    /** {@link LogTransactions#appendMarker}, if this replica leads and the min-ISR gate is open. */
    public LeaderAppend appendMarker(TxnMarker marker, long wallMs) {
        return appends.marker(epoch -> log.transactions().appendMarker(marker, wallMs, epoch));
    }

    /** {@link LogTransactions#abortOpenAt}, if this replica leads and the min-ISR gate is open. */
    public LeaderAppend abortOpenAt(long firstOffset, long wallMs) {
        return appends.marker(epoch -> log.transactions().abortOpenAt(firstOffset, wallMs, epoch));
    }

    /**
     * Whether the producer has a transaction open here, so that its next batch needs no transaction number. False if
     * the log is closed or has failed; the append then reports the error.
     */
    public boolean hasOpenTransaction(ProducerIdAndEpoch producer) {
        try {
            return log.transactions().isOpen(producer);
        } catch (LogClosedException | KafkaStorageException e) {
            return false;
        }
    }

    /**
     * Records a follower's progress from its fetch. Checks fencing, divergence and the offset range first, then updates
     * progress, high watermark and in-sync set, all under the lock. A fetch that fails a check moves none of them (I6).
     *
     * @param session the id of its fetch session
     */
    public FollowerCount countFollowerFetch(FetchEntry entry, Follower from, long session, long nowNs) {
        long brokerEpoch = localBrokerEpoch.getAsLong();
        return locked(() -> replica.count(entry, from, session, replica.now(nowNs, brokerEpoch)));
    }

    /** The same for a follower whose fetches all arrive in order. */
    public FollowerCount countFollowerFetch(FetchEntry entry, Follower from, long nowNs) {
        return countFollowerFetch(entry, from, 0, nowNs);
    }

    /**
     * Reads for a fetch that {@link #countFollowerFetch} has accepted. Bytes above the high watermark may be truncated
     * while they are copied, so the leader epoch and the truncation count are checked again afterwards. If either has
     * changed, the result is FENCED_LEADER_EPOCH.
     */
    public FollowerRead readForFollower(FetchEntry entry, int maxBytes, ReadRequest.Minimum minimum) {
        return readForFollower(entry, maxBytes, minimum, ReadLease.NONE);
    }

    /** @param lease holds the batches if it has room */
    public FollowerRead readForFollower(FetchEntry entry, int maxBytes, ReadRequest.Minimum minimum, ReadLease lease) {
        PartitionView view = view();
        ErrorCode error = replica.fence(entry);
        if (error != ErrorCode.NONE) {
            return new FollowerRead.Refused(error, log.startOffset());
        }
        FollowerRead read;
        try {
            read = reads.forFollower(entry, view, maxBytes, minimum, lease);
        } catch (LogClosedException e) {
            // A log is closed only after stop(), which has set this error.
            return new FollowerRead.Refused(replica.published().idleError(), log.startOffset());
        }
        boolean isStillValid = view().leadsIn(view.leaderEpoch()) && log.truncations() == view.truncations();
        return isStillValid ? read : new FollowerRead.Refused(ErrorCode.FENCED_LEADER_EPOCH, log.startOffset());
    }

    /**
     * Handles a fetch in which the follower's session left this partition unchanged. A follower at the leader's log end
     * counts as caught up now, although it fetched nothing.
     */
    public Advance onSessionRound(Follower from, long nowNs) {
        long brokerEpoch = localBrokerEpoch.getAsLong();
        return lockedLeader(role -> role.onSessionRound(from, replica.now(nowNs, brokerEpoch)));
    }

    /**
     * Whether this replica leads and its high watermark waits for the follower, as a current or proposed ISR member.
     */
    public boolean waitsFor(int followerId) {
        return locked(() -> {
            LeaderRole role = replica.leader();
            return role != null && role.waitsFor(followerId);
        });
    }

    /**
     * The lag of each other replica, ordered by broker id; empty unless this replica leads. May read the disk, outside
     * the lock.
     */
    public List<FollowerLag> followerLags(long nowNs) {
        record Behind(LogEnd end, List<FollowerLag> lags) {}
        Behind behind = locked(() -> {
            LeaderRole role = replica.leader();
            LogEnd end = log.end();
            return new Behind(end, role == null ? List.of() : role.lags(log.startOffset(), end, nowNs));
        });
        return behind.lags().stream().map(lag -> withBytes(lag, behind.end())).toList();
    }

    private FollowerLag withBytes(FollowerLag lag, LogEnd end) {
        long bytes = Math.max(0, end.position() - log.positionOf(end.offset() - lag.offsets()));
        return new FollowerLag(lag.brokerId(), lag.offsets(), bytes, lag.millis());
    }

    /** Periodic ISR check: proposes to remove lagging followers (I22), or to add those whose proposal had to wait. */
    public Advance checkIsr(long nowNs) {
        long brokerEpoch = localBrokerEpoch.getAsLong();
        return lockedLeader(role -> {
            replica.onCheck(role, nowNs);
            return role.checkIsr(replica.now(nowNs, brokerEpoch));
        });
    }

    /** Handles a follower whose broker epoch is no longer registered: a leader stops waiting for it to join the ISR. */
    public Advance onFollowerGone(Follower gone, long nowNs) {
        long brokerEpoch = localBrokerEpoch.getAsLong();
        return lockedLeader(role -> role.onGone(gone, replica.now(nowNs, brokerEpoch)));
    }

    /** The pending ISR proposal, to be resent unchanged; empty once a newer partition state has settled it. */
    public Optional<IsrProposal> pendingProposal() {
        return locked(() -> Optional.ofNullable(replica.leader()).flatMap(LeaderRole::proposal));
    }

    /**
     * Appends the leader's batches, if any, then adopts its high watermark, up to the local log end, and its log start
     * offset (I18). A response that reports divergence only causes a truncation; its other fields are ignored
     * (KAFKA-14704). In sync mode the caller must flush the log before the next fetch, which acknowledges the records.
     */
    public FollowerStep appendAsFollower(int leaderEpoch, ReplicaFetch.Result result) {
        if (result.diverging() != null) {
            return truncateAsFollower(leaderEpoch, result.diverging());
        }
        if (replica.missed().inherits(result)) {
            inLock(() -> replica.follower().inheritDeletions(leaderEpoch, result));
            // Without the lock, so that a change of role does not wait for the fsync.
            log.deletions().record();
        }
        return lockedFollower(leaderEpoch, () -> replica.follower().append(leaderEpoch, result));
    }

    /**
     * Truncates a diverging log to the last offset at which it may match the leader's. The next fetch checks again
     * (I3).
     */
    public FollowerStep truncateAsFollower(int leaderEpoch, EpochEnd leaderEnd) {
        return cutting(
                () -> lockedFollower(leaderEpoch, () -> replica.follower().cutWhereDiverging(leaderEnd)));
    }

    /**
     * Handles a fetch offset that is outside the leader's log. If this log is empty, or ends at or below the leader's
     * log start, it is emptied and restarts there. A log with records beyond the leader's start keeps them and fetches
     * again.
     */
    public FollowerStep restartAsFollower(int leaderEpoch, long leaderLogStart) {
        return cutting(
                () -> lockedFollower(leaderEpoch, () -> replica.follower().restartIfOutOfRange(leaderLogStart)));
    }

    /** Empties the log and restarts it at the tier end, to which the leader has sent this follower. Not part of the API. */
    public FollowerStep restartFromTier(int leaderEpoch, RestartPoint point) {
        return cutting(
                () -> lockedFollower(leaderEpoch, () -> replica.follower().restartFromTier(point)));
    }

    /**
     * Truncates a corrupt log at its first bad batch, if this replica follows {@code leaderId} and no one depends on
     * its records ({@link DamageStep}). Only the fetcher may call this, between a response and the next fetch;
     * otherwise the response to an earlier fetch would be appended to the truncated log.
     */
    public DamageStep cutAtDamage(int leaderId) {
        return lockedCutting(() -> replica.follower().cutAtDamage(leaderId));
    }

    /**
     * The corruption to report to the controller; empty if the log is intact, has no role, or will be truncated before
     * the next fetch. A log that has missed deletions is reported in the same way.
     */
    public Optional<DamageReport> damageReport() {
        boolean isSound = log.damage().isEmpty() && replica.missed().gap().isEmpty();
        return isSound ? Optional.empty() : locked(replica.follower()::damageReport);
    }

    /** Where to fetch next; empty unless this replica follows. */
    public Optional<FollowerPosition> followerPosition() {
        return locked(replica.follower()::followerPosition);
    }

    /** Handles a completed flush. This may advance the leader's high watermark. */
    public Advance onLocalForced() {
        return locked(replica::onLocalEnd);
    }

    /**
     * Deletes the records below an offset, if this replica leads, by raising the log start offset in memory. The start
     * offset never falls, and never passes the high watermark (I18).
     *
     * @param beforeOffset first offset to keep, or {@link RecordDeletion#TO_HIGH_WATERMARK}
     */
    public RecordDeletion deleteRecords(long beforeOffset) {
        return deleteRecords(beforeOffset, false);
    }

    /** Like {@link #deleteRecords(long)}; with {@code validateOnly} it returns the outcome and deletes nothing. */
    public RecordDeletion deleteRecords(long beforeOffset, boolean validateOnly) {
        return locked(() -> deletions.request(beforeOffset, validateOnly));
    }

    /**
     * The lowest log start offset of this leader and the {@code wanted} followers, as their last fetches reported it,
     * and of the tier. It is -1 if one of them has not fetched yet or the tier is not open, and empty unless this replica leads in that epoch. Reads only
     * volatile fields.
     */
    public OptionalLong lowestLogStart(int leaderEpoch, IntPredicate wanted) {
        return deletions.lowestLogStart(leaderEpoch, wanted);
    }

    /** Records that the given high watermark has been checkpointed. */
    public void onCheckpointed(long onDisk) {
        inLock(() -> replica.follower().onCheckpointed(onDisk));
    }

    /** The number of truncations below the high watermark. Zero unless there was an unclean or a recovery election. */
    public long belowHighWatermarkCuts() {
        return locked(replica::cutsBelowHighWatermark);
    }

    /** Ends the role and fences the log. Later requests fail with {@code error}. */
    public void stop(ErrorCode error) {
        inLock(() -> replica.stop(error));
    }

    /** @deprecated use {@link ConsumerReads#read} */
    @Deprecated
    public ConsumerRead readForConsumer(ConsumerFetch.Entry entry, int maxBytes, ReadRequest.Minimum minimum) {
        return readForConsumer(entry, maxBytes, minimum, null);
    }

    /** @deprecated use {@link ConsumerReads#read} */
    @Deprecated
    public ConsumerRead readForConsumer(
            ConsumerFetch.Entry entry, int maxBytes, ReadRequest.Minimum minimum, @Nullable EmptyBatchSkipper skipper) {
        return readForConsumer(entry, maxBytes, minimum, skipper, ReadLease.NONE);
    }

    /** @deprecated use {@link ConsumerReads#read} */
    @Deprecated
    public ConsumerRead readForConsumer(
            ConsumerFetch.Entry entry,
            int maxBytes,
            ReadRequest.Minimum minimum,
            @Nullable EmptyBatchSkipper skipper,
            ReadLease lease) {
        return readForConsumer(entry, maxBytes, minimum, skipper, lease, Isolation.READ_UNCOMMITTED);
    }

    /** @deprecated use {@link ConsumerReads#read} */
    @Deprecated
    public ConsumerRead readForConsumer(
            ConsumerFetch.Entry entry,
            int maxBytes,
            ReadRequest.Minimum minimum,
            @Nullable EmptyBatchSkipper skipper,
            ReadLease lease,
            Isolation isolation) {
        ReaderKind reader = skipper == null ? ReaderKind.NATIVE : ReaderKind.KAFKA;
        EmptyBatchSkipper own = skipper == null ? new EmptyBatchSkipper() : skipper;
        return consumerReads.read(new ConsumerReads.Request(reader, isolation, own, lease), entry, maxBytes, minimum);
    }

    /** @deprecated use {@link ConsumerReads#lookup} */
    @Deprecated
    public OffsetLookup lookup(OffsetLookup.Which which, int clientLeaderEpoch) {
        return consumerReads.lookup(which, clientLeaderEpoch);
    }

    /** @deprecated use {@link ConsumerReads#endOfEpoch} */
    @Deprecated
    public OffsetLookup endOfEpoch(int epoch, int clientLeaderEpoch) {
        return consumerReads.endOfEpoch(epoch, clientLeaderEpoch);
    }

    /** @deprecated use {@link ConsumerReads#lookupTime} */
    @Deprecated
    public OffsetLookup lookupTime(long timestampMs, int clientLeaderEpoch, BooleanSupplier isWanted) {
        return lookupTime(timestampMs, clientLeaderEpoch, Isolation.READ_UNCOMMITTED, isWanted);
    }

    /** @deprecated use {@link ConsumerReads#lookupTime} */
    @Deprecated
    public OffsetLookup lookupTime(
            long timestampMs, int clientLeaderEpoch, Isolation isolation, BooleanSupplier isWanted) {
        return consumerReads.lookupTime(timestampMs, clientLeaderEpoch, isolation, isWanted);
    }

    /** @deprecated use {@link ConsumerReads#lookupLargestTimestamp} */
    @Deprecated
    public OffsetLookup lookupLargestTimestamp(int clientLeaderEpoch, BooleanSupplier isWanted) {
        return lookupLargestTimestamp(clientLeaderEpoch, Isolation.READ_UNCOMMITTED, isWanted);
    }

    /** @deprecated use {@link ConsumerReads#lookupLargestTimestamp} */
    @Deprecated
    public OffsetLookup lookupLargestTimestamp(int clientLeaderEpoch, Isolation isolation, BooleanSupplier isWanted) {
        return consumerReads.lookupLargestTimestamp(clientLeaderEpoch, isolation, isWanted);
    }

    private Advance onAppended(int leaderEpoch) {
        return locked(() -> view().leadsIn(leaderEpoch) ? replica.onLocalEnd() : replica.unmoved());
    }

    private Advance lockedLeader(Function<LeaderRole, Advance> step) {
        PartitionView now = view();
        // A follower holds the lock while it writes.
        if (now.role() == PartitionView.Role.FOLLOWER) {
            return Advance.none(now.highWatermark());
        }
        return locked(() -> {
            LeaderRole role = replica.leader();
            return role == null ? replica.unmoved() : step.apply(role);
        });
    }

    private FollowerStep lockedFollower(int leaderEpoch, Supplier<FollowerStep> step) {
        return locked(() -> replica.follower().followsIn(leaderEpoch) ? step.get() : new FollowerStep.Fenced());
    }

    /**
     * Runs a truncation, and checkpoints the high watermark if it fell. Otherwise, after a crash, re-fetched records
     * would count as committed (I17).
     */
    private <T> T cutting(Supplier<T> step) {
        long before = view().highWatermark();
        T outcome = step.get();
        if (view().highWatermark() < before) {
            checkpoint.run();
        }
        return outcome;
    }

    private <T> T lockedCutting(Supplier<T> step) {
        return cutting(() -> locked(step));
    }

    private void inLock(Runnable step) {
        locked(() -> {
            step.run();
            return step;
        });
    }

    private <T> T locked(Supplier<T> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            replica.publish();
            lock.unlock();
        }
    }
}
