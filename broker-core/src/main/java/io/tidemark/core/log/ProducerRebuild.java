package io.tidemark.core.log;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Works out the producer states of a log from its newest usable snapshot and the batches behind it. */
final class ProducerRebuild {
    private final ProducerSnapshots snapshots;

    ProducerRebuild(ProducerSnapshots snapshots) {
        this.snapshots = snapshots;
    }

    /**
     * Makes {@code producers} what the log's batches say, up to the end of {@code view}.
     *
     * @param firstTrustedOffset the CRCs of the batches below this are checked
     * @return the segments that the caller must scrub, so that a replica with wrong states knows that it is corrupt
     */
    List<Segment> run(LogView view, ProducerStates producers, long firstTrustedOffset) throws IOException {
        ProducerReplay replay = new ProducerReplay(view, producers, newest(view, Long.MAX_VALUE), firstTrustedOffset);
        replay.upTo(view.end().offset(), entry -> {});
        producers.unstable().locate(offset -> positionOf(view, offset));
        producers.unstable().publish();
        return replay.suspects();
    }

    /**
     * Writes the snapshot of the active segment's base, durably, if a crash during or after the roll has left none. Once the earlier
     * segments are deleted, nothing else knows their producers. States from a suspect segment are not kept.
     *
     * @param scratch is overwritten
     */
    void replaceLostSnapshot(LogView view, ProducerStates scratch) throws IOException {
        Segment active = view.segments().active();
        long base = active.base();
        Segment preceding = view.segments().before(base);
        if (preceding == null || snapshots.read(base).isPresent() || snapshots.isOfNewerVersion(base)) {
            return;
        }
        ProducerReplay replay = new ProducerReplay(view, scratch, newest(view, base), Long.MAX_VALUE);
        replay.upTo(base, entry -> {});
        if (replay.suspects().isEmpty()) {
            int lastEpoch = base == view.end().offset()
                    ? view.end().lastEpoch()
                    : view.epochs().epochAt(base - 1);
            LogEnd end = new LogEnd(base, active.startPosition(), lastEpoch);
            snapshots.writeDurably(base, scratch.snapshot(end, preceding.sizeBytes()));
        }
    }

    /** The newest snapshot that belongs to this history and is not named above {@code maxOffset}. */
    Optional<ProducerSnapshot> newest(LogView view, long maxOffset) throws IOException {
        for (long name : snapshots.offsets().headSet(maxOffset, true).descendingSet()) {
            Optional<ProducerSnapshot> snapshot = snapshots.read(name);
            if (snapshot.isPresent() && belongsTo(view, snapshot.get())) {
                return snapshot;
            }
        }
        return Optional.empty();
    }

    private static long positionOf(LogView view, long offset) throws IOException {
        Segment segment = view.segments().startFor(offset);
        Integer position = segment.scan(segment.scanStart(offset), Segment.CHECK_WINDOW_BYTES, scan -> {
            while (scan.next()) {
                if (scan.lastOffset() >= offset) {
                    return scan.position();
                }
            }
            return scan.end();
        });
        return segment.startPosition() + (position == null ? 0 : position);
    }

    private static boolean belongsTo(LogView view, ProducerSnapshot snapshot) {
        long endOffset = snapshot.endOffset();
        return endOffset >= view.segments().first().base()
                && endOffset <= view.end().offset()
                && (endOffset > view.startOffset()
                        ? snapshot.lastEpoch() == view.epochs().epochAt(endOffset - 1)
                        : isNotLaterThan(view, snapshot));
    }

    /**
     * The history begins with the log, so of a snapshot of what lies below its start it can only say that it is not of a later
     * epoch. It is all that is left of producers whose batches have gone, and they go on as if nothing had happened.
     */
    private static boolean isNotLaterThan(LogView view, ProducerSnapshot snapshot) {
        List<EpochStart> entries = view.epochs().entries();
        return entries.isEmpty() || snapshot.lastEpoch() <= entries.getFirst().epoch();
    }
}
