package io.tidemark.core.log;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.cleaner.SegmentSwap;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.record.InvalidBatchException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the log in a partition directory, whatever state a stop or a crash left it in; an empty directory becomes an empty log.
 *
 * <p>Sweeps leftovers; after an unclean stop {@linkplain LogRecovery recovers}; rebuilds indexes that are missing or
 * unsound; refuses segments that overlap or hold others' offsets; brings epochs and producer states in line with the
 * batch headers. A log that does not end as was recorded is recovered after a clean stop too, and one that has lost what was durable,
 * or what its {@link LogEndRecorder} saw, costs its directory the {@link BrokerEpochFile} (I11).
 */
final class LogLoader {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final LogContext context;
    private final Start start;
    private final SegmentSpace space;
    private final Files io;
    private final ProducerSnapshots snapshots;
    private final LeaderEpochCheckpoint epochFile;
    private final GapBound gaps;
    private final FoundLog foundLog;
    private Set<Long> abortFiles = Set.of();

    /** How the log was left. */
    enum Stop {
        CLEAN,
        UNCLEAN,
        /** Unclean, and what was recorded about recovery points is damaged. */
        UNCLEAN_WITHOUT_RECORD
    }

    /**
     * What was recorded about the log.
     *
     * @param stop whether everything in it is known to be on disk
     * @param recoveryPoint what is known to be on disk; after a clean stop the end of the log
     * @param startOffset first offset that may be read; 0 if nothing is recorded
     */
    record Start(Stop stop, long recoveryPoint, long startOffset) {
        /** Of a log that did not exist. */
        static final Start NEW = new Start(Stop.CLEAN, 0, 0);
    }

    /** Segments whose batches are whole, and the epochs of these. */
    private record Checked(NavigableSet<Long> bases, LeaderEpochHistory epochs) {}

    LogLoader(LogContext context, Start start, FoundLog found) {
        this.gaps = new GapBound(context, found.denseFrom());
        this.foundLog = found;
        this.context = context;
        this.start = start;
        this.space = context.space();
        this.io = space.io();
        this.snapshots = new ProducerSnapshots(io, space.directory());
        this.epochFile = new LeaderEpochCheckpoint(io, space.directory());
    }

    /**
     * Loads the log.
     *
     * @throws KafkaStorageException if the disk fails or the files do not make up a log
     */
    SegmentedLog load() {
        try {
            return tryLoad();
        } catch (IOException e) {
            throw new KafkaStorageException("load", space.directory(), e);
        } catch (InvalidBatchException e) {
            throw new KafkaStorageException("load", space.directory(), e);
        }
    }

    private SegmentedLog tryLoad() throws IOException {
        NavigableSet<Long> bases = sweep();
        Optional<List<EpochStart>> inFile = epochFile.read();
        LeaderEpochHistory written = LeaderEpochHistory.of(inFile.orElse(List.of()));
        Checked checked = start.stop() == Stop.CLEAN || bases.isEmpty()
                ? new Checked(bases, written)
                : recovered(bases, written, start.recoveryPoint());
        standInForLostHead(checked.bases(), written);
        LogSegments found = open(checked.bases());
        OptionalLong doubted = doubtedOffset(found, checked.epochs());
        if (doubted.isPresent()) {
            LOG.warn("{} does not match its recorded end; recovering it", space.directory());
            found.all().forEach(Segment::release);
            found = open(
                    recovered(checked.bases(), written, doubted.getAsLong()).bases());
        }
        boolean knowsEpochs = inFile.isPresent() || (doubted.isEmpty() && recoversAll(checked.bases()));
        LogView view = withLastEpoch(viewOf(found, knowsEpochs ? checked.epochs() : LeaderEpochHistory.EMPTY));
        accountForEnd(found.endOffset(), view.end().offset());
        accountToWitness(view.end());
        if (!view.epochs().equals(written)) {
            epochFile.write(view.epochs());
        }
        context.recoveryPoints().afterLoad(context.partition(), view.end().offset());
        snapshots.deleteAbove(view.end().offset());
        ProducerStates producers = new ProducerStates(context.limits());
        ProducerRebuild rebuild = new ProducerRebuild(snapshots);
        rebuild.replaceLostSnapshot(view, producers);
        List<Segment> suspects = rebuild.run(view, producers, Long.MAX_VALUE);
        AbortIndexes.load(view, abortFiles, producers.firstAbortOffset(), rebuild);
        SegmentedLog log = new SegmentedLog(context, view, producers, view.epochs(), snapshots, gaps, foundLog);
        log.scrubNow(suspects);
        return log;
    }

    /** Then the recovery sees every epoch. The epoch file is written with a delay, so a young log that lacks it is not damaged. */
    private boolean recoversAll(NavigableSet<Long> bases) {
        return start.stop() != Stop.CLEAN
                && !bases.isEmpty()
                && LogRecovery.firstToCheck(bases, start.recoveryPoint()) == bases.first();
    }

    /** An empty segment takes the place of first ones that are gone though nothing says that the start rose: it is found damaged. */
    private void standInForLostHead(NavigableSet<Long> bases, LeaderEpochHistory written) throws IOException {
        if (bases.isEmpty() || written.entries().isEmpty()) {
            return;
        }
        long startOffset =
                Math.max(start.startOffset(), written.entries().getFirst().startOffset());
        if (bases.first() > Math.max(startOffset, gaps.offset())) {
            Segment.create(space, startOffset, 0).release();
            bases.add(startOffset);
        }
    }

    private LogSegments open(NavigableSet<Long> bases) throws IOException {
        LogSegments found = new LogSegments(space, context.config(), gaps.offset());
        found.open(bases);
        return found;
    }

    /** An offset of the segment from which the log has to be recovered, if its end is not the recorded one. */
    private OptionalLong doubtedOffset(LogSegments found, LeaderEpochHistory epochs) {
        if (found.all().isEmpty()) {
            return OptionalLong.empty();
        }
        long endOffset = found.endOffset();
        if (found.isEndUnknown() || (start.stop() == Stop.CLEAN && endOffset > start.recoveryPoint())) {
            return OptionalLong.of(Long.MAX_VALUE);
        }
        int recorded = epochs.epochAt(endOffset - 1);
        boolean isComparable = recorded != LeaderEpochHistory.NO_EPOCH && found.position() > 0 && !found.endsInDamage();
        return isComparable && recorded != found.lastEpoch() ? OptionalLong.of(endOffset - 1) : OptionalLong.empty();
    }

    /** Before the recovery point is lowered, which is the only witness of a loss. An end inside a gap counts as one. */
    private void accountForEnd(long endOfBatches, long endOffset) throws IOException {
        if (endOffset < start.recoveryPoint()) {
            LOG.warn("{} ends at {}, but was durable up to {}", space.directory(), endOffset, start.recoveryPoint());
            new BrokerEpochFile(io, context.logDirectory()).remove();
        }
        gaps.adoptIfUnknown(endOffset);
        if (endOffset > endOfBatches) {
            gaps.raiseTo(endOffset);
        }
    }

    private void accountToWitness(LogEnd end) throws IOException {
        long written = context.witness().last().map(LogEndRecorder.End::offset).orElse(0L);
        if (end.offset() < written) {
            LOG.warn("{} ends at {}, but was written up to {}", space.directory(), end.offset(), written);
            new BrokerEpochFile(io, context.logDirectory()).remove();
        }
        context.witness().record(end);
    }

    private Checked recovered(NavigableSet<Long> bases, LeaderEpochHistory written, long fromOffset)
            throws IOException {
        long checkedFrom = LogRecovery.firstToCheck(bases, fromOffset);
        LeaderEpochHistory epochs = written.truncatedFromEnd(checkedFrom);
        LogRecovery.Gaps between = start.stop() == Stop.UNCLEAN_WITHOUT_RECORD
                ? LogRecovery.Gaps.ARE_NATURAL
                : LogRecovery.Gaps.MAY_BE_HOLES;
        LogRecovery.Evidence evidence = new LogRecovery.Evidence(
                gaps.offset(), start.recoveryPoint(), written, context.witness().last());
        LogRecovery.Outcome outcome =
                new LogRecovery(context, snapshots, between, evidence, epochs.latest()).run(bases, checkedFrom);
        for (LogRecovery.Begun begun : outcome.epochs()) {
            epochs = begun.appendTo(epochs, written);
        }
        return new Checked(outcome.bases(), epochs);
    }

    /** Finishes or undoes what the cleaner began and deletes leftovers; answers the bases of the segments that are there. */
    private NavigableSet<Long> sweep() throws IOException {
        List<String> names = SegmentSwap.recover(io, space.directory(), io.list(space.directory()));
        snapshots.known(names);
        NavigableSet<Long> bases = SegmentFiles.offsetsIn(names, SegmentFiles.LOG_SUFFIX);
        removeBelowStart(bases);
        abortFiles = SegmentFiles.offsetsIn(names, SegmentFiles.ABORTS_SUFFIX);
        abortFiles.retainAll(bases);
        for (String name : names) {
            Path file = space.directory().resolve(name);
            if (isOrphan(name, SegmentFiles.INDEX_SUFFIX, bases)
                    || isOrphan(name, SegmentFiles.TIME_INDEX_SUFFIX, bases)
                    || isOrphan(name, SegmentFiles.ABORTS_SUFFIX, bases)) {
                // A live name: unlike what follows, somebody may take it for his.
                io.delete(file);
            } else if (name.endsWith(SegmentFiles.DELETED_SUFFIX) || name.endsWith(SegmentFiles.TEMPORARY_SUFFIX)) {
                DelayedDeletion.unlink(io, List.of(file));
            }
        }
        return bases;
    }

    private static boolean isOrphan(String name, String suffix, NavigableSet<Long> bases) {
        OptionalLong base = SegmentFiles.offsetIn(name, suffix);
        return base.isPresent() && !bases.contains(base.getAsLong());
    }

    /**
     * Segments below the recorded start had gone; a power loss may have undone the renames of any of them. One that cannot be deleted
     * stops the start: whatever forgot the start would find it in front of a hole.
     */
    private void removeBelowStart(NavigableSet<Long> bases) throws IOException {
        while (bases.size() > 1 && isBelowStart(bases)) {
            SegmentFiles files = new SegmentFiles(space.directory(), Objects.requireNonNull(bases.pollFirst()));
            LOG.info("{} is below the log start offset {}; deleting it", files.log(), start.startOffset());
            io.delete(files.log());
        }
    }

    private boolean isBelowStart(NavigableSet<Long> bases) throws IOException {
        Long second = bases.higher(bases.first());
        return second != null && second <= start.startOffset() && !(bases.size() == 2 && knowsNoEpoch(second));
    }

    /** Whether that segment has neither a batch nor a snapshot: then only the one in front knows the log's last epoch. */
    private boolean knowsNoEpoch(long base) throws IOException {
        return io.size(new SegmentFiles(space.directory(), base).log()) == 0
                && snapshots.read(base).isEmpty();
    }

    private LogView viewOf(LogSegments found, LeaderEpochHistory epochs) throws IOException {
        if (found.all().isEmpty()) {
            return begin();
        }
        Segments segments = Segments.of(found.all());
        for (Segment segment : segments.all()) {
            if (segment != segments.active()) {
                segment.forceRebuiltIndexes();
            }
        }
        segments.active().activateUnread();
        long startOffset = Math.max(start.startOffset(), segments.first().base());
        // What was behind the last batch and in front of the start is of no interest to anybody: a gap.
        long endOffset = Math.max(found.endOffset(), startOffset);
        int lastEpoch = found.lastEpoch();
        if (found.endsInDamage()) {
            // Its headers cannot say it, so the next best witnesses do.
            int recorded = Math.max(
                    epochs.epochAt(endOffset - 1),
                    snapshots.epochAtRoll(segments.active().base(), endOffset));
            lastEpoch = Math.max(lastEpoch, recorded);
        }
        LogEnd end = new LogEnd(endOffset, found.position(), lastEpoch);
        return withTrueEpochs(new LogView(segments, end, startOffset, epochs), lastEpoch);
    }

    /**
     * A log whose records have all gone still ended in some epoch, which the snapshot of the segment says that was begun then: a
     * recovery election must not take it for a log that never had any.
     */
    private LogView withLastEpoch(LogView view) throws IOException {
        LogEnd end = view.end();
        if (end.lastEpoch() != LeaderEpochHistory.NO_EPOCH) {
            return view;
        }
        int lastEpoch = snapshots.epochAtRoll(view.segments().active().base(), end.offset());
        return new LogView(
                view.segments(),
                new LogEnd(end.offset(), end.position(), lastEpoch),
                view.startOffset(),
                view.epochs());
    }

    private LogView begin() throws IOException {
        Segment active = Segment.create(space, start.startOffset(), 0);
        io.forceDirectory(space.directory());
        LogEnd end = new LogEnd(start.startOffset(), 0, LeaderEpochHistory.NO_EPOCH);
        return new LogView(Segments.of(List.of(active)), end, start.startOffset(), LeaderEpochHistory.EMPTY);
    }

    /** A history that does not know the last batch's epoch, or more than the log has, is made anew. */
    private LogView withTrueEpochs(LogView view, int lastEpoch) throws IOException {
        long endOffset = view.end().offset();
        LeaderEpochHistory epochs = view.epochs().truncatedFromEnd(endOffset);
        boolean isTrue = lastEpoch == LeaderEpochHistory.NO_EPOCH || epochs.epochAt(endOffset - 1) == lastEpoch;
        if (!isTrue) {
            LOG.warn("the leader epochs of {} do not match the log; rebuilding them: {}", space.directory(), epochs);
            epochs = EpochRebuild.of(view.segments());
        } else if (epochs.beginsAbove(view.startOffset())) {
            // The file followed a start that had risen, but was not recorded yet; or the first batch is damaged.
            epochs = EpochRebuild.completing(epochs, view.segments());
        }
        return view.withEpochs(epochs.truncatedFromStart(view.startOffset()));
    }
}
