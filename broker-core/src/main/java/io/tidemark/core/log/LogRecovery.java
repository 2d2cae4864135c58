package io.tidemark.core.log;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.segment.BatchScan;
import io.tidemark.core.log.segment.IndexRebuild;
import io.tidemark.core.log.segment.NewerBatches;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the part of a log that may not have reached the disk when its process ended.
 *
 * <p>From the segment of the recovery point on, every batch is checked: header, CRC, offsets that rise and fit the segment, an
 * epoch that does not fall, no gap above the {@link GapBound}.
 * The log is cut at the first byte that fails, and what follows is removed: later segments, and
 * those behind a hole, which is a segment that begins behind the end of the one before although the log went on without a
 * gap. The indexes of checked segments are made anew on the way: each byte is read once. What is left is forced.
 *
 * <p>A cut may take what was acknowledged, but for a torn tail in sync mode. The directory's {@link BrokerEpochFile} goes
 * first then, so that this copy is not elected over a whole one (I11).
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final Files io;
    private final Path directory;
    private final SegmentSpace space;
    private final LogConfig config;
    private final ProducerSnapshots snapshots;
    private final Gaps gaps;
    private final Evidence evidence;
    private final BrokerEpochFile stamp;
    private final List<Begun> epochs = new ArrayList<>();
    private int lastEpoch;
    private long behind;

    /** Where the log is cut whatever is found there. */
    private long distrustedFrom = Long.MAX_VALUE;

    private long lastBase = -1;
    private boolean isLastBehindGap;

    /** What a gap between two segments is taken for. */
    enum Gaps {
        ARE_NATURAL,
        MAY_BE_HOLES
    }

    /**
     * What was recorded about the batches.
     *
     * @param denseFrom the {@link GapBound}
     * @param epochs of the epoch file, which is complete below the recovery point
     * @param witnessed the last end that the {@link LogEndRecorder} saw
     */
    record Evidence(
            long denseFrom, long recoveryPoint, LeaderEpochHistory epochs, Optional<LogEndRecorder.End> witnessed) {
        /** No CRC covers a batch's epoch, and the last batch has no successor to contradict it. */
        boolean witnessedOtherEpochOf(RecordBatch batch) {
            return witnessed.isPresent()
                    && witnessed.get().offset() == batch.nextOffset()
                    && witnessed.get().lastEpoch() != LeaderEpochHistory.NO_EPOCH
                    && witnessed.get().lastEpoch() != batch.partitionLeaderEpoch();
        }

        boolean recordedOtherEpochOf(RecordBatch batch) {
            int recorded = epochs.epochAt(batch.lastOffset());
            return batch.nextOffset() <= recoveryPoint
                    && recorded != LeaderEpochHistory.NO_EPOCH
                    && recorded != batch.partitionLeaderEpoch();
        }
    }

    /**
     * What was found.
     *
     * @param bases segments that are left
     * @param epochs of the checked batches
     */
    record Outcome(NavigableSet<Long> bases, List<Begun> epochs) {}

    /**
     * An epoch that begins somewhere from behind the batch in front of its first one to that one: compaction may have taken the
     * batches that it really began with, and epochs between the two with all that they had. As far as nothing is recorded it began
     * as early as may be ({@link EpochRebuild}).
     *
     * @param start by its first batch
     * @param behind the offset behind the batch in front
     */
    record Begun(EpochStart start, long behind) {
        /** The history with this epoch, where the recorded one says that it began if that may be. */
        LeaderEpochHistory appendTo(LeaderEpochHistory history, LeaderEpochHistory recorded) {
            LeaderEpochHistory longer = history;
            long from = behind;
            for (EpochStart known : recorded.entries()) {
                boolean isInGap = known.startOffset() >= behind && known.startOffset() <= start.startOffset();
                if (isInGap && known.epoch() > longer.latest() && known.epoch() <= start.epoch()) {
                    longer = longer.assign(known.epoch(), known.startOffset());
                    from = known.startOffset();
                }
            }
            return longer.assign(start.epoch(), from);
        }
    }

    /** @param firstEpoch epoch of the batches before those to be checked, as far as known */
    LogRecovery(LogContext context, ProducerSnapshots snapshots, Gaps gaps, Evidence evidence, int firstEpoch) {
        this.evidence = evidence;
        this.space = context.space();
        this.io = space.io();
        this.directory = space.directory();
        this.config = context.config();
        this.stamp = new BrokerEpochFile(io, context.logDirectory());
        this.snapshots = snapshots;
        this.gaps = gaps;
        this.lastEpoch = firstEpoch;
    }

    /** Base of the first segment to check. */
    static long firstToCheck(NavigableSet<Long> bases, long recoveryPoint) {
        Long holder = bases.floor(recoveryPoint);
        return holder == null ? bases.first() : holder;
    }

    /** Checks and cuts the segments from {@code checkedFrom} on, of those bases. */
    Outcome run(NavigableSet<Long> bases, long checkedFrom) throws IOException {
        int firstEpoch = lastEpoch;
        NavigableSet<Long> left = pass(bases, checkedFrom);
        if (distrustedFrom != Long.MAX_VALUE) {
            epochs.clear();
            lastEpoch = firstEpoch;
            left = pass(left, checkedFrom);
        }
        return new Outcome(left, epochs);
    }

    private NavigableSet<Long> pass(NavigableSet<Long> bases, long checkedFrom) throws IOException {
        NavigableSet<Long> left = new TreeSet<>(bases);
        behind = checkedFrom;
        Checked before = null;
        for (long base : bases.tailSet(checkedFrom, true)) {
            if (before != null && isHole(before, base)) {
                LOG.warn(
                        "{}: offsets are missing between {} and segment {}; truncating the log",
                        directory,
                        before.endOffset(),
                        base);
                onCut();
                remove(left.tailSet(base, true));
                break;
            }

            Checked checked = check(new SegmentFiles(directory, base), left.tailSet(base, false));
            snapshots.force(base);
            before = checked;
            if (!checked.isWhole()) {
                remove(left.tailSet(base, false));
                break;
            }
        }
        io.forceDirectory(directory);
        return left;
    }

    private record Checked(long endOffset, int sizeBytes, boolean isWhole) {}

    private Checked check(SegmentFiles files, NavigableSet<Long> later) throws IOException {
        boolean isLast = later.isEmpty();
        IndexRebuild indexes = new IndexRebuild(space, files, config);
        try (FileHandle file = io.openForAppend(files.log())) {
            int sizeBytes = (int) Math.min(file.size(), Integer.MAX_VALUE);
            BatchScan scan = new BatchScan(file, 0, sizeBytes, BatchScan.WINDOW_BYTES);
            int end = 0;
            long endOffset = files.base();
            long distrustedBefore = distrustedFrom;
            String fault = null;
            while (fault == null && scan.next()) {
                fault = faultOf(scan, files.base());
                if (fault == null) {
                    takeNote(scan.header());
                    indexes.add(scan.header(), scan.position());
                    end = scan.end();
                    endOffset = scan.lastOffset() + 1;
                }
            }
            if (end < file.size()) {
                keepIfNewer(files, file, end, later);
                LOG.warn(
                        "{} is truncated from {} to {} bytes, at offset {}: {}",
                        files.log(),
                        file.size(),
                        end,
                        endOffset,
                        fault != null ? fault : scan.fault());
                if (fault == null && end > 0 && isLastBehindGap && fallsBelow(file, end, endOffset)) {
                    distrustedFrom = lastBase;
                    stamp.remove();
                }
                onCut();
                boolean cutsWholeBatch = fault != null && (scan.isCrcValid() || scan.next());
                if (!isLast || cutsWholeBatch || scan.hasSoundBatchBehind(end, endOffset - 1)) {
                    stamp.remove();
                }
            }
            boolean isWhole = end == file.size();
            // What contradicts an earlier batch stays until the second pass cuts both: a crash in between must find it.
            file.truncate(distrustedFrom == distrustedBefore ? end : sizeBytes);
            file.force();
            indexes.finish(isLast ? IndexRebuild.Durability.NONE : IndexRebuild.Durability.FORCED);
            return new Checked(endOffset, end, isWhole);
        }
    }

    /** What a newer version wrote is no damage: it stops the start if that is certain, and is kept beside the log if not. */
    private void keepIfNewer(SegmentFiles files, FileHandle file, int position, NavigableSet<Long> later)
            throws IOException {
        if (NewerBatches.startsAt(file, position, behind)) {
            NewerBatches.requireNoRunAt(file, position, behind, files.log());
            stamp.remove();
            new UnreadableTail(io, directory).keep(files, file, position, later);
        }
    }

    /**
     * A kill hardly ever tears a batch, and a file that lost its end looks the same. Only in sync mode is a stamp meant to outlast
     * a power loss, which tears what was not acknowledged.
     */
    private void onCut() {
        if (config.flush().mode() == FlushMode.ASYNC) {
            stamp.remove();
        }
    }

    /**
     * Whether a sound batch lies at the position and begins below {@code offset}. No CRC covers base offsets, so a gap in front of
     * its predecessor may be a flipped bit. A follower that kept that gap would never fetch what belongs there.
     */
    private static boolean fallsBelow(FileHandle file, int position, long offset) throws IOException {
        int sizeBytes = (int) Math.min(file.size(), Integer.MAX_VALUE);
        BatchScan scan = new BatchScan(file, position, sizeBytes, BatchScan.WINDOW_BYTES);
        return scan.next() && scan.header().baseOffset() < offset && scan.isCrcValid();
    }

    private @Nullable String faultOf(BatchScan scan, long base) throws IOException {
        RecordBatch batch = scan.header();
        if (batch.baseOffset() < base || batch.lastOffset() - base > Integer.MAX_VALUE) {
            return batch + " does not belong in segment " + base;
        }
        if (batch.baseOffset() > Math.max(behind, evidence.denseFrom())) {
            return batch + " does not begin at " + behind + ", and the log allows no offset gap there";
        }
        if (evidence.witnessedOtherEpochOf(batch) || evidence.recordedOtherEpochOf(batch)) {
            return batch + " does not have the recorded leader epoch";
        }
        if (batch.baseOffset() >= distrustedFrom) {
            return batch + " has an epoch or offsets that the next batch contradicts";
        }
        if (batch.partitionLeaderEpoch() < Math.max(0, lastEpoch)) {
            if (scan.isCrcValid() && isBehindLoneEpoch(batch)) {
                distrustedFrom = lastBase;
            }
            return batch + " falls below epoch " + lastEpoch;
        }
        return scan.isCrcValid() ? null : "CRC mismatch in " + batch;
    }

    /** Whether the batch would fit but for the one before it, which began an epoch. No CRC covers epochs: either may be wrong. */
    private boolean isBehindLoneEpoch(RecordBatch batch) {
        int last = epochs.size() - 1;
        return last >= 0
                && epochs.get(last).start().startOffset() == lastBase
                && batch.partitionLeaderEpoch()
                        >= (last == 0 ? 0 : epochs.get(last - 1).start().epoch());
    }

    private void takeNote(RecordBatch batch) {
        int epoch = batch.partitionLeaderEpoch();
        if (epoch != lastEpoch || epochs.isEmpty()) {
            epochs.add(new Begun(new EpochStart(epoch, batch.baseOffset()), behind));
            lastEpoch = epoch;
        }
        isLastBehindGap = batch.baseOffset() > behind;
        behind = batch.nextOffset();
        lastBase = batch.baseOffset();
    }

    /**
     * A segment begins where the one before ends, but for gaps that were copied from a leader; the snapshot of its base says how
     * large the one before was. Without a whole snapshot a gap is a natural one only where snapshots were pruned, which is in front
     * of the oldest: a later one was never durable, and so was nothing behind it; one of a newer version is whole. If nothing was recorded about the log then
     * it is cut only for a gap above its {@link GapBound}.
     */
    private boolean isHole(Checked before, long base) throws IOException {
        if (base > Math.max(before.endOffset(), evidence.denseFrom())) {
            return true;
        }
        if (gaps == Gaps.ARE_NATURAL || base == before.endOffset()) {
            return false;
        }
        Optional<ProducerSnapshot> snapshot = snapshots.read(base);
        if (snapshot.isPresent()) {
            return snapshot.get().precedingBytes() > before.sizeBytes();
        }
        NavigableSet<Long> known = snapshots.offsets();
        return (known.isEmpty() || base >= known.first()) && !snapshots.isOfNewerVersion(base);
    }

    /** Removes segments, the last one first, so that a crash leaves a prefix. */
    private void remove(NavigableSet<Long> bases) throws IOException {
        for (long base : List.copyOf(bases.descendingSet())) {
            SegmentFiles files = new SegmentFiles(directory, base);
            LOG.warn("deleting {}: it follows the truncation point", files.log());
            io.delete(files.log());
            deleteIndexes(files);
            bases.remove(base);
        }
    }

    private void deleteIndexes(SegmentFiles files) throws IOException {
        io.deleteIfThere(files.index());
        io.deleteIfThere(files.timeIndex());
        if (io.exists(files.aborts())) {
            io.delete(files.aborts());
        }
    }
}
