package io.tidemark.core.log;

import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.Segments;
import java.io.IOException;
import java.util.List;

/** Begins new segments. Guarded by the log's lock; an I/O error is for the caller to fence the log with. */
final class LogRoller {
    private final LogState state;
    private final OpenSwap swap;
    private final DelayedDeletion deletion;
    private final ProducerSnapshots snapshots;
    private final LogForcer forcer;

    LogRoller(LogState state, OpenSwap swap, DelayedDeletion deletion, ProducerSnapshots snapshots, LogForcer forcer) {
        this.state = state;
        this.swap = swap;
        this.deletion = deletion;
        this.snapshots = snapshots;
        this.forcer = forcer;
    }

    /**
     * Ends the active segment and begins one at {@code base}, which is the first offset that will be in it (no guess,
     * KAFKA-4451). An empty active segment is replaced (KAFKA-6388); if it begins there already, it only gets the snapshot that it may lack.
     *
     * @param end of the log, of which not everything may be published
     * @return the segments then, not published
     */
    Segments roll(Segments segments, long base, LogEnd end) throws IOException {
        Segment active = segments.active();
        if (active.sizeBytes() == 0 && active.base() == base) {
            if (snapshots.writeUnlessThere(state.producers.snapshot(end, 0))) {
                forcer.onRolled();
            }
            return segments;
        }
        forcer.beforeRoll(active);
        Segment next = Segment.create(state.space, base, end.position());
        Segment preceding = active.sizeBytes() > 0 ? active : segments.before(active.base());
        int precedingBytes = preceding == null ? 0 : preceding.sizeBytes();
        snapshots.write(base, state.producers.snapshot(end, precedingBytes));
        if (active.sizeBytes() == 0) {
            deletion.discard(List.of(active));
        } else {
            if (state.needsAbortIndex(active)) {
                active.aborts().seal(base);
            }
            active.seal();
        }
        forcer.onRolled();
        return segments.withActive(next);
    }

    /** Makes an empty log begin at {@code base}, below its start offset, which stays (KAFKA-6975). */
    void restartBelow(long base) throws IOException {
        swap.settle();
        LogView view = state.view();
        // The start may have risen since it was recorded, and the next load would miss what goes here.
        state.gaps.raiseTo(base);
        state.witness.forget();
        deletion.discardFromTheEnd(view.segments().all());
        snapshots.deleteAll();
        state.producers.clear();
        state.producers.unstable().publish();
        // Positions go on, since a mirror's leader comes here with that of its high watermark.
        LogEnd end = view.end();
        Segment active = Segment.create(state.space, base, end.position());
        state.publish(new LogView(Segments.of(List.of(active)), end, view.startOffset(), view.epochs()));
        state.countTruncation();
        forcer.onTruncated(end);
        forcer.onRolled();
    }
}
