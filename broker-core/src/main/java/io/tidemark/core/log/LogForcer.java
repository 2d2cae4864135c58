package io.tidemark.core.log;

import io.tidemark.core.log.segment.Segment;
import io.tidemark.runtime.Cancellable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes a log without holding its lock during the fsync. Appends continue meanwhile, and the next flush covers them.
 * A flush covers the batches, the directory entries, the indexes of sealed segments, the producer snapshots at segment
 * starts, and the leader epochs. It leaves the active segment's indexes alone: a start after a crash rebuilds them.
 *
 * <p>One flush runs at a time. A second caller waits, and then flushes only what is left.
 */
final class LogForcer {
    private static final Logger LOG = LoggerFactory.getLogger(LogForcer.class);

    private final LogState state;
    private final EpochWriter epochWriter;
    private final ProducerSnapshots snapshots;
    private final FlushTrigger flushes;
    private final ReentrantLock forcing = new ReentrantLock();
    private volatile LogEnd forcedEnd;
    private volatile long recoveryCap = Long.MAX_VALUE;
    private volatile @Nullable Cancellable task;

    // Guarded by the log's lock.
    private long firstUnforcedBase;
    private long namesVersion;
    private long forcedNamesVersion;
    private boolean cutUnforced;
    private @Nullable Scope queued;

    /** How much of the log a flush covers. */
    private enum Scope {
        SEALED_SEGMENTS,
        EVERYTHING
    }

    /** The work of one flush; {@code sealed} excludes {@code active}. */
    private record Plan(
            List<Segment> sealed,
            Segment active,
            LogView view,
            LogEnd target,
            boolean names,
            long namesVersion,
            boolean cut,
            long truncations) {}

    /** The log must be fully durable when this is called. */
    LogForcer(LogState state, EpochWriter epochWriter, ProducerSnapshots snapshots, FlushTrigger flushes) {
        this.state = state;
        this.snapshots = snapshots;
        this.epochWriter = epochWriter;
        this.flushes = flushes;
        LogView view = state.lastView();
        this.forcedEnd = view.end();
        this.firstUnforcedBase = view.segments().active().base();
    }

    LogEnd forcedEnd() {
        return forcedEnd;
    }

    /** The offset below which the log needs no check after a crash. */
    long recoveryPoint() {
        return Math.min(recordableOffset(), forcedEnd.offset());
    }

    /**
     * The highest offset that may be checkpointed: the target of a truncation in progress, else {@code Long.MAX_VALUE}.
     * Read it before the value that it caps, because a truncation first lowers that value and then removes the cap.
     */
    long recordableOffset() {
        return recoveryCap;
    }

    LogEnd force() {
        return force(Scope.EVERYTHING);
    }

    /** Like {@link #force()}, for the sealed segments only, so that appends to the active one are not delayed. */
    void forceSealed() {
        force(Scope.SEALED_SEGMENTS);
    }

    /**
     * Caps {@link #recoveryPoint()} at {@code offset} until {@link #onTruncated}, because the bytes from there on are
     * about to be replaced.
     */
    void capRecoveryPoint(long offset) {
        recoveryCap = offset;
    }

    /**
     * Flushes a pending truncation and the directory entries of the previous roll. Otherwise a crash could restore
     * truncated records, or lose a file, in front of the new segment. Call under the log's lock.
     */
    void beforeRoll(Segment active) throws IOException {
        if (cutUnforced) {
            active.force();
            cutUnforced = false;
        }
        if (forcedNamesVersion < namesVersion) {
            state.space.io().forceDirectory(state.space.directory());
            forcedNamesVersion = namesVersion;
        }
    }

    /** Schedules a flush of the sealed segments after a roll. Call under the log's lock. */
    void onRolled() {
        namesVersion++;
        enqueue(Scope.SEALED_SEGMENTS);
    }

    /** Records a truncation to {@code end} and schedules its flush. Call under the log's lock. */
    void onTruncated(LogEnd end) {
        flushes.onTruncated(end.offset());
        if (forcedEnd.offset() >= end.offset()) {
            forcedEnd = end;
        }
        firstUnforcedBase =
                Math.min(firstUnforcedBase, state.lastView().segments().active().base());
        recoveryCap = Long.MAX_VALUE;
        cutUnforced = true;
        enqueue(Scope.EVERYTHING);
    }

    private void enqueue(Scope scope) {
        if (queued == null) {
            state.afterUnlock(() -> task = state.scheduler.schedule(Duration.ZERO, this::forceQueued));
        }
        queued = queued == Scope.EVERYTHING ? queued : scope;
    }

    void cancel() {
        Cancellable pending = task;
        if (pending != null) {
            pending.cancel();
        }
    }

    private void forceQueued() {
        Scope scope;
        state.lock();
        try {
            scope = queued;
        } finally {
            state.unlock();
        }
        if (scope == null || state.isClosed()) {
            return;
        }
        try {
            force(scope);
        } catch (LogClosedException e) {
            LOG.debug("{} was closed before it was flushed", state.partition);
        }
    }

    private LogEnd force(Scope scope) {
        forcing.lock();
        try {
            Plan plan = plan(scope);
            execute(plan);
            return finish(plan);
        } catch (IOException | RuntimeException e) {
            throw state.fenceUnlocked("fsync", e);
        } finally {
            forcing.unlock();
        }
    }

    private Plan plan(Scope asked) throws IOException {
        state.lock();
        try {
            // This flush replaces the queued one, so it must cover that one's scope too.
            Scope scope = queued == Scope.EVERYTHING ? queued : asked;
            queued = null;
            if (scope == Scope.EVERYTHING) {
                flushes.onForcing();
            }
            LogView view = state.view();
            Segment active = view.segments().active();
            List<Segment> sealed = view.segments().from(firstUnforcedBase).stream()
                    .filter(segment -> segment != active)
                    .toList();
            LogEnd target = scope == Scope.EVERYTHING ? view.end() : startOf(active, view);
            boolean cut = cutUnforced && scope == Scope.EVERYTHING;
            return new Plan(
                    sealed,
                    active,
                    view,
                    target,
                    forcedNamesVersion < namesVersion,
                    namesVersion,
                    cut,
                    state.truncations());
        } finally {
            state.unlock();
        }
    }

    private static LogEnd startOf(Segment active, LogView view) {
        if (active.base() >= view.end().offset()) {
            return view.end();
        }
        return new LogEnd(active.base(), active.startPosition(), view.epochs().epochAt(active.base() - 1));
    }

    private void execute(Plan plan) throws IOException {
        for (Segment segment : plan.sealed()) {
            segment.force();
            snapshots.force(segment.base());
        }
        boolean reachesActive = plan.target().position() > plan.active().startPosition();
        if (plan.cut() || (reachesActive && plan.target().offset() > forcedEnd.offset())) {
            plan.active().force();
        }
        if (plan.names()) {
            snapshots.force(plan.active().base());
            state.space.io().forceDirectory(state.space.directory());
        }
        epochWriter.write(plan.view().epochs());
    }

    private LogEnd finish(Plan plan) {
        state.lock();
        try {
            forcedNamesVersion = Math.max(forcedNamesVersion, plan.namesVersion());
            if (state.truncations() == plan.truncations()) {
                firstUnforcedBase = plan.active().base();
                cutUnforced &= !plan.cut();
                if (plan.target().offset() >= forcedEnd.offset()) {
                    forcedEnd = plan.target();
                }
            }
            return forcedEnd;
        } finally {
            state.unlock();
        }
    }
}
