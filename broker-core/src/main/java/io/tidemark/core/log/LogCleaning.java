package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.cleaner.CleanableLog;
import io.tidemark.core.log.cleaner.internal.CleanerDeletions;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cleaner's view of a log. A swap of segments is checked and published under the log's lock, and flushed outside
 * it.
 */
final class LogCleaning implements CleanableLog {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaning.class);

    private final LogContext context;
    private final LogState state;
    private final Parts parts;

    /** What a pass and a swap need of the log. */
    record Parts(
            OpenSwap swap,
            DelayedDeletion deletion,
            ProducerSnapshots snapshots,
            LogForcer forcer,
            LogHead head,
            LogTransactions transactions,
            CleanerDeletions deletions,
            LogReader reader) {}

    LogCleaning(LogContext context, LogState state, Parts parts) {
        this.context = context;
        this.state = state;
        this.parts = parts;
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
    public LogConfig config() {
        return state.config();
    }

    @Override
    public SegmentSpace space() {
        return state.space;
    }

    @Override
    public boolean isClosed() {
        return state.isClosed();
    }

    @Override
    public long truncations() {
        return state.truncations();
    }

    @Override
    public Optional<Snapshot> snapshot() {
        return state.isClosed() ? Optional.empty() : Optional.of(snapshotNow(Long.MAX_VALUE));
    }

    @Override
    public void recordStartOffset() {
        parts.head.recordStartOffset();
    }

    @Override
    public Optional<Source> begin() {
        try {
            Optional<Source> begun = Optional.empty();
            while (begun.isEmpty() && !state.isClosed()) {
                begun = tryBegin();
            }
            return begun;
        } catch (LogClosedException e) {
            return Optional.empty();
        } catch (IOException e) {
            if (state.isClosed()) {
                return Optional.empty();
            }
            throw state.fenceUnlocked("read a snapshot of", e);
        }
    }

    /**
     * Flushes the sealed segments and takes the snapshot for a pass. The active segment is not flushed, because a file
     * system stalls appends to a file during a large writeback. The exception is an unflushed marker: a transaction's
     * records supersede older ones, so its outcome must survive a power loss.
     *
     * @return empty if the active segment changed meanwhile, by a roll or a truncation
     */
    private Optional<Source> tryBegin() throws IOException {
        parts.forcer.forceSealed();
        long activeBase = state.view().segments().active().base();
        Optional<ProducerSnapshot> whenRolled = parts.snapshots.read(activeBase);
        Source source;
        boolean hasUnforcedMarker;
        state.lock();
        try {
            if (state.view().segments().active().base() != activeBase) {
                return Optional.empty();
            }
            // A segment sealed during the flush may still be lost, so its keys must not supersede older records.
            long forcedEnd = parts.forcer.forcedEnd().offset();
            Snapshot snapshot = snapshotNow(forcedEnd);
            List<ProducerState> producers = new ArrayList<>(state.producers.all());
            whenRolled.ifPresent(rolled -> producers.addAll(rolled.producers()));
            long certainBelow = Math.min(activeBase, Math.min(cleanableBound(), forcedEnd));
            source = new Source(snapshot, keptFrom(producers, certainBelow), transactions());
            hasUnforcedMarker = producers.stream().anyMatch(each -> each.txn().markerOffset() >= forcedEnd);
        } finally {
            state.unlock();
        }
        if (hasUnforcedMarker) {
            parts.forcer.force();
        }
        return Optional.of(source);
    }

    @Override
    public Transactions transactions() {
        return new Transactions(parts.transactions::aborted, parts.transactions.replicatedBound());
    }

    @Override
    public CleanerDeletions deletions() {
        return parts.deletions;
    }

    @Override
    public Optional<ByteBuffer> read(long offset, int maxBytes) {
        ReadRequest request = new ReadRequest(offset, maxBytes, ReadRequest.TO_END, ReadRequest.Minimum.ONE_BATCH);
        return parts.reader.read(request) instanceof ReadResult.Data data
                ? Optional.of(data.batches())
                : Optional.empty();
    }

    @Override
    public Supplier<OptionalLong> damageSearch(int stepBytes) {
        return new DamageSearch(state, stepBytes)::step;
    }

    /**
     * For each producer, the offset from which its batches are kept. A batch that a truncation or a power loss could
     * still remove does not replace the producer's earlier ones.
     *
     * @param producers their current states, followed by those at the start of the active segment
     */
    private static Map<Long, Long> keptFrom(List<ProducerState> producers, long certainBelow) {
        Map<Long, Long> keptFrom = new TreeMap<>();
        for (ProducerState producer : producers) {
            producer.lastOffsetBelow(certainBelow)
                    .ifPresent(offset -> keptFrom.putIfAbsent(producer.producerId(), offset));
        }
        producers.forEach(producer -> keptFrom.putIfAbsent(producer.producerId(), 0L));
        return keptFrom;
    }

    /** Reads the truncation count first, so that the check before the swap detects any truncation in between. */
    private Snapshot snapshotNow(long maxBound) {
        long truncations = state.truncations();
        long bound = cleanableBound();
        long stableOffset = parts.transactions
                .firstUnstable(bound)
                .map(LogTransactions.Start::offset)
                .orElse(bound);
        long committedBound = Math.min(Math.min(bound, stableOffset), maxBound);
        LogView view = state.lastView();
        return new Snapshot(
                List.copyOf(view.segments().all()),
                view.startOffset(),
                view.end().offset(),
                committedBound,
                truncations,
                state.config());
    }

    /** The offset below which cleaning must stay, both when a pass is planned and when its result is swapped in. */
    private long cleanableBound() {
        return context.rules().keeps(SafetyRule.CLEAN_BELOW_HW) ? state.committedBound() : Long.MAX_VALUE;
    }

    @Override
    public Replaced replace(Replacement replacement) {
        try {
            if (state.isClosed() || !prepare(replacement)) {
                return Replaced.ABORTED;
            }
            if (parts.snapshots.prepareGapBefore(replacement.endBase())) {
                if (!allowGap(replacement)) {
                    return Replaced.ABORTED;
                }
                state.space.io().forceDirectory(state.space.directory());
            }
            return swap(replacement);
        } catch (IOException e) {
            if (state.isClosed()) {
                return Replaced.ABORTED;
            }
            throw state.fenceUnlocked("swap a cleaned segment into", e);
        }
    }

    @Override
    public void discardIfLarge(SegmentFiles copy, long sizeBytes) {
        state.lock();
        try {
            if (state.isUsable()) {
                parts.deletion.discardIfLarge(copy, sizeBytes);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted with a swap that was taken back", copy.log());
        } catch (IOException e) {
            // Thrown on the scheduler, because the cleaner may be stopping, or handling another failure.
            RuntimeException failure = state.fence("rename for deletion", e);
            state.afterUnlock(() -> state.scheduler.schedule(Duration.ZERO, () -> {
                throw failure;
            }));
        } finally {
            state.unlock();
        }
    }

    /** Returns false if it failed because the log has changed. */
    private boolean prepare(Replacement replacement) throws IOException {
        try {
            parts.swap.prepare(replacement);
            if (deleteOutdatedSnapshots(replacement)) {
                state.space.io().forceDirectory(state.space.directory());
            }
            return true;
        } catch (IOException e) {
            if (isCurrent(replacement)) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Deletes earlier producer snapshots. One may show a transaction as open whose marker is about to be removed, and a
     * rebuild from it would leave that transaction open forever.
     */
    private boolean deleteOutdatedSnapshots(Replacement replacement) throws IOException {
        state.lock();
        try {
            return state.producers.hasTransactions()
                    && isCurrent(replacement)
                    && parts.snapshots.deleteBelow(replacement.endBase());
        } finally {
            state.unlock();
        }
    }

    /**
     * Tells recovery that the segment may have shrunk. Recovery detects holes by the size that the next segment records
     * for its predecessor. The replaced segments are durable, so no real hole can precede that one any more.
     */
    private boolean allowGap(Replacement replacement) throws IOException {
        state.lock();
        try {
            if (!isCurrent(replacement)) {
                return false;
            }
            parts.snapshots.allowGapBefore(replacement.endBase());
            return true;
        } finally {
            state.unlock();
        }
    }

    /** Flushes outside the lock, so that appends do not wait. */
    private Replaced swap(Replacement replacement) throws IOException {
        if (!step(replacement, Step.BEGIN)) {
            return Replaced.ABORTED;
        }
        state.space.io().forceDirectory(state.space.directory());
        if (!step(replacement, Step.PUBLISH)) {
            return Replaced.ABORTED;
        }
        state.space.io().forceDirectory(state.space.directory());
        step(replacement, Step.FINISH);
        return Replaced.DONE;
    }

    private enum Step {
        BEGIN,
        PUBLISH,
        FINISH
    }

    /** Does a step of the swap under the lock; false if there is nothing to swap any more. */
    private boolean step(Replacement replacement, Step step) {
        state.lock();
        try {
            return !state.isClosed() && stepLocked(replacement, step);
        } catch (IOException | RuntimeException e) {
            throw state.fence("swap a cleaned segment into", e);
        } finally {
            state.unlock();
        }
    }

    private boolean stepLocked(Replacement replacement, Step step) throws IOException {
        if (step == Step.FINISH) {
            parts.swap.finish(replacement);
            return true;
        }
        if (!isCurrent(replacement)) {
            parts.swap.settle();
            return false;
        }
        if (step == Step.PUBLISH) {
            return parts.swap.publish(replacement);
        }
        parts.swap.begin(replacement);
        return true;
    }

    private boolean isCurrent(Replacement replacement) {
        if (state.isClosed()) {
            return false;
        }
        Segments segments = state.view().segments();
        List<Segment> present = segments.from(replacement.first().base()).stream()
                .takeWhile(segment -> segment.base() < replacement.endBase())
                .toList();
        return state.truncations() == replacement.basis().truncations()
                && replacement.endBase() <= cleanableBound()
                && replacement.endBase() <= segments.active().base()
                && present.equals(replacement.segments());
    }
}
