package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.cleaner.internal.LogDeletions;
import io.tidemark.core.log.internal.LogTiering;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log of one partition. It delegates to its parts, holds the lock, and fences the log on an I/O error. */
final class SegmentedLog implements Log {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);

    private final LogContext context;
    private final LogState state;
    private final LogReader reader;
    private final LogTimeSearch timeSearch;
    private final SegmentScrubber scrub;
    private final LogAppender appender;
    private final LogTruncator truncator;
    private final FlushTrigger flushes;
    private final LogHead head;
    private final LogForcer forcer;
    private final EpochWriter epochWriter;
    private final ProducerSnapshots snapshots;
    private final LogCleaning cleaning;
    private final SegmentedTransactions transactions;
    private final SegmentedDeletions deletions;
    private final LeaderEpochs epochs = new LiveEpochs();

    // Guarded by the log's lock.
    private Role role = Role.NONE;
    private int roleEpoch = LeaderEpochHistory.NO_EPOCH;

    private enum Role {
        NONE,
        LEADER,
        FOLLOWER
    }

    /** An append to run after the role is checked. */
    interface Append {
        AppendResult run() throws IOException;
    }

    /**
     * Wraps a loaded log, which must be fully durable.
     *
     * @param writtenEpochs the content of the epoch file
     * @param snapshots the producer snapshots in its directory
     * @param found with what its {@link PartitionMetadataFile} says
     */
    SegmentedLog(
            LogContext context,
            LogView view,
            ProducerStates producers,
            LeaderEpochHistory writtenEpochs,
            ProducerSnapshots snapshots,
            GapBound gaps,
            FoundLog found) {
        this.context = context;
        this.state = new LogState(context, view, producers, gaps, found.deleted());
        LeaderEpochCheckpoint epochFile =
                new LeaderEpochCheckpoint(context.space().io(), context.space().directory());
        DelayedDeletion deletion = new DelayedDeletion(state, context.unlinking());
        OpenSwap swap = new OpenSwap(state, deletion);
        this.snapshots = snapshots;
        this.epochWriter = new EpochWriter(state, epochFile, writtenEpochs, context.waitingEpochWrites());
        this.flushes = new FlushTrigger(state, () -> context.flusher().request(this));
        this.forcer = new LogForcer(state, epochWriter, snapshots, flushes);
        this.reader = new LogReader(state);
        this.timeSearch = new LogTimeSearch(state, context.rules());
        this.scrub = new SegmentScrubber(state);
        LogRoller roller = new LogRoller(state, swap, deletion, snapshots, forcer);
        SegmentAges ages = new SegmentAges(context.randomness());
        this.appender = new LogAppender(state, roller, ages, flushes, context.rules());
        this.transactions = new SegmentedTransactions(this, state, appender, flushes, context.rules());
        this.head = new LogHead(
                state, new LogHead.Parts(context.recoveryPoints(), roller, swap, deletion, epochWriter, forcer, ages));
        this.deletions = new SegmentedDeletions(context, state, transactions, found);
        this.cleaning = new LogCleaning(
                context,
                state,
                new LogCleaning.Parts(swap, deletion, snapshots, forcer, head, transactions, deletions, reader));
        this.truncator = new LogTruncator(
                state,
                new LogTruncator.Parts(
                        context.recoveryPoints(),
                        swap,
                        deletion,
                        snapshots,
                        new ProducerRebuild(snapshots),
                        epochWriter,
                        forcer,
                        appender));
    }

    @Override
    public TopicPartition partition() {
        return context.partition();
    }

    @Override
    public TopicId topicId() {
        return context.topicId();
    }

    @Override
    public Path logDirectory() {
        return context.logDirectory();
    }

    @Override
    public LogEnd end() {
        return state.lastView().end();
    }

    @Override
    public long startOffset() {
        return state.lastView().startOffset();
    }

    @Override
    public long truncations() {
        return state.truncations();
    }

    @Override
    public long committedBound() {
        return state.committedBound();
    }

    @Override
    public void committedBound(long offset) {
        state.committedBound(offset);
    }

    @Override
    public LogEnd becomeLeader(int leaderEpoch) {
        state.lock();
        try {
            LogView view = state.view();
            takeRole(Role.LEADER, leaderEpoch);
            if (leaderEpoch < view.end().lastEpoch()) {
                LOG.error(
                        "{} became leader in epoch {}, which is below the epoch of its last batch: {}",
                        this,
                        leaderEpoch,
                        view.end());
                return view.end();
            }
            LeaderEpochHistory changed =
                    view.epochs().assign(leaderEpoch, view.end().offset());
            if (!changed.equals(view.epochs())) {
                state.publish(view.withEpochs(changed));
                epochWriter.onChanged();
            }
            return view.end();
        } finally {
            state.unlock();
        }
    }

    @Override
    public void becomeFollower(int leaderEpoch) {
        state.lock();
        try {
            state.requireUsable();
            takeRole(Role.FOLLOWER, leaderEpoch);
        } finally {
            state.unlock();
        }
    }

    @Override
    public AppendResult appendAsLeader(ByteBuffer batches, int leaderEpoch) {
        return appendAsLeader(batches, leaderEpoch, UnknownProducers.NEW_ONLY);
    }

    @Override
    public AppendResult appendAsLeader(ByteBuffer batches, int leaderEpoch, UnknownProducers unknown) {
        return append(Role.LEADER, leaderEpoch, batches, () -> appender.asLeader(batches, leaderEpoch, unknown));
    }

    @Override
    public AppendResult appendAsFollower(ByteBuffer batches, int leaderEpoch) {
        recordStartIfStraddled(batches);
        return append(Role.FOLLOWER, leaderEpoch, batches, () -> appender.asFollower(batches, leaderEpoch));
    }

    /** An empty log begins anew at such a batch's base. After a crash only the record says that the start lies above it. */
    private void recordStartIfStraddled(ByteBuffer batches) {
        LogView view = state.lastView();
        if (view.isEmpty()
                && batches.remaining() >= Long.BYTES
                && batches.getLong(batches.position()) < view.startOffset()) {
            try {
                head.recordStartOffset();
            } catch (KafkaStorageException e) {
                throw state.fenceUnlocked("append to", e);
            }
        }
    }

    @Override
    public ReadResult read(ReadRequest request) {
        return reader.read(request);
    }

    @Override
    public long positionOf(long offset) {
        return reader.positionOf(offset);
    }

    @Override
    public long bytesBehindEnd(long offset) {
        return state.lastView().bytesBehindEnd(offset);
    }

    @Override
    public long recentPositionOf(long offset) {
        return state.lastView().recentPositionOf(offset);
    }

    @Override
    public void distrustWritten() {
        state.distrustBelow(state.lastView().end().offset());
    }

    @Override
    public Optional<LogDamage> damage() {
        return state.health.first(state.lastView());
    }

    @Override
    public Scrubbed scrub(ScrubPoint from, int maxBytes) {
        return scrub.scrub(from, maxBytes);
    }

    /** For the loader, before anybody uses the log. */
    void scrubNow(List<Segment> segments) throws IOException {
        new SegmentScrubber(state).scrubNow(segments);
    }

    /** See {@link LogState#age}. */
    void age() {
        state.age();
    }

    @Override
    public TimeSearch.Result search(TimeSearch search) {
        return timeSearch.search(search);
    }

    @Override
    public LeaderEpochs epochs() {
        return epochs;
    }

    @Override
    public LogTransactions transactions() {
        return transactions;
    }

    @Override
    public LogDeletions deletions() {
        return deletions;
    }

    @Override
    public LogTiering tiering() {
        return new SegmentedTiering(state, head, truncator, transactions);
    }

    @Override
    public LogEnd truncateTo(long offset) {
        return truncator.truncateTo(offset);
    }

    @Override
    public LogEnd truncateFullyAndStartAt(long offset) {
        return truncator.truncateFullyAndStartAt(offset);
    }

    @Override
    public boolean advanceStartOffset(long offset) {
        return head.advanceStartOffset(offset);
    }

    @Override
    public long recordStartOffset() {
        return head.recordStartOffset();
    }

    @Override
    public RetentionResult applyRetention(long nowMs) {
        return applyRetention(LogTime.at(nowMs));
    }

    @Override
    public RetentionResult applyRetention(LogTime now) {
        return head.applyRetention(now);
    }

    @Override
    public int expireProducers(long nowMs) {
        state.lock();
        try {
            state.requireUsable();
            state.producers.onCommitted(state.committedBound());
            state.producers.unstable().publish();
            return state.producers.expire(nowMs, state.config().producerIdExpiration());
        } finally {
            state.unlock();
        }
    }

    @Override
    public LogEnd force() {
        return forcer.force();
    }

    @Override
    public LogEnd forcedEnd() {
        return forcer.forcedEnd();
    }

    @Override
    public void reconfigure(LogConfig config) {
        if (config.equals(state.config())) {
            return;
        }
        state.lock();
        try {
            state.config(config);
            if (!state.isClosed()) {
                flushes.onReconfigured();
            }
        } finally {
            state.unlock();
        }
    }

    @Override
    public long sizeBytes() {
        LogView view = state.lastView();
        long sum = 0;
        for (Segment segment : view.segments().all()) {
            sum += view.publishedBytes(segment);
        }
        return sum;
    }

    /** The log as the cleaner sees it. */
    LogCleaning cleaning() {
        return cleaning;
    }

    LogConfig config() {
        return state.config();
    }

    /** The offset below which the log needs no check after a crash; never above the flushed end. */
    long recoveryPoint() {
        return forcer.recoveryPoint();
    }

    /**
     * Deletes the producer snapshots that recovery no longer needs, now that {@code recorded} is the durable recovery
     * point.
     */
    void onRecoveryPointRecorded(long recorded) {
        state.lock();
        try {
            if (!state.isClosed()) {
                pruneSnapshots(recorded);
            }
        } catch (IOException e) {
            throw state.fence("prune", e);
        } finally {
            state.unlock();
        }
    }

    /**
     * The start offset to checkpoint; never above the offset at which a truncation in progress will restart the log.
     */
    long startToRecord() {
        return head.startToRecord();
    }

    /**
     * Flushes and closes the log; later use throws {@link LogClosedException}. Idempotent.
     *
     * @return the recovery point, which is the log end
     */
    long closeDurably() {
        if (state.isClosed()) {
            return recoveryPoint();
        }
        state.deleted.recordBefore(state.view().startOffset());
        forcer.force();
        state.lock();
        try {
            LogView view = state.view();
            LogEnd end = view.end();
            Invariant.check(end.equals(forcedEnd()), "nothing is appended while the log is closed");
            snapshots.writeUnlessThere(state.producers.snapshot(end, 0));
            pruneSnapshots(end.offset());
            Segment active = view.segments().active();
            active.forceIndex();
            if (state.needsAbortIndex(active)) {
                active.aborts().seal(end.offset());
                active.aborts().force();
            }
            state.markClosed();
            flushes.onForcing();
            view.segments().all().forEach(Segment::release);
            return end.offset();
        } catch (IOException | RuntimeException e) {
            throw state.fence("close", e);
        } finally {
            state.unlock();
            cancelTasks();
        }
    }

    /** Closes the log without a flush, because it is about to be deleted or its disk has failed. Idempotent. */
    void closeAtOnce() {
        state.lock();
        try {
            state.markClosed();
            flushes.onForcing();
            state.lastView().segments().all().forEach(Segment::release);
        } finally {
            state.unlock();
            cancelTasks();
        }
    }

    /**
     * Clears the recorded end of a closed log that is about to be removed, so that the next start does not report it as
     * lost.
     */
    void forgetEnd() {
        try {
            context.witness().forget();
        } catch (IOException e) {
            throw new KafkaStorageException(
                    "clear the recorded log end of", context.space().directory(), e);
        }
    }

    /** Runs an append under the lock, if the log leads in that epoch. */
    AppendResult asLeader(int leaderEpoch, ByteBuffer batches, Append append) {
        return append(Role.LEADER, leaderEpoch, batches, append);
    }

    /** A crash leaves the abort index of the recovery point's segment incomplete; without a snapshot its rebuild reads the whole log. */
    private void pruneSnapshots(long recoveryPoint) throws IOException {
        long base = state.lastView().segments().startFor(recoveryPoint).base();
        long firstBase = state.lastView().segments().first().base();
        // Until its first role a log may have the broker's defaults instead of its topic's settings.
        boolean mayBeTiered = state.config().tiering().enabled() || role == Role.NONE;
        // Damage can cut a log in any segment, each may become the first, and evicted batches cannot be read again.
        long bound = mayBeTiered ? Math.min(recoveryPoint, firstBase) : recoveryPoint;
        snapshots.prune(bound, Math.max(base, state.producers.firstAbortOffset()));
    }

    private AppendResult append(Role required, int leaderEpoch, ByteBuffer batches, Append append) {
        state.lock();
        try {
            state.requireUsable();
            if (role != required || roleEpoch != leaderEpoch) {
                return new AppendResult.Refused(
                        ErrorCode.FENCED_LEADER_EPOCH,
                        "append as " + required + " of epoch " + leaderEpoch + ", the log has " + role + " of epoch "
                                + roleEpoch);
            }
            LeaderEpochHistory before = state.view().epochs();
            AppendResult result = append.run();
            if (result instanceof AppendResult.Appended) {
                flushes.onAppended(batches);
            }
            if (!state.view().epochs().equals(before)) {
                epochWriter.onChanged();
            }
            return result;
        } catch (IOException | RuntimeException e) {
            throw state.fence("append to", e);
        } finally {
            state.unlock();
        }
    }

    private void takeRole(Role next, int leaderEpoch) {
        role = next;
        roleEpoch = leaderEpoch;
    }

    private void cancelTasks() {
        forcer.cancel();
        epochWriter.close();
    }

    @Override
    public String toString() {
        return "log " + context.partition() + " in " + context.logDirectory();
    }

    /** Each call reads one published view. */
    private final class LiveEpochs implements LeaderEpochs {
        @Override
        public List<EpochStart> entries() {
            return state.lastView().epochs().entries();
        }

        @Override
        public Optional<EpochEnd> endOf(int epoch) {
            LogView view = state.lastView();
            return view.epochs().endOf(epoch, view.end().offset());
        }

        @Override
        public int latest() {
            return state.lastView().epochs().latest();
        }
    }
}
