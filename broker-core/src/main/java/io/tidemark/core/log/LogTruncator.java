package io.tidemark.core.log;

import io.tidemark.core.log.internal.LogTiering;
import io.tidemark.core.log.segment.BatchScan;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentRead;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Removes the end of a log, or all of it.
 *
 * <p>A batch that straddles the offset goes whole, and the log then ends at its base, so that what was lost below the offset is
 * fetched again; in a gap the log ends at the offset itself, and so it does in a {@link Placeholder}, which is written again, shorter.
 *
 * <p>Order: record a lower recovery point (without the lock), publish the shorter view, count the truncation, change files from
 * the end towards the front, so that a crash at any point leaves a prefix.
 */
final class LogTruncator {
    private final LogState state;
    private final Parts parts;
    private final LogExaminer examiner;

    /** What has to follow a truncation. */
    record Parts(
            RecoveryPoints recoveryPoints,
            OpenSwap swap,
            DelayedDeletion deletion,
            ProducerSnapshots snapshots,
            ProducerRebuild rebuild,
            EpochWriter epochWriter,
            LogForcer forcer,
            LogAppender appender) {}

    /** Where to cut: {@code position} in {@code segment}, null means everything; and what is appended behind the cut. */
    private record Cut(@Nullable Segment segment, int position, long endOffset, Optional<Placeholder> rest) {
        Cut(@Nullable Segment segment, int position, long endOffset) {
            this(segment, position, endOffset, Optional.empty());
        }
    }

    /** Runs under the log's lock. */
    private interface Step {
        void run() throws IOException;
    }

    LogTruncator(LogState state, Parts parts) {
        this.state = state;
        this.parts = parts;
        this.examiner = new LogExaminer(state);
    }

    LogEnd truncateTo(long offset) {
        while (true) {
            long truncations = state.truncations();
            LogView view = state.view();
            if (offset >= view.end().offset()) {
                return view.end();
            }
            Cut cut = offset < view.startOffset() ? new Cut(null, 0, offset) : find(view, offset, truncations);
            Optional<LogEnd> end = cut == null ? Optional.empty() : apply(view, cut, () -> {});
            if (end.isPresent()) {
                return end.get();
            }
        }
    }

    LogEnd truncateFullyAndStartAt(long offset) {
        return empty(offset, () -> {});
    }

    /** As {@link LogTiering#restartAt}. */
    LogEnd restartAt(long offset, int lastEpoch, Optional<ProducerSnapshot> producers) {
        return empty(offset, () -> continueFrom(new LogEnd(offset, 0, lastEpoch), producers));
    }

    private LogEnd empty(long offset, Step afterCut) {
        while (true) {
            Optional<LogEnd> end = apply(state.view(), new Cut(null, 0, offset), afterCut);
            if (end.isPresent()) {
                return end.get();
            }
        }
    }

    /** Null if the log changed meanwhile. */
    private @Nullable Cut find(LogView view, long offset, long truncations) {
        Segment segment = view.segments().startFor(offset);
        try {
            // A cut that went by a wrong base offset would end the log in a false gap, which nobody fetches.
            boolean hasRested = segment != view.segments().active() || segment.base() < state.firstFreshOffset();
            if (hasRested
                    && examiner.diagnose(view, segment, offset, truncations).isNews()) {
                return null;
            }
            LogDamage ahead = state.health.notBefore(segment, offset);
            if (ahead != null && ahead.covers(offset)) {
                return new Cut(segment, ahead.position(), Math.max(ahead.firstBadOffset(), view.startOffset()));
            }
            SegmentRead found = segment.read(examiner.locating(view, segment, offset));
            if (found == null) {
                return null;
            }
            if (!found.isHere()) {
                return new Cut(segment, view.publishedBytes(segment), offset);
            }
            return segment.scan(
                    found.position(),
                    scan -> scan.next()
                            ? cutOf(view, segment, scan, offset)
                            : new Cut(segment, found.position(), offset));
        } catch (InvalidBatchException e) {
            // Known from now on, a damage is in nobody's way.
            if (!state.view().equals(view) || examiner.learn(view, segment, offset, state.truncations())) {
                return null;
            }
            throw state.fenceUnlocked("truncate", e);
        } catch (IOException e) {
            throw state.fenceUnlocked("truncate", e);
        }
    }

    /** In front of the batch that the scan is at, which holds the offset or follows it. */
    private static Cut cutOf(LogView view, Segment segment, BatchScan scan, long offset) {
        RecordBatch batch = scan.header();
        long endOffset = Math.max(Math.min(batch.baseOffset(), offset), view.startOffset());
        Optional<Placeholder> rest = endOffset < offset
                ? Placeholder.in(batch).map(whole -> whole.from(endOffset).through(offset - 1))
                : Optional.empty();
        return new Cut(segment, scan.position(), endOffset, rest);
    }

    /** Cuts, unless something was published since {@code view}. */
    private Optional<LogEnd> apply(LogView view, Cut cut, Step afterCut) {
        parts.forcer.capRecoveryPoint(cut.endOffset());
        lowerRecorded(cut.endOffset());
        state.lock();
        try {
            parts.swap.settle();
            if (!state.view().equals(view)) {
                return Optional.empty();
            }
            Segment segment = cut.segment();
            if (segment == null) {
                startAgainAt(cut.endOffset());
            } else {
                cutAt(view, segment, cut);
            }
            afterCut.run();
            parts.forcer.onTruncated(state.view().end());
            if (cut.rest().isPresent()) {
                appendAgain(cut.rest().get());
            }
            parts.epochWriter.onChanged();
            return Optional.of(state.view().end());
        } catch (IOException | RuntimeException e) {
            throw state.fence("truncate", e);
        } finally {
            state.unlock();
        }
    }

    private void appendAgain(Placeholder rest) throws IOException {
        AppendResult result = parts.appender.asFollower(rest.bytes(), rest.leaderEpoch());
        Invariant.check(result instanceof AppendResult.Appended, () -> rest + " was not appended: " + result);
    }

    private void lowerRecorded(long offset) {
        try {
            LogView view = state.lastView();
            if (offset < view.segments().first().base()) {
                // Once the recorded start is lower, only the epoch file says that no first segment was lost.
                parts.epochWriter.write(view.epochs());
            }
            boolean restartsAhead = offset >= view.end().offset();
            if (restartsAhead) {
                state.deleted.recordBefore(offset);
            }
            parts.recoveryPoints.lowerTo(state.partition, offset);
        } catch (KafkaStorageException e) {
            throw state.fenceUnlocked("truncate", e);
        }
    }

    private void cutAt(LogView view, Segment segment, Cut cut) throws IOException {
        long endOffset = cut.endOffset();
        if (endOffset == view.startOffset()) {
            // The start may lie inside the batch that goes.
            state.gaps.raiseTo(endOffset);
        }
        Collection<Segment> removed = view.segments().from(segment.base() + 1);
        LeaderEpochHistory epochs = view.epochs().truncatedFromEnd(endOffset);
        LogEnd end = new LogEnd(endOffset, segment.startPosition() + cut.position(), epochBefore(view, segment, cut));
        Segments kept = view.segments().upTo(segment.base());
        if (!removed.isEmpty()) {
            state.beforeUnsealing(endOffset);
        }
        state.publishEnd(new LogView(kept, end, view.startOffset(), epochs));
        state.countTruncation();
        state.health.truncatedAt(segment, cut.position());
        state.committedBound(Math.min(state.committedBound(), endOffset));
        parts.deletion.discardFromTheEnd(removed);
        segment.activate();
        segment.truncateTo(endOffset, cut.position());
        parts.snapshots.deleteAbove(endOffset);
        if (!state.producers.truncateTo(endOffset)) {
            long firstFreshOffset = Math.max(state.firstFreshOffset(), segment.base());
            new SegmentScrubber(state).scrubNow(parts.rebuild.run(state.view(), state.producers, firstFreshOffset));
        }
    }

    /** Epoch of the last batch in front of the cut; the history may know a later one that never got a batch. */
    private int epochBefore(LogView view, Segment segment, Cut cut) throws IOException {
        Segment before = view.segments().before(segment.base());
        int found = LeaderEpochHistory.NO_EPOCH;
        if (cut.position() > 0) {
            found = lastEpoch(segment, segment.scanStart(cut.endOffset() - 1), cut.position());
        } else if (before == null) {
            return parts.snapshots.epochAtRoll(segment.base(), cut.endOffset());
        } else {
            found = lastEpoch(before, before.lastIndexedPosition(), before.sizeBytes());
        }
        // Where a damage keeps the scan from the last batch, the history knows at least its epoch.
        return found == LeaderEpochHistory.NO_EPOCH ? view.epochs().epochAt(cut.endOffset() - 1) : found;
    }

    private static int lastEpoch(Segment segment, int from, int to) throws IOException {
        try {
            Integer found = segment.scan(from, scan -> {
                int epoch = LeaderEpochHistory.NO_EPOCH;
                while (scan.next() && scan.end() <= to) {
                    epoch = scan.header().partitionLeaderEpoch();
                }
                return epoch;
            });
            return found == null ? LeaderEpochHistory.NO_EPOCH : found;
        } catch (InvalidBatchException e) {
            // The end of the file is missing.
            return LeaderEpochHistory.NO_EPOCH;
        }
    }

    /**
     * Readers find the log empty before its files go: until there are new ones, which waits for the disk, they have nothing to look
     * into.
     */
    private void startAgainAt(long offset) throws IOException {
        Collection<Segment> removed = state.view().segments().all();
        state.witness.forget();
        publishEmpty(Segment.standIn(state.space, offset), offset);
        state.countTruncation();
        state.health.emptied();
        state.committedBound(offset);
        parts.deletion.discardFromTheEnd(removed);
        // Not sooner: a power loss may bring back any of the old segments, and a hole between them must show as damage.
        state.gaps.raiseTo(offset);
        parts.snapshots.deleteAll();
        state.producers.clear();
        state.producers.unstable().publish();
        publishEmpty(Segment.create(state.space, offset, 0), offset);
        state.space.io().forceDirectory(state.space.directory());
        // Not with the usual delay: after a crash, the old epochs would contradict the snapshot and the batches that
        // follow.
        parts.epochWriter.write(LeaderEpochHistory.EMPTY);
    }

    /** The snapshot is durable before any batch follows: batches that survived it would hide that the producers were lost. */
    private void continueFrom(LogEnd end, Optional<ProducerSnapshot> producers) throws IOException {
        producers.ifPresent(state.producers::restore);
        state.producers.unstable().locate(offset -> end.position());
        state.producers.unstable().publish();
        parts.snapshots.writeDurably(end.offset(), state.producers.snapshot(end, 0));
        LogView view = state.view();
        state.publish(new LogView(view.segments(), end, view.startOffset(), view.epochs()));
    }

    private void publishEmpty(Segment active, long offset) {
        LogEnd end = new LogEnd(offset, 0, LeaderEpochHistory.NO_EPOCH);
        state.publish(new LogView(Segments.of(List.of(active)), end, offset, LeaderEpochHistory.EMPTY));
    }
}
